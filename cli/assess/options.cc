#include "cli/assess/options.h"

#include <CLI/CLI.hpp>

#include "cli/assess/assess.h"
#include "cli/client/options.h"

namespace faultline::cli {

void add_assess_command(CLI::App& app, CommandLine& line) {
  auto& options = line.keep<AssessOptions>();
  options.program = line.program;
  CLI::App* sub = app.add_subcommand("assess", "Can your Kafka lose data? Simulate its settings under standard faults");
  const auto add_word = [&](const char* name, std::string& word, std::vector<std::string> words, const char* help) {
    return sub->add_option(name, word, help)->check(CLI::IsMember(std::move(words)))->type_name("");
  };
  const auto add_list = [&](const char* name, std::vector<std::string>& list, const char* type, const char* help) {
    return sub->add_option(name, list, help)->type_name(type)->allow_extra_args(false);
  };
  sub->add_option("--broker", options.broker, "The server.properties of a broker")->type_name("FILE");
  sub->add_option("--producer", options.producer, "The producer's properties, under Java's or librdkafka's names")
      ->type_name("FILE");
  sub->add_option("--consumer", options.consumer, "The consumer's properties")->type_name("FILE");
  add_list("--topic", options.topic, "KEY=VALUE", "A setting of the topic, or its replication.factor or partitions");
  sub->add_option("--brokers", options.brokers, "How many; default: 3")->check(CLI::Range(1, 10'000))->type_name("N");
  sub->add_option("--racks", options.racks, "Values of broker.rack; default: the brokers have none")
      ->check(CLI::Range(1, 100))
      ->type_name("N");
  CLI::Option* topic_name = sub->add_option("--topic-name", options.topic_name,
                                            "Read the settings of this topic and its brokers from a running cluster")
                                ->type_name("NAME");
  add_client_options(*sub, options.cluster);
  sub->get_option("-b")->needs(topic_name);
  add_word("--like", options.like, {"kafka-4", "kafka-3", "faultline"}, "Whose behaviour is simulated")->capture_default_str();
  add_word("--client", options.client, {"java", "librdkafka"}, "Whose defaults the clients have; default: as their files show");
  add_word("--commit", options.commit, {"after", "before"}, "No auto-commit: the consumer commits after or before processing");
  sub->add_option("--work", options.work_ns, "How long the consumer processes one poll; default: 20 to 100 ms")
      ->transform(as_nanoseconds())
      ->type_name("TIME");
  add_list("--faults", options.faults, "NAME", "Only these rows, with commas between them: kill-leader, power-all, ...")
      ->delimiter(',');
  add_list("--require", options.require, "WHAT",
           "Exit with 1 unless it holds: no-loss, no-duplicates, no-reordering,\nno-redelivery, no-failed-sends, max-outage=TIME")
      ->delimiter(',');
  sub->add_option("--seeds", options.seeds, "Runs of each fault")
      ->check(CLI::Range(1, 10'000))
      ->type_name("N")
      ->capture_default_str();
  sub->add_option("--jobs,-j", options.jobs, "Processes that share the runs; default: one per core")
      ->check(CLI::Range(0, 1024))
      ->type_name("N");
  sub->add_flag("--table-only", options.table_only, "Do not search for remedies, and shrink no run");
  sub->add_option("--out", options.out, "Folder for the page and the shrunk runs")->type_name("DIR")->capture_default_str();
  sub->add_flag("--json", options.json, "Report as JSON on stdout");
  add_ci_options(*sub, options.ci);
  sub->footer(
      "Example: faultline assess --broker server.properties --producer producer.properties --brokers 6 --racks 3\n"
      "Every file is optional. A running cluster is only read. Guide: docs/testing/assess.md\n"
      "Exit status: 0 done, 1 a requirement is not met, or the cluster cannot be read, 2 bad usage, 5 a run gave no answer,\n"
      "130 interrupted before the table was complete.");
  sub->callback([&] { line.command = [&] { return assess(options); }; });
}

}  // namespace faultline::cli
