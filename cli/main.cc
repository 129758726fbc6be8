// The program's front door: options and help. Each subcommand is a struct of options and a function in a file of its own; the
// option parser is named here and in admin_options.cc alone, since its header costs seconds to compile.
#include <CLI/CLI.hpp>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "base/shell_quote.h"
#include "base/suggest.h"
#include "cli/admin/options.h"
#include "cli/bench.h"
#include "cli/client/consume.h"
#include "cli/client/produce.h"
#include "cli/cluster/options.h"
#include "cli/histories/check.h"
#include "cli/histories/convert.h"
#include "cli/node/broker.h"
#include "cli/node/format.h"
#include "cli/node/key.h"
#include "cli/node/salvage.h"
#include "cli/testing/hunt.h"
#include "cli/testing/museum.h"
#include "cli/testing/report.h"
#include "cli/testing/run.h"
#include "cli/testing/shrink.h"
#include "cli/testing/why.h"
#include "harness/scenario/text_values.h"
#include "reports/exit_code.h"

namespace faultline::cli {
namespace {

// What `run` and `shrink` put on trial besides what the file says.
void add_changes(CLI::App& sub, std::vector<std::string>& settings, std::vector<std::string>& exhibits) {
  sub.add_option("--set", settings, "Change a value of the file: chaos.power_loss.every=2s, producer[0].count=3")
      ->type_name("KEY=VALUE")
      ->allow_extra_args(false);
  sub.add_option("--exhibit", exhibits, "Put a known mistake back into every broker: fsync-trap (docs/testing/known-bugs.md)")
      ->type_name("NAME")
      ->allow_extra_args(false);
}

void add_ci(CLI::App& sub, CiOptions& options) {
  sub.add_option("--junit", options.junit, "Write the verdicts as JUnit XML (docs/testing/ci.md)")->type_name("FILE");
  sub.add_flag("--github,!--no-github", options.github, "Annotations for GitHub Actions, on stderr")->envname("GITHUB_ACTIONS");
}

void add_report(CLI::App& app, ReportOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("report", "Show a failure as a page, text, JSON, JUnit XML or SVG; index a folder of them");
  sub->add_option("FAILURE", options.failure.path, "A report.html, its folder, or a scenario; or a folder of such folders")
      ->required();
  sub->add_option_function<std::uint64_t>(
      "--seed", [&](const std::uint64_t& seed) { options.failure.seed = seed; }, "The seed of a scenario; default: 1");
  sub->add_option("--format", options.format, "Default: by the ending of --out, else text; for a folder of failures html")
      ->check(CLI::IsMember({"html", "text", "json", "junit", "svg", "github"}));
  sub->add_option("--out,-o", options.out, "Default: stdout; index.html goes into its folder")->type_name("FILE");
  add_changes(*sub, options.failure.settings, options.failure.exhibits);
  sub->footer(
      "Exit status: 0 written, whatever the verdict, 2 bad usage or file, 5 internal error. Guide: docs/testing/reports.md");
  sub->callback([&] { command = [&] { return report(options); }; });
}

void add_run(CLI::App& app, RunOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("run", "Put a scenario on trial");
  sub->add_option("FILE", options.file, "The scenario (docs/testing/scenarios.md), or a report.html to repeat")->required();
  sub->add_option("--seed,--seeds", options.seeds, "One seed, or a range: 1..1000; default: 1, or that of the report")
      ->type_name("N|A..B");
  sub->add_option("--jobs,-j", options.jobs, "Processes that share the seeds; 0 is one per core")->capture_default_str();
  sub->add_flag("--twice", options.twice, "Run every seed twice; if the two differ, show the first event that does");
  sub->add_option("--out", options.out, "Folder for the report of the first seed that is not as expected")->type_name("DIR");
  sub->add_option("--trace", options.trace, "File for every event of the run; one seed at a time")->type_name("FILE");
  sub->add_flag("--shrink", options.shrink, "Shrink the failure to the end (faultline shrink); default: for a few seconds");
  sub->add_flag("--no-shrink", options.no_shrink, "Report the failure as it was found")->excludes("--shrink");
  sub->add_flag("--json", options.json, "Report as JSON on stdout");
  add_changes(*sub, options.settings, options.exhibits);
  add_ci(*sub, options.ci);
  sub->add_flag("--live", options.live, "Of one seed: a line for each change of state (who leads, who lags, what is cut)");
  sub->add_flag("--check-only", options.check_only, "Read the file, say what is wrong with it, and stop");
  sub->footer(
      "Exit status: 0 as expected, 1 safety violated, expected finding not found or nothing tested, 2 bad usage or file,\n"
      "3 liveness violated, 4 not deterministic, 5 internal error (a crash among them), 130 interrupted with no failure so far.");
  sub->callback([&] { command = [&] { return run(options); }; });
}

// Times are written as in a scenario.
CLI::Validator as_nanoseconds() {
  const auto convert = [](std::string& text) -> std::string {
    const std::optional<Duration> time = harness::parse_duration(text);
    if (!time || *time < Duration{} || *time > std::chrono::years(1))
      return "'" + text + "' is not a time such as 500ms, 90s or 10m";
    text = std::to_string(time->count());
    return {};
  };
  return {convert, ""};
}

void add_failure(CLI::App& sub, FailureArgument& failure) {
  sub.add_option("FAILURE", failure.path, "A report.html, its folder, or a scenario")->required();
  sub.add_option_function<std::uint64_t>(
      "--seed", [&](const std::uint64_t& seed) { failure.seed = seed; }, "The seed of a scenario; default: 1");
}

void add_shrink(CLI::App& app, ShrinkOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("shrink", "Find the smallest scenario that fails as a seed does, and say what it takes");
  add_failure(*sub, options.failure);
  sub->add_option("--rule", options.rule, "What must go on failing: lost-write, crash, not-deterministic; default: the worst")
      ->type_name("NAME");
  sub->add_option("--out", options.out, "Where to write the scenario; default: NAME-seed-N.toml")->type_name("FILE");
  sub->add_option("--for", options.for_ns,
                  "Stop after this time, with the smallest so far (10m); default, or 0s: when nothing can go")
      ->transform(as_nanoseconds())
      ->type_name("TIME");
  sub->add_option("--tries", options.tries, "Seeds for each smaller scenario, at most: a rare failure needs many")
      ->check(CLI::Range(1, 10'000))
      ->capture_default_str();
  sub->add_option("--jobs,-j", options.jobs, "Processes that share the runs; 0 is one per core")->capture_default_str();
  sub->add_flag("--json", options.json, "Report as JSON on stdout");
  add_changes(*sub, options.failure.settings, options.failure.exhibits);
  sub->footer(
      "Ctrl-C stops the search as well, and what it has is written.\n"
      "Exit status: 0 written, 1 the seed does not fail, or not by that rule, 2 bad usage or file, 5 internal error.");
  sub->callback([&] { command = [&] { return shrink(options); }; });
}

void add_why(CLI::App& app, WhyOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("why", "Explain a failure: what it takes, when it was decided, which events led to it");
  add_failure(*sub, options.failure);
  sub->add_option("--rule", options.rule, "What to explain: lost-write, crash; default: the worst")->type_name("NAME");
  sub->add_option("--budget,--for", options.budget_ns, "Stop after this time; 0s: the causal chain only; default: 2m")
      ->transform(as_nanoseconds())
      ->type_name("TIME");
  sub->add_option("--futures", options.futures, "Runs for each instant and each part")
      ->check(CLI::Range(1, 999))
      ->capture_default_str();
  sub->add_flag("--no-shrink", options.no_shrink, "Explain this very run, and not the smallest one that fails like it");
  sub->add_option("--out", options.out, "Folder for the report; default: that of FAILURE, if its own run is explained")
      ->type_name("DIR");
  sub->add_option("--jobs,-j", options.jobs, "Processes that share the runs; 0 is one per core")->capture_default_str();
  sub->add_flag("--json", options.json, "Report as JSON on stdout");
  add_changes(*sub, options.failure.settings, options.failure.exhibits);
  sub->footer(
      "Ctrl-C ends the experiments, and what is known is told. Guide: docs/testing/why.md\n"
      "Exit status: 0 explained, 1 the seed does not fail, or not by that rule, 2 bad usage or file, 5 internal error.");
  sub->callback([&] { command = [&] { return why(options); }; });
}

void add_museum(CLI::App& app, MuseumOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("museum", "Put each known mistake back, and see whether the checkers find it");
  sub->add_option("--seeds", options.seeds, "Seeds to hunt through for each exhibit, at most")->capture_default_str();
  sub->add_option("--clean", options.clean, "Seeds to run without the exhibit, which must all be valid")->capture_default_str();
  sub->add_option("--only", options.only, "One exhibit")->type_name("NAME")->allow_extra_args(false);
  sub->add_option("--folder", options.folder, "Its scenarios")->type_name("DIR")->capture_default_str();
  sub->add_option("--jobs,-j", options.jobs, "Processes that share the seeds; 0 is one per core")->capture_default_str();
  sub->add_flag("--json", options.json, "Report as JSON");
  sub->footer("Exit status: 0 each was found and nothing without it, 1 not so, 2 bad usage or file.");
  sub->callback([&] { command = [&] { return museum(options); }; });
}

void add_hunt(CLI::App& app, HuntOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("hunt", "Search for failures in scenarios of its own; shrink and report each");
  sub->add_option("--budget", options.budget, "How long: 90s, 10m, 8h")->type_name("TIME")->capture_default_str();
  sub->add_option("--runs", options.runs, "End after so many runs")->type_name("N")->check(CLI::PositiveNumber);
  sub->add_flag("--first", options.first, "End with the first finding");
  sub->add_option("--focus", options.focus, "Hunt in this scenario, or this built-in profile, only; may be repeated")
      ->type_name("FILE")
      ->allow_extra_args(false);
  sub->add_option("--strategy", options.strategy, "random, swarm, novelty, priority, or all of them mixed")
      ->capture_default_str();
  add_changes(*sub, options.settings, options.exhibits);
  sub->add_option("--mutant", options.mutant, "Plant a small mistake (hunt list mutants)")->type_name("NAME");
  sub->add_option("--seed", options.seed, "Another seed is another hunt")->capture_default_str();
  sub->add_option("--shard", options.shard, "Be one of N independent hunts, for hunt merge")->type_name("I/N");
  sub->add_option("--jobs,-j", options.jobs, "Processes; 0 is one per core")->check(CLI::Range(0, 1024));
  sub->add_option("--corpus", options.corpus, "Where scenarios that reached new states are kept [OUT/corpus]")->type_name("DIR");
  sub->add_flag("--no-reports", options.no_reports, "Only count findings: do not shrink them, and write no page");
  CLI::App* merge = sub->add_subcommand("merge", "Add up the folders of several hunts");
  merge->add_option("DIR", options.shards, "What each had as --out")->required();
  for (CLI::App* each : {sub, merge}) {
    each->add_option("--out", options.out, "The folder for findings and their index [hunt; of a shard hunt-I]")->type_name("DIR");
    each->add_flag("--json", options.json, "Report as JSON on stdout");
    add_ci(*each, options.ci);
    each->footer(
        "Exit status: 0 nothing was found, 1 a finding or no run proved anything, 2 bad usage or file, 5 internal error.");
  }
  CLI::App* list = sub->add_subcommand("list", "Print the built-in profiles, the marks, the mutants or the exhibits");
  list->add_option("WHAT", options.listed)->required()->check(CLI::IsMember({"profiles", "marks", "mutants", "exhibits"}));
  sub->require_subcommand(0, 1);
  sub->callback([&, merge, list] {
    const auto action = merge->parsed() ? merge_hunts : list->parsed() ? list_for_hunt : run_hunt;
    command = [&options, action] { return action(options); };
  });
}

void add_check(CLI::App& app, CheckOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("check", "Judge recorded histories: ours, Jepsen's, Porcupine's, PolySI's");
  sub->add_option("FILE", options.files,
                  "Histories; - is stdin, a folder stands for its files, a manifest.json says what to expect")
      ->required();
  sub->add_flag("--merge", options.merge, "All files are clients of one run, by one clock: one history, one verdict");
  sub->add_option("--format", options.format, "jsonl, json, edn, jepsen-log, porcupine or sessions; default: told from the file");
  sub->add_option("--model", options.model,
                  "Linearizability of a register, multi-register, kv, mutex, owned-mutex, set, queue, stack, log or znodes");
  sub->add_flag("--log", options.log, "A log: sends and polls with offsets, as of Kafka");
  sub->add_flag("--elle-list-append", options.list_append, "Transactions that append to lists");
  sub->add_flag("--elle-register", options.rw_register, "Transactions that write registers");
  sub->add_option("--consistency", options.consistency,
                  "What transactions promise: strict-serializable (default), serializable, ...")
      ->type_name("LEVEL");
  sub->add_option_function<std::string>(
         "--initial", [&](const std::string& text) { options.initial = text; },
         "What registers and keys hold at first: 0, or x=0,y=1; default: what the file says, else nothing")
      ->type_name("VALUE");
  sub->add_option("--tolerate", options.tolerated, "Anomalies that are no failure: duplicate, poll-skip, internal, G2-item, ...")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->type_name("ANOMALY");
  sub->add_option("--promise", options.promised,
                  "What a log promises beyond order: key-order, recency=TIME, writes=TIME, produce-p99=TIME,\n"
                  "ownership=TIME, exactly-once=GROUP, member-epochs=GROUP, linearizable,\n"
                  "rewind-on-abort (Jepsen's rule on positions after an aborted transaction),\n"
                  "no-loss (also of what was sent with acks=1 or acks=0),\n"
                  "retention=PARTITION,log-start=N,retention.ms=N,... or retention=PARTITION,cleanup.policy=compact,...")
      ->allow_extra_args(false)
      ->type_name("WHAT");
  sub->add_option("--require", options.required,
                  "Invalid unless so much was tested: acknowledged=N, reads=N, faults=N, read-share=A/B, indefinite-share=A/B,\n"
                  "every-partition-polled, every-partition-read-to-end")
      ->allow_extra_args(false)
      ->type_name("WHAT");
  sub->add_flag("--json", options.json, "One JSON object a history on stdout");
  sub->add_option("--out", options.out, "Folder for report.html; of several histories, for a page each and index.html")
      ->type_name("DIR");
  add_ci(*sub, options.ci);
  sub->add_option("--dot", options.dot, "Draw the first finding, for Graphviz")->type_name("FILE");
  sub->add_option("--memory", options.memory_bytes, "What a history and its check may take; beyond it the verdict is unknown")
      ->transform(CLI::AsSizeValue(false))
      ->default_str("2G")
      ->type_name("SIZE");
  sub->add_option("--timeout", options.timeout_ns, "Per history; after it the verdict is unknown (60s)")
      ->transform(as_nanoseconds())
      ->type_name("TIME");
  sub->add_option("--jobs,-j", options.jobs, "Histories judged at the same time; 0 is one per core")->capture_default_str();
  sub->footer(
      "Format and checker are told from the file where it is unambiguous, and the output says so.\n"
      "  faultline check history.edn                         a Jepsen history\n"
      "  faultline check --elle-list-append --consistency snapshot-isolation history.edn\n"
      "  faultline check --model kv operations.jsonl         Porcupine's operations\n"
      "  faultline check --log --require faults=3 --dot finding.dot history.jsonl\n"
      "Exit status: 0 valid, 1 invalid, 2 bad usage or input, 3 unknown, 5 internal error. docs/checkers/histories.md has more.");
  sub->callback([&] { command = [&] { return check(options); }; });
}

void add_convert(CLI::App& app, ConvertOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("convert", "Write a recorded history in another format");
  sub->add_option("FILE", options.files, "A history; - is stdin. Several are clients of one run, by one clock: one history")
      ->required();
  sub->add_option("--to", options.to, "jsonl, json, edn, jepsen-log, porcupine or sessions")->required()->type_name("FORMAT");
  sub->add_option("--output,-o", options.output, "Where to; default: stdout")->type_name("FILE");
  sub->add_option("--from", options.from, "The format of FILE; default: told from the file")->type_name("FORMAT");
  sub->add_option(
         "--about", options.about,
         "What the history is about: log, elle-list-append, elle-register or a model of check; default: told from the file")
      ->type_name("WHAT");
  sub->add_flag("--lossy", options.lossy, "Leave out what the format has no word for; otherwise it is an error");
  sub->footer(
      "  faultline convert --to edn --output history.edn history.jsonl\n"
      "What each format cannot say: docs/checkers/histories.md. Exit status: 0 written, 2 bad usage or input.");
  sub->callback([&] { command = [&] { return convert(options); }; });
}

void add_bench(CLI::App& app, BenchOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("bench", "Measure, and print the figures with their goals and the machine's own limit");
  sub->add_option("NAME", options.name, "sim, broker, cluster, coordinators or checkers")
      ->required()
      ->check(CLI::IsMember({"sim", "broker", "cluster", "coordinators", "checkers"}));
  sub->add_option("--bootstrap", options.bootstrap, "coordinators: measure the empty cluster of three at HOST:PORT instead");
  sub->add_flag("--json", options.json, "Print the figures as JSON");
  sub->footer("Exit status: 0 measured, 2 bad usage, 5 internal error.");
  sub->callback([&] { command = [&] { return bench(options); }; });
}

void add_broker(CLI::App& app, BrokerOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("broker", "Run a broker on real sockets and files, until SIGTERM or SIGINT");
  sub->add_option("--data", options.data, "Its data directory, instead of log.dirs; made if it does not exist")->type_name("DIR");
  sub->add_option("--listen", options.listen,
                  "Where to accept connections (default localhost:9092); port 0 lets the system choose")
      ->type_name("HOST:PORT");
  sub->add_option("--config", options.config, "A properties file with Kafka's keys")->type_name("FILE");
  sub->add_option("--set", options.settings, "Set one key, on top of the file")->type_name("KEY=VALUE")->allow_extra_args(false);
  sub->add_option("--io", options.io, "auto, uring or epoll")->capture_default_str();
  sub->add_option("--log-level", options.log_level, "What goes to stderr: debug, info, warning or error")->capture_default_str();
  sub->add_option("--sync-delay", options.sync_delay_ns, "For measurements: makes every sync take this much longer (2ms)")
      ->transform(as_nanoseconds())
      ->type_name("TIME");
  sub->footer(
      "Says on stdout when it is ready. Without more it is a cluster of its own; docs/broker/operating.md has the settings of "
      "larger ones.\n"
      "Exit status: 0 asked to stop, 2 bad usage, or its port or data directory is in use, 5 its disk failed or internal error.");
  sub->callback([&] { command = [&] { return broker(options); }; });
}

void add_salvage(CLI::App& app, SalvageOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("salvage", "List the damage in a stopped broker's logs; give up what no replica has");
  sub->add_option("--data", options.data, "The data directory")->required()->type_name("DIR");
  sub->add_option("--give-up", options.give_up,
                  "Replace the damaged batches of these logs by empty ones; default: only list them")
      ->type_name("LOG");
  sub->add_flag("--json", options.json, "Report as JSON on stdout");
  sub->footer(
      "A broker repairs a log by itself if another replica has the records. Guide: docs/broker/fault-model.md\n"
      "Exit status: 0 nothing is damaged, or it was given up, 1 damage is listed, 2 bad usage, 5 the disk failed.");
  sub->callback([&] { command = [&] { return salvage(options); }; });
}

void add_format(CLI::App& app, FormatOptions& options, Command& command) {
  CLI::App* sub =
      app.add_subcommand("format", "Give a data directory its identity, before a broker of a cluster first starts on it");
  sub->add_option("--data", options.data, "The data directory; made if it does not exist")->required()->type_name("DIR");
  sub->add_option("--node-id", options.node_id, "The node.id of the broker")->required()->check(CLI::NonNegativeNumber);
  sub->add_option("--cluster-id", options.cluster_id, "The cluster.id of all its nodes")->required();
  sub->add_option("--directory-id", options.directory_id, "Default: as the voters say, else a new one");
  sub->add_option("--initial-voters", options.initial_voters,
                  "With whom the quorum begins, the same for each of them; without it the node joins as an observer")
      ->type_name("ID@HOST:PORT:DIRECTORY-ID,...");
  sub->add_option("--key", options.key_file,
                  "The cluster.key of a node that was formatted before; the first node makes a new one")
      ->type_name("FILE");
  sub->footer("Exit status: 0 done, 1 it is formatted already or the disk failed, 2 bad usage, 5 internal error.");
  sub->callback([&] { command = [&] { return format(options); }; });
}

void add_key(CLI::App& app, KeyOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("key", "Make the key that the nodes of a cluster prove to each other, or give it to a node");
  sub->require_subcommand(1);
  CLI::App* create = sub->add_subcommand("create", "Write a new key into a file");
  create->add_option("FILE", options.file, "Must not exist")->required();
  create->callback([&] { command = [&] { return create_key(options); }; });
  CLI::App* install = sub->add_subcommand("install", "Give a key to a data directory, for the next start of its node");
  install->add_option("FILE", options.file, "From `key create`, or the cluster.key of another node")->required();
  install->add_option("--data", options.data, "The data directory")->required()->check(CLI::ExistingDirectory);
  install->add_flag("--optional", options.optional, "Go on working with nodes that have no key yet");
  install->callback([&] { command = [&] { return install_key(options); }; });
  sub->footer(
      "All nodes of a cluster need the same key. `format` and `cluster up` make it.\n"
      "A running cluster without one needs two rounds of `install` and restart, node by node: first with --optional, then "
      "without.\n"
      "Exit status: 0 done, 1 a file could not be written, 2 bad usage, 5 internal error.");
}

void add_produce(CLI::App& app, ProduceOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("produce", "Write each line of stdin as a record");
  add_client_options(*sub, options.client);
  sub->add_option("TOPIC", options.topic)->required();
  sub->add_option("-K,--key-separator", options.key_separator,
                  "What stands between key and value of a line; without it there are no keys");
  sub->add_option("-p,--partition", options.partition, "Default: by key, or as batches fill");
  sub->add_option("-z,--compression", options.compression, "none, gzip, snappy, lz4 or zstd")->capture_default_str();
  sub->add_option("--acks", options.acks, "0, 1 or all")->capture_default_str();
  sub->add_option("--linger", options.linger_ms, "Milliseconds to wait for a batch to fill")->capture_default_str();
  CLI::Option* id =
      sub->add_option("--transactional-id", options.transactional_id,
                      "Write all lines in one transaction: committed at the end of stdin, aborted by an error or an interrupt");
  sub->add_option("--transaction-timeout", options.transaction_timeout_ms, "Milliseconds after which the brokers abort it")
      ->capture_default_str()
      ->needs(id);
  sub->add_flag("--abort", options.abort, "Abort the transaction at the end of stdin")->needs(id);
  sub->add_flag("-v,--verbose", options.verbose, "Print partition and offset of each record");
  sub->footer("Exit status: 0 all were acknowledged, 1 some were not or no broker was reached, 2 bad usage, 5 internal error.");
  sub->callback([&] { command = [&] { return produce(options); }; });
}

void add_consume(CLI::App& app, ConsumeOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("consume", "Print the records of a topic");
  add_client_options(*sub, options.client);
  sub->add_option("TOPIC", options.topic)->required();
  sub->add_option("--from", options.from, "earliest, latest, an offset, or time:MILLISECONDS since 1970")->capture_default_str();
  sub->add_option("-p,--partition", options.partitions, "Default: all")->allow_extra_args(false);
  CLI::Option* group = sub->add_option("-g,-G,--group", options.group,
                                       "Share the partitions with this group, go on at its offsets (else at --from), and commit")
                           ->excludes("--partition");
  sub->add_option("--group-protocol", options.group_protocol, "classic, cooperative or consumer (KIP-848)")
      ->capture_default_str()
      ->needs(group);
  sub->add_option("--instance-id", options.instance_id, "Be a static member, whose partitions wait while it restarts")
      ->needs(group);
  sub->add_option("--isolation-level", options.isolation_level, "read_committed or read_uncommitted")->capture_default_str();
  sub->add_option("-c,--count", options.count, "Stop after so many records");
  sub->add_flag("-e,--exit-at-end", options.exit_at_end, "Stop at the offsets where the partitions ended when it began");
  sub->add_option("-f,--format", options.format,
                  "%v value, %k key, %o offset, %p partition, %t topic, %T timestamp, %e leader epoch, %h headers, \\n \\t")
      ->capture_default_str();
  sub->footer("Exit status: 0 done or interrupted, 1 refused or no broker reached, 2 bad usage, 5 internal error.");
  sub->callback([&] { command = [&] { return consume(options); }; });
}

/// Says that a word is no subcommand, where one was expected: the parser itself only says that one is missing.
/// Returns: whether that is what was wrong.
bool explain_unknown_subcommand(const CLI::App& app) {
  const CLI::App* asked = &app;
  while (!asked->get_subcommands().empty()) asked = asked->get_subcommands().front();
  const std::vector<std::string> unknown = app.remaining(true);
  std::vector<std::string> names;
  for (const CLI::App* sub : asked->get_subcommands({})) names.push_back(sub->get_name());
  if (names.empty() || unknown.empty() || unknown.front().starts_with('-')) return false;
  const std::vector<std::string_view> known(names.begin(), names.end());
  const std::string_view closest = closest_word(unknown.front(), known);
  const std::string whole = asked == &app ? "faultline" : "faultline " + asked->get_name();
  const std::string hint = closest.empty() ? "" : "; did you mean '" + std::string(closest) + "'?";
  std::fprintf(stderr, "%s: there is no subcommand '%s'%s\nRun %s --help for those that there are.\n", whole.c_str(),
               unknown.front().c_str(), hint.c_str(), whole.c_str());
  return true;
}

// A full disk behind stdout is noticed at the latest when the last of it is written.
ExitCode carry_out(const Command& command) {
  try {
    const ExitCode code = command();
    if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return code;
    std::fputs("faultline: stdout: not all could be written\n", stderr);
  } catch (const std::system_error& error) {  // fmt's, when it cannot write
    std::fprintf(stderr, "faultline: %s\n", error.what());
  }
  return ExitCode::internal;
}

int main_of(int argc, char** argv) {
  CLI::App app("Faultline: a Kafka-compatible broker, born inside a deterministic simulator", "faultline");
  app.set_version_flag("--version", "faultline " FAULTLINE_VERSION);
  app.require_subcommand(1);
  app.footer("faultline SUBCOMMAND --help says more, and what each exit status means.");
  Command command;
  RunOptions run_options;
  run_options.program = argv[0];
  add_run(app, run_options, command);
  ShrinkOptions shrink_options;
  shrink_options.failure.program = argv[0];
  add_shrink(app, shrink_options, command);
  WhyOptions why_options;
  why_options.failure.program = argv[0];
  add_why(app, why_options, command);
  ReportOptions report_options;
  report_options.failure.program = argv[0];
  add_report(app, report_options, command);
  MuseumOptions museum_options;
  add_museum(app, museum_options, command);
  HuntOptions hunt_options;
  hunt_options.program = argv[0];
  add_hunt(app, hunt_options, command);
  CheckOptions check_options;
  for (int i = 0; i < argc; ++i) check_options.command += (i == 0 ? "" : " ") + shell_quote(argv[i]);
  add_check(app, check_options, command);
  ConvertOptions convert_options;
  add_convert(app, convert_options, command);
  BrokerOptions broker_options;
  add_broker(app, broker_options, command);
  FormatOptions format_options;
  add_format(app, format_options, command);
  SalvageOptions salvage_options;
  add_salvage(app, salvage_options, command);
  KeyOptions key_options;
  add_key(app, key_options, command);
  AdminOptions admin_options;
  add_admin_commands(app, admin_options, command);
  ClusterOptions cluster_options;
  add_cluster(app, cluster_options, command);
  ProduceOptions produce_options;
  add_produce(app, produce_options, command);
  ConsumeOptions consume_options;
  add_consume(app, consume_options, command);
  BenchOptions bench_options;
  add_bench(app, bench_options, command);
  try {
    app.parse(argc, argv);
  } catch (const CLI::RequiredError& error) {
    if (!explain_unknown_subcommand(app)) app.exit(error);
    return static_cast<int>(ExitCode::usage);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? static_cast<int>(ExitCode::ok) : static_cast<int>(ExitCode::usage);
  }
  return static_cast<int>(carry_out(command));
}

}  // namespace
}  // namespace faultline::cli

int main(int argc, char** argv) { return faultline::cli::main_of(argc, argv); }
