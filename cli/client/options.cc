// Defines the options and the help of `produce` and `consume`.
#include <CLI/CLI.hpp>

#include "cli/client/consume.h"
#include "cli/client/produce.h"
#include "cli/commands.h"
#include "cli/common/shared_options.h"

namespace faultline::cli {
namespace {

void add_produce(CLI::App& app, ProduceOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("produce", "Write each line of stdin as a record");
  add_client_options(*sub, options.client);
  sub->add_option("TOPIC", options.topic)->required();

  sub->add_option("-K,--key-separator", options.key_separator,
                  "The separator between key and value of a line; without it there are no keys");
  sub->add_option("-p,--partition", options.partition, "Default: by key, or as batches fill");
  sub->add_option("-z,--compression", options.compression, "none, gzip, snappy, lz4 or zstd")
      ->capture_default_str();
  sub->add_option("--acks", options.acks, "0, 1 or all")->capture_default_str();

  CLI::Option* id = sub->add_option("--transactional-id", options.transactional_id,
                                    "Write all lines in one transaction: committed at the end of "
                                    "stdin, aborted by an error or an interrupt");
  sub->add_option("--transaction-timeout", options.transaction_timeout_ms,
                  "The brokers abort the transaction after this time")
      ->transform(as_milliseconds())
      ->type_name("TIME")
      ->capture_default_str()
      ->needs(id);
  sub->add_flag("--abort", options.abort, "Abort the transaction at the end of stdin")->needs(id);

  sub->add_flag("-v,--verbose", options.verbose, "Print partition and offset of each record");
  sub->footer(
      "Exit status: 0 all were acknowledged, 1 some were refused, 2 bad usage, 5 internal error, 6 "
      "no broker reached.");
  sub->callback([&] { command = [&] { return produce(options); }; });
}

void add_consume(CLI::App& app, ConsumeOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand("consume", "Print the records of a topic");
  add_client_options(*sub, options.client);
  sub->add_option("TOPIC", options.topic)->required();
  sub->add_option("--from", options.from,
                  "earliest, latest, an offset, or time:MILLISECONDS since 1970")
      ->capture_default_str();
  sub->add_option("-p,--partition", options.partitions, "Default: all")->allow_extra_args(false);

  CLI::Option* group = sub->add_option("-g,-G,--group", options.group,
                                       "Share the partitions with this group, resume at its "
                                       "offsets (else at --from), and commit")
                           ->excludes("--partition");
  sub->add_option("--group-protocol", options.group_protocol,
                  "classic, cooperative, consumer (KIP-848), or share for a share group")
      ->capture_default_str()
      ->needs(group);
  sub->add_option("--acknowledge", options.acknowledge,
                  "What a member of a share group does with each printed record; default: accept.\n"
                  "With release it ends after its first fetch of records")
      ->check(CLI::IsMember({"accept", "release", "reject"}))
      ->needs(group);
  sub->add_option("--instance-id", options.instance_id,
                  "Be a static member, whose partitions wait while it restarts")
      ->needs(group);

  sub->add_option("--isolation-level", options.isolation_level,
                  "read_committed or read_uncommitted")
      ->capture_default_str();
  sub->add_option("-c,--count", options.count, "Stop after this many records");
  sub->add_flag("-e,--exit-at-end", options.exit_at_end,
                "Stop at the end offsets that the partitions had when the command started");
  sub->add_option("-f,--format", options.format,
                  "%v value, %k key, %o offset, %p partition, %t topic, %T timestamp, %e leader "
                  "epoch, %h headers, %d delivery count, \\n \\t")
      ->capture_default_str();

  sub->footer(
      "Exit status: 0 done or interrupted, 1 refused, 2 bad usage, 5 internal error, 6 no broker "
      "reached.");
  sub->callback([&, sub] {
    options.has_isolation_level = sub->count("--isolation-level") > 0;
    command = [&] { return consume(options); };
  });
}

}  // namespace

void add_client_options(CLI::App& sub, ClientOptions& options) {
  sub.add_option("-b,--bootstrap-server", options.bootstrap,
                 "Bootstrap brokers, HOST:PORT,HOST:PORT; default: bootstrap.servers of "
                 "--command-config, or localhost:9092");
  sub.add_option("--timeout", options.timeout_ms,
                 "Timeout of each operation: 5s, or a number of milliseconds")
      ->transform(as_milliseconds())
      ->type_name("TIME")
      ->capture_default_str();
  // CLI11 also passes the environment variable to the subcommands that were not called. They share
  // `options`, so they would overwrite the path that the user gave.
  const auto take_file = [&sub, &options](const std::string& file) {
    if (sub.parsed()) options.command_config = file;
  };
  sub.add_option_function<std::string>(
         "--command-config", take_file,
         "Client properties for TLS and SASL, as for Kafka's tools or kcat -F")
      ->envname("FAULTLINE_COMMAND_CONFIG")
      ->type_name("FILE");
  set_heading(sub, "Connection", {"--bootstrap-server", "--timeout", "--command-config"});
}

void add_client_commands(CLI::App& app, CommandLine& line) {
  add_produce(app, line.keep<ProduceOptions>(), line.command);
  add_consume(app, line.keep<ConsumeOptions>(), line.command);
}

}  // namespace faultline::cli
