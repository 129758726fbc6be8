// Defines the options and the help of `app`.
#include <fmt/format.h>

#include <CLI/CLI.hpp>

#include "app/cli/app/app.h"
#include "app/cli/app/project.h"
#include "app/cli/app/shards.h"
#include "app/cli/commands.h"
#include "app/explain/rules.h"
#include "app/plan/fault_kinds.h"
#include "app/search/search.h"
#include "base/text.h"
#include "cli/common/shared_options.h"

namespace faultline::cli {

namespace {

std::vector<std::string> like_names() { return {"kafka-4", "kafka-3", "faultline"}; }

void add_test_options(CLI::App* sub, AppOptions& options) {
  harness::Program& tested = options.tested;
  const auto add_value = [&](const char* name, auto& value, const char* type,
                             const std::string& help) {
    return sub->add_option(name, value, help)->type_name(type);
  };
  const auto add_repeated = [&](const char* name, std::vector<std::string>& list, const char* type,
                                const std::string& help) {
    return add_value(name, list, type, help)->allow_extra_args(false);
  };
  const auto add_list = [&](const char* name, std::vector<std::string>& list, const char* type,
                            const std::string& help) {
    return add_repeated(name, list, type, help)->delimiter(',');
  };

  add_value("COMMAND", tested.command, "", "The command that starts your application, after --");
  add_repeated(
      "--reads", options.reads, "INPUT",
      "The topics that the application reads, separated by commas (omit for a producer).\n"
      "Queues: rabbitmq:QUEUE, rabbitmq:EXCHANGE/KEY, redis:KEY, nats:SUBJECT\n"
      "Other inputs: http://localhost:8080/orders, \"postgres:insert ... '{{id}}'\", 'sh:COMMAND'");
  add_repeated("--writes", options.writes, "OUTPUT",
               "The topics that it writes, or - for its stdout. Can be repeated. Other outputs:\n"
               "a queue, 'postgres:select ...', s3:BUCKET/PREFIX, opensearch:INDEX,\n"
               "mongodb:DATABASE.COLLECTION, 'HOST:POST /charges', 'sh:cat FILE'");
  add_repeated("--dead-letter", options.dead_letter, "OUTPUT",
               "A dead-letter output. Records that end up here are not expected in --writes");
  add_repeated("--unused", tested.unused, "NAME",
               "A channel or a service that is meant to get nothing in the run without faults,\n"
               "or a table that is meant to refuse each write. Can be repeated");

  sub->add_option("--guarantee", options.guarantee,
                  "The delivery guarantee to check. last-value checks each key's final value,\nfor "
                  "aggregations")
      ->check(CLI::IsMember({"at-least-once", "exactly-once", "last-value"}))
      ->transform(
          [](const std::string& word) { return word == "no-loss" ? "at-least-once" : word; })
      ->type_name("")
      ->capture_default_str();
  sub->add_flag("--ordered", tested.ordered,
                "Also check that the records of each key stay in order");
  std::string warnings;
  for (const harness::WarningInfo& info : harness::warning_infos())
    warnings += fmt::format("\n  {:<17}{}", name_of(info.warning), info.meaning);
  add_list("--fail-on", options.fail_on, "WARNING",
           "Warnings to treat as failures, separated by commas. Possible values:" + warnings);
  add_value(
      "--id", tested.id, "WHAT",
      "How to identify an output record: a regular expression on its value, a JSON\n"
      "pointer, `key`, or `input` (the {{id}} of its input record, also in Avro and Protobuf)");
  add_list("--ignore", tested.ignore, "MEMBER",
           "Columns or JSON members that are not compared, such as updated_at or /meta/trace");
  add_value("--settle", options.settle_ns, "TIME",
            "How long to wait for missing records on the application's clock; default: 2h")
      ->transform(as_nanoseconds());
  add_value("--confirms", tested.confirms, "PATTERN",
            "For a producer: expect only the records that it logs in a line matching PATTERN");

  add_value("--input", tested.input, "FILE",
            "Input records: plain lines, the output of kcat -J, or JSON lines with key, value\n"
            "and headers (value_base64 etc. for binary data); default: generated");
  add_value("--input-template", tested.input_template, "TEXT",
            "A template for the generated records, with {{id}}, {{uuid}} or {{number}}");
  add_value("--enqueue", tested.enqueue, "COMMAND",
            "For a task queue: a command that enqueues a task for each line of its stdin");
  add_value("--records", tested.records, "N",
            "The number of records to generate; default: 120; 40 with checks; 30 for sh:")
      ->check(CLI::Range(1, 100'000));
  add_value("--input-time", options.input_time_ns, "TIME",
            "Spread the input over this time; 0s writes it before the application starts;\n"
            "default: before, during and after the faults")
      ->transform(as_nanoseconds());
  add_value("--concurrency", tested.concurrency, "N", "Send this many requests of --reads at once")
      ->check(CLI::Range(1, 64))
      ->capture_default_str();
  add_value("--keys", tested.keys, "N",
            "The number of values that the records share as {{key}} and {{other_key}}")
      ->check(CLI::Range(1, 10'000))
      ->capture_default_str();
  add_value("--retries", tested.retries, "N",
            "Repeat a request whose outcome is unknown up to N times, as your callers do")
      ->check(CLI::Range(0, 20))
      ->capture_default_str();
  add_repeated("--prepare", tested.system.prepare, "COMMAND",
               "Run in each run when the services are ready, before the input and without faults");
  add_value("--test-commands", options.test_commands, "DIR",
            "Take the clients and the checks from a folder of Antithesis's test commands");
  add_value("--partitions", options.partitions, "N", "The number of partitions of each topic")
      ->check(CLI::Range(1, 100))
      ->capture_default_str();

  add_repeated(
      "--with", options.with, "SERVER",
      "Start a dependency: postgres, mariadb, redis, rabbitmq, nats, s3, opensearch, mongodb,\n"
      "schema-registry or zookeeper; the URL that your application uses "
      "(postgres://shop@db/shop);\n"
      "a mock HTTP server (http://payments:8080); or a FILE.toml with other servers. Can be "
      "repeated");
  add_repeated("--setup", tested.setup, "STEP",
               "Run once before the test: FILE.sql, SUBJECT.avsc, SERVER:STATEMENT or a command");
  add_repeated("--respond", options.responses, "RULE",
               "A response of the mock server: 'POST /charges 201 BODY'; default: 200 {}");

  add_list("--broker-address", tested.broker_addresses, "HOST:PORT",
           "Make the brokers reachable at this address too");
  sub->add_flag("--tls", tested.tls,
                "Enable TLS on the brokers; $SSL_CERT_FILE points to their CA certificate");
  add_value("--tls-ca", tested.tls_ca, "PATH",
            "Like --tls, and place the CA certificate (PEM) at this path");
  add_value("--login", options.login, "USER:PASSWORD",
            "Enable SASL PLAIN and SCRAM on the brokers, with these credentials");

  add_value("--name", tested.name, "NAME", "The application's name in the output")
      ->capture_default_str();
  add_list("--topic", options.topics, "TOPIC", "Create this topic too");
  add_value("--instances", tested.count, "N",
            "The number of instances to run; $INSTANCE has the name of each")
      ->check(CLI::Range(1, 16))
      ->capture_default_str();
  add_repeated("--env", options.environment, "NAME=VALUE",
               "Set an environment variable for the application. Reports never store the value");

  add_value("--like", options.like, "NAME",
            "Simulate the timeouts and failover of this broker: kafka-4, kafka-3 or faultline")
      ->check(CLI::IsMember(like_names()).description(""))
      ->capture_default_str();

  std::string kinds;
  for (const harness::CategoryInfo& kind : harness::fault_categories()) {
    if (kind.category != harness::FaultCategory::pairs)
      kinds += fmt::format("\n  {:<17}{}", kind.name, kind.what);
  }
  add_list("--faults", options.faults, "KIND",
           "Faults to inject, separated by commas (default: all but repeat;\nlate-request only "
           "with checks). Possible values:" +
               kinds);
  add_list("--skip-faults", options.skipped_faults, "KIND",
           "Faults to leave out, separated by commas");
  sub->add_flag("--idempotent", options.idempotent,
                "The application claims to be idempotent, so also deliver an input twice (repeat)");
  sub->add_flag(
      "--thorough", options.thorough,
      "Test each fault at each request, more bad records, hour-long faults and 32 storms");
  sub->add_flag("--keep-going", options.keep_going,
                "Go on after a failure, and report each distinct failure once");
  add_value("--shard", options.shard, "I/N",
            "Make only the Ith of N parts of the search, such as 2/4, for parallel CI jobs");
  sub->add_flag("--merge", options.merge,
                "Run nothing, and merge the --json results of all shards: --merge shard-*.json");
  sub->add_flag("--fatal-faults", options.fatal_faults,
                "Also inject faults that a correct program need not survive: fatal error codes,\n"
                "unclean elections, and the loss of the application's files");
  add_value("--budget", options.budget_ns, "TIME",
            "Search for this long; default: the required runs, some pairs and up to 16 storms")
      ->transform(as_nanoseconds());
  add_value("--runs", options.runs, "N",
            "Stop after this many runs with faults; with required runs left, that is incomplete")
      ->check(CLI::PositiveNumber);
  add_jobs_option(*sub, options.jobs);
  sub->add_flag("--no-copies", options.no_copies,
                "Start the program anew each time, and never from a copy of an earlier start");
  sub->add_flag("--no-batching", options.no_batching,
                "Give each fault a run of its own, and each restart its true time");
  sub->add_flag("--no-coalescing", options.no_coalescing,
                "Let timers fire on time even while the application only waits, which is slower");
  sub->add_flag("--verbose,-v", options.verbose,
                "Print a row for each kind of fault, and how often copies and batches were used");
  sub->add_flag("--real-time", tested.real_time,
                "Run in real time on loopback ports, for an application that cannot be simulated");
  add_value("--out", options.out, "DIR", "The folder for the report of a failure")
      ->capture_default_str();
  add_value("--save", options.save, "FILE",
            "Save the test as a scenario file, for run, shrink, why and hunt");
  add_repeated("--keep", options.keep, "PATH",
               "Save this file or folder that the application writes, in a folder beside the\n"
               "report. The last part of PATH may have wildcards. Can be repeated");
  add_value("--keep-from", options.keep_from, "", "The runs whose files --keep saves")
      ->check(CLI::IsMember({"failure", "all"}))
      ->capture_default_str();
  add_output_options(*sub, options.json, options.ci);

  set_heading(*sub, "Inputs, outputs and guarantee",
              {"--reads", "--writes", "--dead-letter", "--unused", "--guarantee", "--ordered",
               "--fail-on", "--id", "--ignore", "--confirms", "--settle"});
  set_heading(*sub, "Test data",
              {"--input", "--input-template", "--enqueue", "--records", "--input-time",
               "--concurrency", "--keys", "--retries", "--prepare", "--test-commands"});
  set_heading(
      *sub, "Dependencies and environment",
      {"--with", "--setup", "--respond", "--broker-address", "--tls", "--tls-ca", "--login",
       "--name", "--partitions", "--topic", "--instances", "--env", "--like", "--real-time"});
  set_heading(*sub, "Search",
              {"--faults", "--skip-faults", "--fatal-faults", "--idempotent", "--thorough",
               "--keep-going", "--budget", "--runs", "--shard", "--merge", "--jobs", "--no-copies",
               "--no-batching", "--no-coalescing"});
  set_heading(*sub, "Output", {"--save", "--keep", "--keep-from", "--verbose"});
}

/// Returns the options that faultline.toml can have.
std::vector<harness::ProjectOption> options_for_file() {
  using Type = harness::ProjectOption::Type;
  CLI::App parser;
  AppOptions unused;
  add_test_options(&parser, unused);

  std::vector<harness::ProjectOption> all;
  for (const CLI::Option* option : parser.get_options()) {
    if (option->get_lnames().empty()) continue;
    harness::ProjectOption one{"--" + option->get_lnames().front(), Type::text,
                               option->get_description()};
    const std::string type = option->get_type_name();
    if (type == "N" || type.starts_with("N:")) one.type = Type::integer;
    if (option->get_expected_max() > 1) one.type = Type::list;
    if (option->get_items_expected_max() == 0) one.type = Type::flag;

    if (one.name == "--like") one.choices = like_names();
    if (const std::size_t set = type.find(":{"); set != std::string::npos) {
      const std::string members = type.substr(set + 2, type.find('}') - set - 2);
      for (const std::string_view member : list_items(members)) one.choices.emplace_back(member);
    }
    for (const harness::CategoryInfo& kind : harness::fault_categories()) {
      if (one.name.ends_with("-faults") && one.type == Type::list &&
          kind.category != harness::FaultCategory::pairs)
        one.choices.emplace_back(kind.name);
    }
    if (one.name != "--help" && one.name != "--merge") all.push_back(std::move(one));
  }
  return all;
}

/// Gives each option that the command line has left out the value of the file.
Result<> apply_settings(const harness::ProjectTest& test, CLI::App& sub, AppOptions& options) {
  for (const harness::ProjectSetting& setting : test.settings) {
    CLI::Option* option = sub.get_option(setting.option);
    if (setting.option == "--env")
      options.environment.insert(options.environment.begin(), setting.values.begin(),
                                 setting.values.end());
    if (option->count() > 0 || setting.values.empty() || setting.option == "--env") continue;

    options.places[setting.option] = setting.place;
    try {
      option->add_result(setting.values)->run_callback();
    } catch (const CLI::ParseError& error) {
      return Error(Errc::invalid_argument, options.with_place(error.what()));
    }
  }

  if (options.tested.command.empty()) options.tested.command = test.command;
  options.services = test.services;
  options.accepted = test.accepted;
  options.tested.system.clients = test.system.clients;
  options.tested.system.checks = test.system.checks;
  options.places.insert(test.places.begin(), test.places.end());
  for (const auto& [name, value] : test.environment) options.tested.environment[name] = {value};
  for (const auto& [name, value] : test.secrets) {
    if (std::ranges::count(options.environment, name) == 0)
      options.environment.insert(options.environment.begin(), name + "=" + value.reveal());
  }
  return {};
}

}  // namespace

Result<AppOptions> options_in_draft(const std::string& text) {
  const harness::ProjectFile file =
      TRY(harness::ProjectFile::parse(harness::project_file_name, text, options_for_file()));
  CLI::App parser;
  AppOptions options;
  add_test_options(&parser, options);
  TRY(apply_settings(TRY(file.test(file.test_names().front(), shell_variables())), parser,
                     options));
  return options;
}

std::string project_file_schema() { return harness::project_schema(options_for_file()); }

void add_app_command(CLI::App& app, CommandLine& line) {
  auto& options = line.keep<AppOptions>();
  auto& choice = line.keep<ProjectChoice>();
  options.program = line.program;
  CLI::App* sub = app.add_subcommand(
      "app", "Test your own application, unmodified: does it lose or duplicate messages?");
  sub->add_option("--file", choice.file,
                  "The project file; default: faultline.toml, here or in a folder above")
      ->type_name("FILE");
  sub->add_flag("--trust-checkout", choice.trusts_checkout,
                "Also use a faultline.toml that belongs to the owner of the working directory");
  sub->add_option("--test", choice.tests, "Run only this test of the project file. Can be repeated")
      ->type_name("NAME")
      ->allow_extra_args(false);
  sub->add_flag(
      "--exec", choice.executes,
      "Test nothing, and run COMMAND with the secret variables of the test, as a replay needs");
  add_test_options(sub, options);

  sub->footer(
      "Example: faultline app --reads in --writes out -- python3 app.py\n"
      "Without a command, or without --reads and --writes, the options come from faultline.toml, "
      "which `faultline init` writes.\n"
      "Your application can reach the brokers at $KAFKA_BOOTSTRAP_SERVERS, localhost:9092 or "
      "kafka:9092.\n"
      "Guides: docs/tutorials/quick-start.md and docs/guides/applications/README.md.\n"
      "Exit status: 0 held, 1 records lost or duplicated, or nothing tested, 2 bad usage, or the "
      "program cannot be tested,\n"
      "3 it stalls, 5 internal error, 6 incomplete or inconclusive, 130 interrupted with no "
      "failure so far.");
  sub->callback([&, sub] {
    line.command = [&, sub] {
      if (options.merge) return merge_shards(options);
      choice.options = options_for_file();
      choice.is_given = [sub](const std::string& option) { return sub->count(option) > 0; };
      choice.apply = [&, sub](const harness::ProjectTest& test) {
        return apply_settings(test, *sub, options);
      };
      return test_project(choice, options);
    };
  });
}

}  // namespace faultline::cli
