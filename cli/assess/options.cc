// Defines the options and the help of `assess`.
#include <CLI/CLI.hpp>

#include "cli/assess/assess.h"
#include "cli/commands.h"
#include "cli/common/shared_options.h"

namespace faultline::cli {

void add_assess_command(CLI::App& app, CommandLine& line) {
  auto& options = line.keep<AssessOptions>();
  options.program = line.program;
  CLI::App* sub = app.add_subcommand(
      "assess", "Can your Kafka lose data? Simulate its settings under standard faults");
  const auto add_word = [&](const char* name, std::string& word, std::vector<std::string> words,
                            const char* help) {
    return sub->add_option(name, word, help)->check(CLI::IsMember(std::move(words)))->type_name("");
  };
  const auto add_list = [&](const char* name, std::vector<std::string>& list, const char* type,
                            const char* help) {
    return sub->add_option(name, list, help)->type_name(type)->allow_extra_args(false);
  };
  const auto add_count = [&](const char* name, std::int64_t& count, const char* help) {
    sub->add_option(name, count, help)
        ->check(CLI::Range(1, 10'000).description(""))
        ->type_name("N");
  };

  add_list("--broker", options.broker, "FILE",
           "server.properties, KAFKA_* variables, Compose, Strimzi, Helm values, JSON,\nor the "
           "output of kafka-configs. - is stdin");
  add_list(
      "--topic", options.topic, "NAME|FILE",
      "Which topic of the files or the cluster; or a KafkaTopic, or the output of kafka-topics");
  add_list("--producer", options.producer, "FILE",
           "Properties under Java's or librdkafka's names, Spring's files, JSON or YAML");
  add_list("--consumer", options.consumer, "FILE", "The consumer's settings, in the same formats");
  add_list("--config", options.config, "FILE",
           "A file of any of these formats, with settings of several roles");
  add_set_option(*sub, options.settings,
                 "Override one setting: acks=1, broker.min.insync.replicas=2");
  set_heading(*sub, "Your settings",
              {"--broker", "--topic", "--producer", "--consumer", "--config", "--set"});
  add_client_options(*sub, options.cluster);
  sub->get_option("-b")->description(
      "Read the brokers and the topic from this running cluster: HOST:PORT,HOST:PORT");

  add_count("--brokers", options.brokers,
            "The number of brokers; default: from the files or the cluster, or 3");
  add_count("--racks", options.racks,
            "The number of racks (broker.rack); default: the brokers have none");
  add_count("--replication-factor", options.replication_factor,
            "Override this setting of the topic");
  add_count("--partitions", options.partitions, "Override this setting of the topic");
  add_word("--like", options.like, {"kafka-4", "kafka-3", "faultline"},
           "The broker to simulate; default: from the files, or kafka-4");
  add_word("--client", options.client, {"java", "librdkafka"},
           "The client library whose defaults apply; default: from the files");
  add_word("--commit", options.commit, {"after", "before"},
           "No auto-commit: the consumer commits after or before processing");
  sub->add_option("--work", options.work_ns,
                  "How long the consumer processes one poll; default: 20 to 100 ms")
      ->transform(as_nanoseconds())
      ->type_name("TIME");
  set_heading(*sub, "Cluster and clients",
              {"--brokers", "--racks", "--replication-factor", "--partitions", "--like", "--client",
               "--commit", "--work"});

  add_list(
      "--faults", options.faults, "NAME",
      "Faults to inject, separated by commas (default: all): kill-leader, power-all, hunt, ...")
      ->delimiter(',');
  add_list("--guarantee", options.guarantees, "WHAT",
           "Exit with 1 unless this guarantee holds: no-loss, no-duplicates, "
           "no-reordering,\nno-redelivery, no-failed-sends, max-outage=TIME")
      ->delimiter(',');
  add_seeds_options(
      *sub, [&](harness::SeedRange seeds) { options.seeds = seeds; }, "10 for each fault");
  add_jobs_option(*sub, options.jobs);
  sub->add_flag("--table-only", options.table_only,
                "Print only the table: do not search for fixes or shrink runs");
  set_heading(*sub, "The test",
              {"--faults", "--guarantee", "--seeds", "--seed", "--jobs", "--table-only"});

  sub->add_option("--out", options.out, "The folder for the report and the shrunk runs")
      ->type_name("DIR")
      ->capture_default_str();
  add_output_options(*sub, options.json, options.ci);
  sub->footer(
      "Example: faultline assess --broker compose.yaml --config application.yml "
      "--replication-factor 3\n"
      "Every file is optional. A running cluster is only read. Guide: "
      "docs/guides/testing/assess.md\n"
      "Exit status: 0 done, 1 a guarantee is not met, 2 bad usage, or a file that cannot be read, "
      "5 internal error,\n"
      "6 a run gave no result, a guarantee was not tested, or no broker was reached, 130 "
      "interrupted.");
  sub->callback([&] { line.command = [&] { return assess(options); }; });
}

}  // namespace faultline::cli
