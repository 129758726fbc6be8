// Defines the options and the help of `zookeeper` and `znode`.
#include <CLI/CLI.hpp>

#include "cli/commands.h"
#include "cli/common/shared_options.h"
#include "cli/zookeeper/import.h"
#include "cli/zookeeper/server.h"
#include "cli/zookeeper/znode.h"

namespace faultline::cli {
namespace {

void add_zookeeper(CLI::App& app, CommandLine& line) {
  auto& options = line.keep<ZooKeeperOptions>();
  auto& import_options = line.keep<ImportOptions>();
  CLI::App* sub =
      app.add_subcommand("zookeeper", "Run a ZooKeeper-compatible server, until SIGTERM or SIGINT");
  sub->add_option("--data", options.data,
                  "Its data directory, instead of dataDir; created if it does not exist")
      ->type_name("DIR");
  sub->add_option("--listen", options.listen,
                  "The address for clients; default: from the file, or 127.0.0.1:2181. Port 0: any "
                  "free port")
      ->type_name("HOST:PORT");
  sub->add_option("--config", options.config,
                  "ZooKeeper's zoo.cfg. With server.N lines, the data directory has a file myid")
      ->type_name("FILE");
  add_set_option(*sub, options.settings, "Override one setting of the file");
  sub->add_option("--io", options.io, "auto, uring or epoll")->capture_default_str();
  sub->add_option("--log-level", options.log_level,
                  "The lowest level to log: debug, info, notice, warning or error")
      ->capture_default_str();
  sub->add_option("--log-format", options.log_format, "text, or json: an object on each line")
      ->capture_default_str();
  sub->footer(
      "Prints a line when it is ready. Guide: docs/tutorials/run-zookeeper.md\n"
      "Exit status: 0 asked to stop, 2 bad usage, or its port or data directory is in use, 5 its "
      "disk failed or internal error.");

  CLI::App* import = sub->add_subcommand(
      "import", "Import the znodes of a stopped Apache ZooKeeper, before the first start");
  import->add_option("FROM,--from", import_options.from, "ZooKeeper's dataDir, which is only read")
      ->required()
      ->type_name("DIR");
  import
      ->add_option("--logs", import_options.logs,
                   "ZooKeeper's dataLogDir, if it differs from dataDir")
      ->type_name("DIR");
  import
      ->add_option("--data", import_options.data,
                   "The new data directory; it may be ZooKeeper's dataDir")
      ->required()
      ->type_name("DIR");
  import->add_flag("--json", import_options.json, "Print the result as JSON");
  import->footer(
      "Exit status: 0 done, 1 the files are damaged or incomplete, or the disk failed, 2 bad "
      "usage.");
  sub->require_subcommand(0, 1);
  sub->callback([&, import] {
    line.command = [&, imports = import->parsed()] {
      return imports ? import_zookeeper(import_options) : run_zookeeper(options);
    };
  });
}

void add_znode(CLI::App& app, CommandLine& line) {
  using Action = ZnodeOptions::Action;
  auto& options = line.keep<ZnodeOptions>();
  CLI::App* sub =
      app.add_subcommand("znode", "Read, change and watch the znodes of any ZooKeeper service");
  sub->require_subcommand(1);
  sub->footer(
      "Exit status: 0 done, 1 the service has refused it, 2 bad usage, 6 no server reached.");

  const auto add = [&](const char* name, const char* what, Action action) {
    CLI::App* verb = sub->add_subcommand(name, what);
    verb->add_option("PATH", options.path, "The path of the znode")
        ->required(action != Action::list);
    verb->add_option("--server,-s", options.servers,
                     "Servers, separated by commas, with an optional /chroot at the end")
        ->type_name("HOST:PORT,...")
        ->capture_default_str();

    // CLI11 also passes the environment variable to the subcommands that were not called. They
    // share `options`, and would overwrite --auth.
    const auto take_auth = [verb, &options](const std::string& auth) {
      if (verb->parsed()) options.auth = Secret(auth);
    };
    verb->add_option_function<std::string>("--auth", take_auth, "Credentials of the scheme digest")
        ->type_name("USER:PASSWORD")
        ->envname("FAULTLINE_ZNODE_AUTH");
    verb->add_option("--timeout", options.timeout_ms,
                     "Timeout of each request and of the session: 5s, or a number of milliseconds")
        ->check(CLI::Range(1, INT32_MAX).description(""))
        ->transform(as_milliseconds())
        ->type_name("TIME")
        ->capture_default_str();
    verb->add_flag("--json", options.json, "Print the result as JSON");

    verb->callback([&, action] {
      options.action = action;
      line.command = [&] { return znode(options); };
    });
    return verb;
  };
  const auto add_version = [&](CLI::App* verb) {
    return verb->add_option("--version", options.version, "Only if the znode has this version");
  };

  add("ls", "List the children of a znode; default: of /", Action::list)
      ->add_flag("--recursive,-r", options.recursive, "List all descendants");
  add("get", "Print the data of a znode", Action::get)
      ->add_flag("--stat", options.stat, "Print its versions, times, owner and ACL instead");

  CLI::App* set = add("set", "Replace the data of a znode", Action::set);
  set->add_option("DATA", options.data, "- reads standard input")->required();
  add_version(set);

  CLI::App* create = add("create", "Create a znode, and print its path", Action::create);
  create->add_option("DATA", options.data, "- reads standard input");
  create->add_flag("--parents,-p", options.recursive, "Also create missing parents");
  create->add_flag("--sequential", options.sequential, "Append a number to the name");
  create->add_flag("--ephemeral", options.ephemeral,
                   "The znode exists until this command is interrupted");
  create->add_flag("--private", options.is_private, "Only the user of --auth has access")
      ->needs("--auth");

  CLI::App* remove = add("delete", "Delete a znode", Action::remove);
  remove->add_flag("--recursive,-r", options.recursive, "Also delete all znodes below it")
      ->excludes(add_version(remove));

  CLI::App* watch =
      add("watch",
          "Print the events of a znode, which need not exist, until the command is interrupted",
          Action::watch);
  watch->add_flag("--recursive,-r", options.recursive, "Also watch all znodes below it");
  watch->add_option("--count,-n", options.count, "Stop after this many events")
      ->check(CLI::PositiveNumber)
      ->type_name("N");
}

}  // namespace

void add_zookeeper_commands(CLI::App& app, CommandLine& line) {
  add_zookeeper(app, line);
  add_znode(app, line);
}

}  // namespace faultline::cli
