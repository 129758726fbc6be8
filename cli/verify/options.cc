// Defines the options and the help of `verify`.
#include <CLI/CLI.hpp>

#include "cli/commands.h"
#include "cli/common/process_limits.h"
#include "cli/common/shared_options.h"
#include "cli/verify/verify.h"

namespace faultline::cli {
namespace {

void add_verify_load_options(CLI::App& sub, VerifyOptions& options) {
  sub.add_flag("--groups", options.groups,
               "Also read in a consumer group of two members, and check its offsets");
  sub.add_flag("--transactions", options.transactions,
               "Also copy the topic in transactions, which must be exactly once");
  sub.add_option("--group-protocol", options.group_protocol,
                 "The protocol of both groups; consumer means KIP-848")
      ->check(CLI::IsMember({"classic", "cooperative", "consumer"}))
      ->type_name("")
      ->capture_default_str();

  sub.add_option("--partitions", options.partitions, "Default: one for each broker, and at least 3")
      ->check(CLI::Range(1, 1000))
      ->type_name("N");
  sub.add_option("--replication-factor", options.replication_factor,
                 "Default: 3, or the number of brokers if that is less")
      ->check(CLI::Range(1, 1000))
      ->type_name("N");
  add_set_option(sub, options.settings, "A setting of the topics, such as min.insync.replicas=2");

  sub.add_option("--acks", options.acks, "The producer's acks; with all it is idempotent")
      ->check(CLI::IsMember({"all", "1", "0"}))
      ->type_name("")
      ->capture_default_str();
  sub.add_option("--rate", options.rate, "Records per second")
      ->check(CLI::Range(1, 100'000))
      ->type_name("N")
      ->capture_default_str();
  sub.add_option("--record-size", options.record_bytes, "The size of each record, in bytes")
      ->check(CLI::Range(8, 500'000))
      ->type_name("N")
      ->capture_default_str();

  sub.add_option("--prefix", options.prefix,
                 "The prefix of the names of topics, groups and transactional ids")
      ->type_name("NAME")
      ->capture_default_str();
  sub.add_flag("--keep", options.keep, "Do not remove the topics and groups");

  set_heading(
      sub, "The load",
      {"--groups", "--transactions", "--group-protocol", "--partitions", "--replication-factor",
       "--set", "--acks", "--rate", "--record-size", "--prefix", "--keep"});
}

}  // namespace

void add_verify_command(CLI::App& app, CommandLine& line) {
  auto& options = line.keep<VerifyOptions>();
  options.program = line.program;
  options.command = line.text;
  CLI::App* sub = app.add_subcommand(
      "verify",
      "Check a running Kafka cluster for lost records while you restart or break brokers");
  const auto add_time = [&](const char* name, std::int64_t& time_ns, const char* help) {
    return sub->add_option(name, time_ns, help)->transform(as_nanoseconds())->type_name("TIME");
  };

  add_client_options(*sub, options.client);
  CLI::Option* duration =
      add_time("--duration", options.duration_ns,
               "How long the load runs; default: 1m, or as long as the fault command takes");
  sub->add_flag("--until-stopped", options.is_open_ended, "Run the load until Ctrl-C or SIGTERM")
      ->excludes(duration);
  CLI::Option* fault =
      sub->add_option(
             "--fault-command", options.fault,
             "A shell command that runs once, during the load; $FAULTLINE_TOPIC is the topic")
          ->check([](const std::string& command) {
            return command.empty() ? "the command is empty" : "";
          })
          ->type_name("COMMAND");
  sub->add_flag("--allow-unseen-fault", options.allows_unseen_fault,
                "Give a verdict even if no client has seen an effect of the fault command")
      ->needs(fault);
  add_time("--margin", options.margin_ns,
           "How long the load runs before the command starts, and after it has ended")
      ->default_str("5s")
      ->needs(fault);
  add_time("--wait", options.wait_ns,
           "How long the cluster may take to serve the clients at first, the groups at the end, "
           "and the final read")
      ->default_str("1m");

  add_verify_load_options(*sub, options);
  sub->add_option("--guarantee", options.promised,
                  "As for check: no-loss (also with --acks 1), linearizable (no stale end), "
                  "writes=TIME, ...")
      ->allow_extra_args(false)
      ->type_name("WHAT");
  options.memory_bytes = memory_within_cgroup(options.memory_bytes);
  sub->add_option("--memory", options.memory_bytes,
                  "The load ends early when its history and the check would need more")
      ->transform(CLI::AsSizeValue(false))
      ->default_str("1G")
      ->type_name("SIZE");

  sub->add_option("--out", options.out, "Folder for report.html, history.jsonl and fault.log")
      ->type_name("DIR")
      ->capture_default_str();
  add_output_options(*sub, options.json, options.ci);

  set_heading(*sub, "The drill",
              {"--duration", "--until-stopped", "--fault-command", "--allow-unseen-fault",
               "--margin", "--wait", "--guarantee", "--memory"});
  sub->footer(
      "Example: faultline verify -b kafka-1:9092 --groups --transactions --fault-command "
      "./rolling-restart.sh\n"
      "It only uses topics and groups that it makes, and removes them. Ctrl-C ends the load, and "
      "the verdict follows.\n"
      "Guide: docs/guides/servers/verify.md\n"
      "Exit status: 0 valid, 1 invalid, 2 bad usage, 5 internal error, 6 unknown (the load could "
      "not start, the command failed or had no effect,\n"
      "or the final read did), 130 interrupted before the load began, the command ended or "
      "--duration was over, and nothing was found.");
  sub->callback([&] { line.command = [&] { return verify(options); }; });
}

}  // namespace faultline::cli
