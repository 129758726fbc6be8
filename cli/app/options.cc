// Defines the options and the help of `app` and `doctor`.
#include <CLI/CLI.hpp>

#include "cli/app/app.h"
#include "cli/app/doctor.h"
#include "cli/commands.h"
#include "cli/common/shared_options.h"
#include "harness/programs/application/plan/fault_kinds.h"

namespace faultline::cli {

void add_app_command(CLI::App& app, CommandLine& line) {
  auto& options = line.keep<AppOptions>();
  options.program = line.program;
  harness::Program& tested = options.tested;
  CLI::App* sub = app.add_subcommand(
      "app", "Test your own Kafka application, unmodified: does it lose or duplicate records?");
  const auto add_repeated = [&](const char* name, std::vector<std::string>& list, const char* type,
                                const std::string& help) {
    return sub->add_option(name, list, help)->type_name(type)->allow_extra_args(false);
  };
  const auto add_list = [&](const char* name, std::vector<std::string>& list, const char* type,
                            const std::string& help) {
    return add_repeated(name, list, type, help)->delimiter(',');
  };

  sub->add_option("COMMAND", tested.command, "After --: the program and its arguments")
      ->required()
      ->type_name("");
  add_repeated("--reads", tested.reads, "INPUT",
               "Topics, separated by commas; none for a pure producer. Or one "
               "of\nhttp://localhost:8080/orders, \"postgres:insert ... '{{id}}'\", 'sh:COMMAND'");
  add_repeated("--writes", tested.writes, "OUTPUT",
               "Topics; - is the lines that it prints. Or one of\n'postgres:select ...', "
               "'HOST:POST /charges', 'sh:cat FILE'. It can be repeated");
  add_repeated("--dead-letter", tested.dead_letter, "OUTPUT",
               "An input that arrives here is not expected in --writes");

  sub->add_option("--guarantee", options.guarantee,
                  "The program's guarantee; last-value is per key, for aggregations")
      ->check(CLI::IsMember({"at-least-once", "exactly-once", "last-value"}))
      ->transform(
          [](const std::string& word) { return word == "no-loss" ? "at-least-once" : word; })
      ->type_name("")
      ->capture_default_str();
  sub->add_flag("--ordered", tested.ordered, "The records of each key must also keep their order");
  std::string warnings;
  for (const auto& [warning, name] : names_of(harness::Warning{}))
    warnings += (warnings.empty() ? "" : ", ") + std::string(name);
  add_list("--fail-on", options.fail_on, "WARNING",
           "Let these warnings fail the test, of:\n" + warnings);
  sub->add_option("--id", tested.id,
                  "What identifies a record: a pattern in its value, a JSON pointer, key,\nor "
                  "input (the id of its input, also inside Avro and Protobuf)")
      ->type_name("WHAT");
  sub->add_option("--confirms", tested.confirms,
                  "For a producer: expect only the records that it confirms in a printed line")
      ->type_name("PATTERN");

  sub->add_option("--input", tested.input,
                  "Lines, a dump of kcat -J, or JSON lines with key, value and headers\n(for any "
                  "bytes: value_base64 and so on); default: generated")
      ->type_name("FILE");
  sub->add_option("--input-template", tested.input_template,
                  "One such line with {{id}}, {{uuid}} or {{number}}, for all generated records")
      ->type_name("TEXT");
  sub->add_option("--records", tested.records, "How many to generate; default: 120, or 30 commands")
      ->check(CLI::Range(1, 100'000))
      ->type_name("N");
  sub->add_option("--input-time", options.input_time_ns,
                  "The input arrives over this time; 0s: before the start;\ndefault: before, "
                  "during and after the faults")
      ->transform(as_nanoseconds())
      ->type_name("TIME");
  sub->add_option("--partitions", options.partitions, "Of each topic")
      ->check(CLI::Range(1, 100))
      ->type_name("N")
      ->capture_default_str();

  add_repeated(
      "--with", options.with, "SERVER",
      "postgres, mariadb, redis, schema-registry or zookeeper; the URL that the program\nuses, "
      "such as postgres://shop@db/shop; a mock server, such as http://payments:8080;\nor a "
      "FILE.toml with other servers and applications. It can be repeated");
  add_repeated("--setup", tested.setup, "STEP",
               "FILE.sql, SUBJECT.avsc, SERVER:STATEMENT or any command. It runs once");
  add_repeated("--respond", options.responses, "RULE",
               "A response of the mock server: 'POST /charges 201 BODY'; default: 200 {}");

  add_list("--broker-address", tested.broker_addresses, "HOST:PORT",
           "The brokers also listen at this address");
  sub->add_flag("--tls", tested.tls,
                "The brokers also accept TLS; $SSL_CERT_FILE names their CA certificate");
  sub->add_option("--tls-ca", tested.tls_ca,
                  "Like --tls, and the program finds the CA certificate (PEM) at this path")
      ->type_name("PATH");
  sub->add_option("--login", options.login, "The brokers accept this login, with PLAIN or SCRAM")
      ->type_name("USER:PASSWORD");

  sub->add_option("--name", tested.name, "The program's name in the result")
      ->type_name("NAME")
      ->capture_default_str();
  add_list("--topic", options.topics, "TOPIC", "Another topic that must exist");
  sub->add_option("--instances", tested.count,
                  "Copies of the program; each finds its name in $INSTANCE")
      ->check(CLI::Range(1, 16))
      ->type_name("N")
      ->capture_default_str();
  sub->add_option("--env", options.environment,
                  "A variable to add to your environment. No report stores the value")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);

  sub->add_option("--like", options.like,
                  "The brokers' timeouts and failover behaviour: kafka-4, kafka-3 or faultline")
      ->check(CLI::IsMember({"kafka-4", "kafka-3", "faultline"}).description(""))
      ->type_name("NAME")
      ->capture_default_str();

  std::string kinds;
  for (const harness::CategoryInfo& kind : harness::fault_categories()) {
    const std::string_view separator = kind.category == harness::FaultCategory::late_response ? ",\n" : ", ";
    if (!kind.is_combination())
      kinds += std::string(kinds.empty() ? "" : separator) + std::string(kind.name);
  }
  add_list("--faults", options.faults, "KIND",
           "Only these kinds, separated by commas, of:\n" + kinds);
  sub->add_flag("--fatal-faults", options.fatal_faults,
                "Also inject faults that a correct program need not survive: fatal error codes, "
                "and lost files");
  sub->add_option("--budget", options.budget_ns,
                  "How long to search; default: 1m, or until each kind was tried at each request")
      ->transform(as_nanoseconds())
      ->type_name("TIME");
  sub->add_option("--runs", options.runs, "End after this many runs with faults")
      ->check(CLI::PositiveNumber)
      ->type_name("N");
  add_jobs_option(*sub, options.jobs);
  sub->add_flag(
      "--real-time", tested.real_time,
      "Without the supervisor, on loopback ports: for a program that cannot be simulated");
  sub->add_option("--out", options.out, "Folder for the page of a failure")
      ->type_name("DIR")
      ->capture_default_str();
  sub->add_option("--save", options.save,
                  "Write the test as a scenario, for run, shrink, why and hunt")
      ->type_name("FILE");
  add_output_options(*sub, options.json, options.ci);

  set_heading(*sub, "What the program does, and what it promises",
              {"--reads", "--writes", "--dead-letter", "--guarantee", "--ordered", "--fail-on",
               "--id", "--confirms"});
  set_heading(*sub, "Its input", {"--input", "--input-template", "--records", "--input-time"});
  set_heading(
      *sub, "Its dependencies",
      {"--with", "--setup", "--respond", "--broker-address", "--tls", "--tls-ca", "--login",
       "--name", "--partitions", "--topic", "--instances", "--env", "--like", "--real-time"});
  set_heading(*sub, "The search", {"--faults", "--fatal-faults", "--budget", "--runs", "--jobs"});
  set_heading(*sub, "Output", {"--save"});
  sub->footer(
      "Example: faultline app --reads in --writes out -- python3 app.py\n"
      "The program finds its brokers in $KAFKA_BOOTSTRAP_SERVERS, at localhost:9092 and at "
      "kafka:9092.\n"
      "Guides: docs/applications/tutorial.md, and services.md beside it for databases and HTTP.\n"
      "Exit status: 0 held, 1 records lost or duplicated, or nothing tested, 2 bad usage, or the "
      "program cannot be tested,\n"
      "3 it stalls, 5 internal error, 6 incomplete: a kind of fault had no run, 130 interrupted "
      "with "
      "no failure so far.");
  sub->callback([&] { line.command = [&] { return test_app(options); }; });
}

void add_doctor_command(CLI::App& app, CommandLine& line) {
  auto& as_json = line.keep<bool>();
  CLI::App* sub =
      app.add_subcommand("doctor", "Check that this machine lets Faultline run your programs");
  sub->add_flag("--json", as_json, "Print the result as JSON");
  sub->footer("Exit status: 0 ready, 1 the machine refuses something, 2 bad usage.");
  sub->callback([&] { line.command = [&] { return doctor(as_json); }; });
}

}  // namespace faultline::cli
