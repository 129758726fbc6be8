// Defines the options and the help of `check` and `convert`.
#include <CLI/CLI.hpp>

#include "cli/commands.h"
#include "cli/common/shared_options.h"
#include "cli/histories/check.h"
#include "cli/histories/convert.h"
#include "cli/testing/consent.h"

namespace faultline::cli {
namespace {

void add_check(CLI::App& app, CheckOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand(
      "check", "Check a history (a log of client operations), such as Jepsen's, for anomalies");
  sub->add_option(
         "FILE", options.files,
         "History files, folders of them, a manifest.json with expected verdicts, or - for stdin")
      ->required();
  sub->add_flag("--merge", options.merge,
                "Check all files as one history; they must be from one run, with a common clock");
  sub->add_option(
      "--format", options.format,
      "jsonl, json, edn, jepsen-log, porcupine or sessions; default: detected from the file");

  sub->add_option(
      "--model", options.model,
      "Messaging: total-queue, unordered-queue, set, set-full, broadcast, counter, g-counter, "
      "pn-counter,\n"
      "unique-ids or bank. Linearizability: register, multi-register, kv, mutex, owned-mutex,\n"
      "linearizable-set, queue, stack, log or znodes");
  sub->add_flag("--log", options.log,
                "The history is of a Kafka-like log: sends and polls with offsets");
  sub->add_flag("--elle-list-append", options.list_append, "Transactions that append to lists");
  sub->add_flag("--elle-register", options.rw_register, "Transactions that write registers");

  sub->add_option(
         "--consistency", options.consistency,
         "The consistency level to check: strict-serializable (default), serializable, ...")
      ->type_name("LEVEL");
  sub->add_option_function<std::string>(
         "--initial", [&](const std::string& text) { options.initial = text; },
         "The initial value of registers and keys (0, or x=0,y=1), or a bank's total.\n"
         "Default: from the file, or nil")
      ->type_name("VALUE");
  sub->add_option("--tolerate", options.tolerated,
                  "Anomalies to allow: duplicate, poll-skip, internal, G2-item, ...")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->type_name("ANOMALY");

  sub->add_option("--guarantee", options.promised,
                  "Additional guarantees to check in a log: key-order, recency=TIME, writes=TIME, "
                  "produce-p99=TIME,\n"
                  "ownership=TIME, exactly-once=GROUP, at-least-once=GROUP, member-epochs=GROUP, "
                  "linearizable,\n"
                  "rewind-on-abort (Jepsen's rule on positions after an aborted transaction),\n"
                  "no-loss (also of what was sent with acks=1 or acks=0),\n"
                  "retention=PARTITION,log-start=N,retention.ms=N,... or "
                  "retention=PARTITION,cleanup.policy=compact,...")
      ->allow_extra_args(false)
      ->type_name("WHAT");
  sub->add_option("--require", options.required,
                  "Minimum coverage; with less the history is invalid: acknowledged=N, reads=N, "
                  "faults=N, read-share=A/B, indefinite-share=A/B,\n"
                  "every-partition-polled, every-partition-read-to-end")
      ->allow_extra_args(false)
      ->type_name("WHAT");

  sub->add_option(
         "--out", options.out,
         "Folder for report.html; with several histories, for one report each and an index.html")
      ->type_name("DIR");
  add_output_options(*sub, options.json, options.ci);
  sub->add_option("--dot", options.dot, "Draw the first finding, for Graphviz")->type_name("FILE");

  sub->add_option("--memory", options.memory_bytes,
                  "Memory limit for a history and its check; beyond it the verdict is unknown")
      ->transform(CLI::AsSizeValue(false))
      ->default_str("2G")
      ->type_name("SIZE");
  sub->add_option("--timeout", options.timeout_ms,
                  "Time limit per history; after it the verdict is unknown (60s)")
      ->transform(as_milliseconds())
      ->type_name("TIME");
  add_jobs_option(*sub, options.jobs);

  set_heading(*sub, "Input",
              {"--merge", "--format", "--model", "--log", "--elle-list-append", "--elle-register",
               "--initial"});
  sub->add_flag(consent_option, options.allows_commands,
                "Run the commands of the properties that a saved history names");
  set_heading(*sub, "What must hold",
              {"--consistency", "--tolerate", "--guarantee", "--require", consent_option});
  set_heading(*sub, "Output", {"--dot"});
  set_heading(*sub, "Limits", {"--memory", "--timeout", "--jobs"});
  sub->footer(
      "Format and checker are detected from the file where it is unambiguous, and the output says "
      "so.\nThe history of a Faultline run states its own guarantees, and needs no option.\n"
      "  faultline check history.edn                         a Jepsen history\n"
      "  faultline check --elle-list-append --consistency snapshot-isolation history.edn\n"
      "  faultline check --model total-queue history.edn     was every acknowledged message "
      "delivered?\n"
      "  faultline check --model kv operations.jsonl         Porcupine's operations\n"
      "  faultline check --log --require faults=3 --dot finding.dot history.jsonl\n"
      "Exit status: 0 valid, 1 invalid, 2 bad usage or input, 5 internal error, 6 unknown. "
      "docs/guides/histories/README.md has more.");
  sub->callback([&] { command = [&] { return check(options); }; });
}

void add_convert(CLI::App& app, ConvertOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("convert", "Write a recorded history in another format");
  sub->add_option(
         "FILE", options.files,
         "A history, or - for stdin. Several files of one run, with a common clock, are merged")
      ->required();
  sub->add_option("--to", options.to, "jsonl, json, edn, jepsen-log, porcupine or sessions")
      ->required()
      ->type_name("FORMAT");
  sub->add_option("--out", options.output, "The output file; default: stdout")->type_name("FILE");

  sub->add_option("--from", options.from, "The format of FILE; default: detected from the file")
      ->type_name("FORMAT");
  sub->add_option("--about", options.about,
                  "The kind of history: log, elle-list-append, elle-register or a model of check; "
                  "default: detected from the file")
      ->type_name("WHAT");
  sub->add_flag("--lossy", options.lossy,
                "Leave out what the format cannot express; otherwise it is an error");

  sub->footer(
      "  faultline convert --to edn --out history.edn history.jsonl\n"
      "What each format cannot express: docs/guides/histories/README.md. Exit status: 0 written, 2 "
      "bad "
      "usage or input.");
  sub->callback([&] { command = [&] { return convert(options); }; });
}

}  // namespace

void add_history_commands(CLI::App& app, CommandLine& line) {
  add_check(app, line.keep<CheckOptions>(), line.command);
  add_convert(app, line.keep<ConvertOptions>(), line.command);
}

}  // namespace faultline::cli
