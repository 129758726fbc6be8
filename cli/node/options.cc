// Defines the options and the help of `broker`, `format`, `salvage`, `stray`, `recover` and
// `key`.
#include <CLI/CLI.hpp>

#include "cli/commands.h"
#include "cli/common/shared_options.h"
#include "cli/node/broker.h"
#include "cli/node/format.h"
#include "cli/node/key.h"
#include "cli/node/recover.h"
#include "cli/node/salvage.h"
#include "cli/node/stray.h"

namespace faultline::cli {
namespace {

/// Adds the option --data. Its values are joined with commas.
CLI::Option* add_data(CLI::App& sub, std::string& data, const char* what) {
  return sub.add_option("--data", data, what)
      ->type_name("DIR,...")
      ->delimiter(',')
      ->multi_option_policy(CLI::MultiOptionPolicy::Join);
}

void add_broker(CLI::App& app, BrokerOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand(
      "broker", "Run a broker on real sockets and files, until SIGTERM or SIGINT");
  add_data(*sub, options.data,
           "Its data directories, instead of log.dirs; created if they do not exist");
  sub->add_option(
         "--listen", options.listen,
         "Where to accept connections (default localhost:9092); port 0 lets the system choose")
      ->type_name("HOST:PORT");
  sub->add_option("--config", options.config, "A properties file with Kafka's keys")
      ->type_name("FILE");
  add_set_option(*sub, options.settings, "Override one setting of the file");
  sub->add_flag(
      "--container", options.container,
      "Act as Kafka's images do: read the KAFKA_ variables, and form a cluster without formatting");

  sub->add_option("--io", options.io, "auto, uring or epoll")->capture_default_str();
  sub->add_option("--log-level", options.log_level,
                  "The lowest level to log: debug, info, notice, warning or error")
      ->capture_default_str();
  sub->add_option("--log-format", options.log_format, "text, or json: an object on each line")
      ->capture_default_str();
  sub->add_option("--sync-delay", options.sync_delay_ns,
                  "For measurements: makes every sync take this much longer (2ms)")
      ->envname("FAULTLINE_SYNC_DELAY")
      ->transform(as_nanoseconds())
      ->type_name("TIME");

  sub->footer(
      "Prints a line when it is ready. By default it is a single-node cluster; "
      "docs/guides/servers/operate.md has the settings of larger "
      "ones.\n"
      "Exit status: 0 asked to stop, 2 bad usage, or its port or data directory is in use, 5 its "
      "disk failed or internal error.");
  sub->callback([&] { command = [&] { return broker(options); }; });
}

void add_format(CLI::App& app, FormatOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand(
      "format", "Format a broker's data directory before its first start in a cluster");
  add_data(*sub, options.data,
           "The data directories, the metadata directory first; those that are formatted stay as "
           "they are")
      ->required();
  sub->add_option("--node-id", options.node_id, "The node.id of the broker")
      ->required()
      ->check(CLI::NonNegativeNumber);
  sub->add_option("--cluster-id", options.cluster_id, "The cluster.id of all its nodes")
      ->required();
  sub->add_option("--directory-id", options.directory_id,
                  "Default: the id in --initial-voters, or a new one");

  sub->add_option("--initial-voters", options.initial_voters,
                  "The quorum's first voters, the same list on each of them; without it the node "
                  "joins as an observer")
      ->type_name("ID@HOST:PORT:DIRECTORY-ID,...");
  sub->add_option(
         "--key", options.key_file,
         "The cluster.key of a node that was formatted before; the first node makes a new one")
      ->type_name("FILE");
  sub->add_flag("--standalone", options.standalone, "The node is a cluster of one")
      ->excludes("--initial-voters");
  const auto take_users = [&options](const std::vector<std::string>& users) {
    for (const std::string& user : users) options.first_users.emplace_back(user);
  };
  sub->add_option_function<std::vector<std::string>>(
         "--add-scram", take_users,
         "An initial user of the cluster; give the same on each initial voter. Other users of this "
         "machine can see it")
      ->type_name("SCRAM-SHA-256=[name=NAME,password=PASSWORD]")
      ->allow_extra_args(false);
  sub->add_option("--add-scram-file", options.first_users_file,
                  "Initial users in the same form, one on each line; - is stdin")
      ->type_name("FILE");

  sub->footer(
      "Exit status: 0 done, 1 it is formatted already or the disk failed, 2 bad usage, 5 internal "
      "error.");
  sub->callback([&] { command = [&] { return format(options); }; });
}

void add_salvage(CLI::App& app, SalvageOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand(
      "salvage",
      "List the damage in a stopped broker's logs, and discard records that no replica has");
  add_data(*sub, options.data, "All data directories of the broker, the metadata directory first")
      ->required();
  sub->add_option(
         "--give-up", options.give_up,
         "Replace the damaged batches of these logs by empty ones; default: only list them")
      ->type_name("LOG");
  sub->add_flag("--json", options.json, "Print the result as JSON");
  sub->footer(
      "A broker repairs a log by itself if another replica has the records. Guide: "
      "docs/guides/servers/recover.md\n"
      "Exit status: 0 nothing is damaged, or it was given up, 1 damage is listed, 2 bad usage, 5 "
      "the disk failed.");
  sub->callback([&] { command = [&] { return salvage(options); }; });
}

void add_stray(CLI::App& app, StrayOptions& options, Command& command) {
  using Action = StrayOptions::Action;
  CLI::App* stray_app =
      app.add_subcommand("stray", "List, print and remove the logs that a broker has set aside");
  stray_app->require_subcommand(1);
  stray_app->footer(
      "A broker erases no log that it was not told to erase. It renames such a log to "
      "stray~NAME~NUMBER, and leaves it to you. The broker may keep running. Guide: "
      "docs/guides/servers/recover.md");
  const auto add = [&](Action action, const char* name, const char* what) {
    CLI::App* sub = stray_app->add_subcommand(name, what);
    add_data(*sub, options.data, "The data directories to look in")->required();
    sub->callback([&, action] { command = [&, action] { return stray(action, options); }; });
    return sub;
  };

  CLI::App* list = add(Action::list, "list", "List the strays with their sizes; changes nothing");
  list->add_flag("--json", options.json, "Print the result as JSON");
  list->footer(
      "Exit status: 0 there is none, 1 strays are listed, 2 bad usage, 5 the disk failed.");

  CLI::App* print = add(Action::print, "print", "Print the records of strays; changes nothing");
  print->add_option("stray", options.names, "A path that `stray list` has printed")->required();
  print->add_option("-f,--format", options.format, "What to print for each record, as in `consume`")
      ->capture_default_str();
  print->footer(
      "Prints all records that the log has, also those of aborted transactions.\n"
      "Exit status: 0 done, 1 a damaged part was skipped, 2 bad usage, 5 the disk failed.");

  CLI::App* remove = add(Action::remove, "remove", "Erase strays permanently");
  remove->add_option("stray", options.names, "A path that `stray list` has printed");
  remove->add_flag("--all", options.all, "Erase every stray in these directories");
  remove->footer("Exit status: 0 done, 2 bad usage, and nothing was erased, 5 the disk failed.");
}

void add_recover(CLI::App& app, RecoverOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand(
      "recover", "Make a stopped server the only voter, when the majority is lost permanently");
  sub->add_option("--data", options.data,
                  "The data directory of a ZooKeeper server, or a broker's with the metadata")
      ->type_name("DIR")
      ->required();
  sub->add_flag("--yes,-y", options.yes,
                "Do not ask; without a terminal, nothing is changed unless this is given");
  sub->add_flag("--json", options.json, "Print the result as JSON");
  sub->footer(
      "It says what may be lost, and asks. Guide: docs/guides/servers/recover.md\n"
      "Exit status: 0 recovered, 1 not confirmed, 2 bad usage, 5 the disk failed or the log is "
      "damaged.");
  sub->callback([&] { command = [&] { return recover(options); }; });
}

void add_key(CLI::App& app, KeyOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand(
      "key", "Create the key with which nodes authenticate each other, or give it to a node");
  sub->require_subcommand(1);

  CLI::App* create = sub->add_subcommand("create", "Write a new key into a file");
  create->add_option("FILE", options.file, "The new key file, which must not exist yet")
      ->required();
  create->callback([&] { command = [&] { return create_key(options); }; });

  const auto add = [&](const char* name, const char* what, ExitCode (*run)(const KeyOptions&)) {
    CLI::App* verb = sub->add_subcommand(name, what);
    verb->add_option("FILE", options.file, "From `key create`, or the cluster.key of another node")
        ->required();
    verb->add_option("--data", options.data, "The data directory")
        ->required()
        ->check(CLI::ExistingDirectory);
    verb->callback(
        [&options, &command, run] { command = [&options, run] { return run(options); }; });
    return verb;
  };
  add("accept", "Let a node accept a new key beside its own", accept_key);
  add("use", "Let a node use the key that it accepts, and still accept the old one", use_key);
  add("install", "Give a key to a data directory, replacing all of its keys", install_key)
      ->add_flag("--optional", options.optional, "Keep working with nodes that have no key yet");

  sub->footer(
      "All nodes of a cluster need the same key. `format` and `cluster up` make it.\n"
      "To replace it without a restart, run `accept` on all nodes, then `use` on all, then "
      "`install` on all. A running node reads "
      "its key every second, so wait two seconds between the rounds.\n"
      "A running cluster without one needs two rounds of `install` and restart, node by node: "
      "first with --optional, then without.\n"
      "Exit status: 0 done, 1 a file could not be written, 2 bad usage, 5 internal error.");
}

}  // namespace

void add_node_commands(CLI::App& app, CommandLine& line) {
  add_broker(app, line.keep<BrokerOptions>(), line.command);
  add_format(app, line.keep<FormatOptions>(), line.command);
  add_salvage(app, line.keep<SalvageOptions>(), line.command);
  add_stray(app, line.keep<StrayOptions>(), line.command);
  add_recover(app, line.keep<RecoverOptions>(), line.command);
  add_key(app, line.keep<KeyOptions>(), line.command);
}

}  // namespace faultline::cli
