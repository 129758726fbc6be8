// Defines the options and the help of `cluster`.
#include <CLI/CLI.hpp>

#include "cli/cluster/cluster.h"
#include "cli/commands.h"
#include "cli/common/shared_options.h"

namespace faultline::cli {

void add_cluster_commands(CLI::App& app, CommandLine& line) {
  auto& options = line.keep<ClusterOptions>();
  Command& command = line.command;
  using Action = ClusterOptions::Action;

  CLI::App* sub = app.add_subcommand(
      "cluster",
      "Run brokers or ZooKeeper servers on this machine, one process each, and control them");
  sub->require_subcommand(1);
  sub->footer(
      "Exit status: 0 done, 1 something went wrong (`down`: a node had to be killed), 2 bad usage, "
      "5 internal error.");

  const auto add = [&](const char* name, const char* what, Action action) {
    CLI::App* verb = sub->add_subcommand(name, what);
    verb->add_option("--dir", options.directory, "The cluster's directory")
        ->required()
        ->envname("FAULTLINE_CLUSTER_DIR")
        ->type_name("DIR");
    if (action != Action::status && action != Action::kill && action != Action::pause &&
        action != Action::resume && action != Action::heal)
      verb->add_option(
              "--timeout", options.timeout_ms,
              "How long to wait for nodes to start or stop: 90s, or a number of milliseconds")
          ->check(CLI::PositiveNumber.description(""))
          ->transform(as_milliseconds())
          ->type_name("TIME")
          ->capture_default_str();

    verb->callback([&options, &command, action] {
      options.action = action;
      command = [&options] { return cluster(options); };
    });
    return verb;
  };

  const auto add_for_node = [&](const char* name, const char* what, Action action) {
    CLI::App* verb = add(name, what, action);
    verb->add_option("NODE", options.node, "Its number")->required()->check(CLI::PositiveNumber);
    return verb;
  };

  CLI::App* up = add(
      "up", "Start a new cluster, or the stopped nodes of one, and print its bootstrap addresses",
      Action::up);
  up->add_option("--brokers", options.brokers, "How many (3)")
      ->check(CLI::Range(1, local_brokers_max))
      ->type_name("N");
  up->add_option("--controllers", options.controllers,
                 "Processes that only vote in the quorum; without it brokers vote")
      ->check(CLI::Range(1, local_controllers_max))
      ->type_name("N");
  up->add_option("--zookeeper", options.zookeeper,
                 "Servers of a ZooKeeper ensemble; without --brokers no broker is started")
      ->check(CLI::Range(1, 255))
      ->type_name("N");
  up->add_option("--port", options.port,
                 "The first node's port; further nodes count up. Default: any free ports")
      ->type_name("P");
  add_set_option(*up, options.settings, "Apply this setting to every node that supports it");
  up->add_flag(
        "--secure", options.secure,
        "TLS for clients and nodes, logins and ACLs; makes certificates and an administrator")
      ->excludes("--zookeeper");
  up->add_flag("--metrics", options.metrics,
               "Serve metrics in a secure cluster too. They name its topics, and need no login");
  up->add_flag("--proxy", options.proxy,
               "Pass all connections through a proxy, so that `partition` needs no restart");
  CLI::Option* container = up->add_flag(
      "--container", options.container,
      "Take settings and listeners from the KAFKA_ variables, and accept other machines' clients");
  for (const char* other : {"--controllers", "--zookeeper", "--port", "--secure"})
    container->excludes(other);
  up->add_option("--config", options.config, "The container's properties file")
      ->type_name("FILE")
      ->needs(container);

  CLI::App* status =
      add("status", "Print the running nodes, the partition leaders and the quorum's leader",
          Action::status);
  status->add_flag("--json", options.json, "Print the result as JSON");

  add_for_node("kill", "Kill a node, as a crash would (SIGKILL)", Action::kill);
  add_for_node("pause", "Pause a node (SIGSTOP)", Action::pause);
  add_for_node("resume", "Resume a paused node (SIGCONT)", Action::resume);
  add_for_node("restart",
               "Stop a node cleanly if it is running, start it and wait until it serves and its "
               "replicas are in sync",
               Action::restart);

  const auto add_for_links = [&](const char* name, const char* what, Action action) {
    CLI::App* verb = add(name, what, action);
    verb->add_option("NODES", options.nodes, "One side: a node's number, or a list such as 1,2")
        ->required();
    verb->add_option("--peer", options.peers, "The other side: numbers, servers, clients")
        ->type_name("LIST")
        ->capture_default_str();
    verb->add_flag("--one-way", options.is_one_way, "Hit only what NODES send to the other side");
    verb->footer(
        "Unless the cluster was created with --proxy, the first fault restarts each node.");
    return verb;
  };
  add_for_links("partition", "Cut nodes off from the others, until `heal`", Action::partition);
  add_for_links("delay", "Delay the traffic between nodes and the others, until `heal`",
                Action::delay)
      ->add_option("TIME", options.delay_ms, "Added in each direction: 200ms")
      ->required()
      ->check(CLI::Range(1, 60'000).description(""))
      ->transform(as_milliseconds());
  add("heal", "End all partitions and delays", Action::heal);
  add("proxy", "The process that the other commands start", Action::proxy)->group("");

  CLI::App* adding = add("add", "Start another broker", Action::add);
  adding->add_flag("--voter", options.votes,
                   "The node becomes a controller too, and a voter of the quorum");
  CLI::App* removing =
      add_for_node("remove", "Remove a node from the cluster permanently", Action::remove);
  removing->add_flag("--force", options.force, "Remove the node even if it still has replicas");
  add("down", "Stop all nodes, and kill those that do not stop in time", Action::down);
}

}  // namespace faultline::cli
