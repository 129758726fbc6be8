#include "cli/cluster/cluster.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "base/shell_quote.h"
#include "broker/admin/membership.h"
#include "broker/protocol/error_code.h"
#include "cli/admin/admin_command.h"
#include "cli/admin/unregister.h"
#include "cli/cluster/cluster_proxy.h"
#include "cli/cluster/container_plan.h"
#include "cli/cluster/ensemble_view.h"
#include "cli/cluster/local_cluster.h"
#include "cli/cluster/network_faults.h"
#include "cli/common/table.h"
#include "cli/node/volumes.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

using client::ClientResult;
using nlohmann::ordered_json;

constexpr std::int64_t status_timeout_ms = 5'000;

ExitCode fail(const Error& error) {
  std::fflush(stdout);
  fmt::print(stderr, "faultline cluster: {}\n",
             error.detail.empty() ? to_string(error) : error.detail);
  const bool is_usage =
      error == Errc::invalid_argument || error == Errc::not_found || error == Errc::already_exists;
  return is_usage ? ExitCode::usage : ExitCode::failed;
}

std::vector<std::int32_t> all_nodes(const LocalCluster& cluster) {
  std::vector<std::int32_t> ids;
  for (const auto& [id, node] : cluster.state().nodes) ids.push_back(id);
  return ids;
}

void print_now(const std::string& line) {
  fmt::print("{}\n", line);
  std::fflush(stdout);
}

void print_public_listeners(const ClusterState& state) {
  for (const PublicListener& listener : state.public_listeners) {
    if (!state.nodes.contains(listener.node)) continue;
    fmt::print("broker {} listens on port {}, and advertises {}://{}\n", listener.node,
               listener.port, listener.name, to_string(listener.advertised));
  }
}

/// Stops the nodes and prints the outcome. Returns true if no node had to be killed.
Result<bool> stop(LocalCluster& cluster, const std::vector<std::int32_t>& ids,
                  std::int64_t timeout_ms) {
  const auto killed = TRY(cluster.stop(
      ids, timeout_ms, [](std::int32_t id) { print_now(fmt::format("node {} stopped", id)); }));
  for (const std::int32_t id : killed)
    fmt::print(stderr, "faultline cluster: node {} had not stopped after {} ms and was killed\n",
               id, timeout_ms);
  return killed.empty();
}

// ---- up ----

Result<std::unique_ptr<LocalCluster>> create_or_open(const ClusterOptions& options) {
  Result<std::unique_ptr<LocalCluster>> present = LocalCluster::open(options.directory);
  if (!present && present.error() == Errc::not_found) {
    const std::int32_t brokers =
        options.brokers == 0 && (options.zookeeper == 0 || options.controllers > 0)
            ? ClusterPlan{}.brokers
            : options.brokers;
    return LocalCluster::create(options.directory,
                                {brokers, options.controllers, options.zookeeper, options.port,
                                 options.settings, options.secure, options.proxy});
  }

  const bool has_creation_options = options.brokers > 0 || options.controllers > 0 ||
                                    options.zookeeper > 0 || options.port > 0 ||
                                    !options.settings.empty() || options.secure || options.proxy;
  if (present && has_creation_options)
    return Error(Errc::already_exists, "there is a cluster in " + options.directory +
                                           " already; `up --dir` alone starts it again, or remove "
                                           "that directory to create a new one");
  return present;
}

/// Returns the nodes that are not running. Errors: closed if a node is paused, because that node
/// would never become ready.
Result<std::vector<std::int32_t>> nodes_to_start(const LocalCluster& cluster) {
  std::vector<std::int32_t> ids;
  for (const auto& [id, node] : cluster.state().nodes) {
    const ProcessState state = state_of(node.process);
    if (state == ProcessState::paused)
      return Error(
          Errc::closed,
          fmt::format("node {} is paused; `faultline cluster resume {}` resumes it", id, id));
    if (state == ProcessState::gone) ids.push_back(id);
  }
  return ids;
}

Result<> up(const ClusterOptions& options) {
  const bool is_new = !LocalCluster::exists(options.directory);
  const std::unique_ptr<LocalCluster> cluster = TRY(create_or_open(options));
  if (options.metrics) TRY(cluster->serve_metrics());

  const std::vector<std::int32_t> started = TRY(nodes_to_start(*cluster));
  Result<> ready = cluster->start(started);
  if (ready) ready = cluster->wait_ready(all_nodes(*cluster), options.timeout_ms);
  if (!ready) {
    // A partly started new cluster is useless, so it is stopped. An existing cluster keeps running:
    // it can serve with a majority, and the user can remove the broken node.
    if (is_new && stop(*cluster, started, options.timeout_ms))
      static_cast<void>(cluster->stop_proxy());
    return ready.error();
  }

  for (const std::vector<Endpoint>& addresses :
       {cluster->addresses(), cluster->zookeeper_addresses()}) {
    if (!addresses.empty()) print_now(bootstrap_of(addresses));
  }
  // Print to stderr, because scripts read the addresses from stdout.
  if (cluster->state().is_secure) {
    fmt::print(stderr,
               "The administrator's client file is {0}:\n  faultline topic list --command-config "
               "{1}\n  kcat -F {1} -L\n",
               cluster->client_file(), shell_quote(cluster->client_file()));
  }

  for (const std::int32_t id : started) TRY(cluster->wait_in_sync(id, options.timeout_ms));
  return {};
}

ClientResult<ExitCode> create_missing_topics(const Administration& brokers,
                                             const std::vector<FirstTopic>& topics) {
  const auto present = TRY(brokers.admin.list_topics(brokers.deadline()));
  std::vector<client::NewTopic> missing;
  for (const FirstTopic& first : topics) {
    client::NewTopic topic{first.name, first.partitions, first.replicas, {}};
    if (!first.cleanup_policy.empty()) topic.configs["cleanup.policy"] = first.cleanup_policy;
    if (!present.contains(topic.name)) missing.push_back(std::move(topic));
  }
  TRY(brokers.admin.create_topics(missing, brokers.deadline()));
  return ExitCode::ok;
}

Result<> up_in_container(const ClusterOptions& options) {
  const ContainerPlan plan = TRY(plan_container(options));
  if (!plan.volume.empty()) TRY(link_to_volume(options.directory, plan.volume));
  report_data_directories("cluster", "text", {options.directory});
  if (!LocalCluster::exists(options.directory))
    TRY(LocalCluster::create(options.directory, plan.cluster));
  const std::unique_ptr<LocalCluster> cluster = TRY(LocalCluster::open(options.directory));
  TRY(cluster->follow_plan(plan.cluster));

  const std::vector<std::int32_t> ids = all_nodes(*cluster);
  TRY(cluster->start(ids));
  TRY(cluster->wait_ready(ids, options.timeout_ms));
  for (const std::int32_t id : ids) TRY(cluster->wait_in_sync(id, options.timeout_ms));
  const ExitCode created = administer(
      "cluster", {bootstrap_of(cluster->addresses()), options.timeout_ms, ""},
      [&](const Administration& brokers) { return create_missing_topics(brokers, plan.topics); });
  if (created != ExitCode::ok)
    return Error(Errc::closed, "cannot create the topics of KAFKA_CREATE_TOPICS");

  TRY(cluster->publish());
  print_public_listeners(cluster->state());
  return {};
}

// ---- status ----

std::string_view word_for(const ClusterNode& node) {
  switch (state_of(node.process)) {
    case ProcessState::running: return "running";
    case ProcessState::paused: return "paused";
    case ProcessState::gone: return node.is_meant_to_run ? "died" : "stopped";
  }
  return "?";
}

std::string_view roles_of(const ClusterNode& node) {
  if (node.is_zookeeper) return "zookeeper";
  if (!node.is_broker) return "controller";
  return node.is_controller ? "broker,controller" : "broker";
}

/// Returns an empty string unless the node is a ZooKeeper server that is serving.
std::string mode_of(const ClusterNode& node) {
  return node.is_zookeeper && state_of(node.process) == ProcessState::running
             ? zookeeper_mode(node.bound_listener())
             : "";
}

bool has_clients(const ClusterNode& node) { return node.is_broker || node.is_zookeeper; }

bool has_metrics(const ClusterNode& node) { return node.metrics_listener.port != 0; }

ordered_json status_json(const LocalCluster& cluster, const ClusterView& view) {
  ordered_json json{
      {"bootstrap", bootstrap_of(cluster.addresses())},
      {"zookeeper", bootstrap_of(cluster.zookeeper_addresses())},
      {"quorum_leader", view.quorum_leader ? ordered_json(*view.quorum_leader) : ordered_json()},
      {"leaderless", view.hidden.empty() ? ordered_json(view.leaderless) : ordered_json()},
      {"failure_reason",
       view.failure_reason.empty() ? ordered_json() : ordered_json(view.failure_reason)},
      {"faults", ordered_json::array()},
      {"nodes", ordered_json::array()}};
  for (const LinkFault& fault : cluster.state().faults)
    json["faults"].push_back(link_fault_text(fault));

  for (const auto& [id, node] : cluster.state().nodes) {
    const auto share = view.brokers.find(id);
    const bool runs = state_of(node.process) != ProcessState::gone;
    const bool known = share != view.brokers.end() && view.hidden.empty();
    const std::string mode = mode_of(node);
    json["nodes"].push_back(
        {{"node", id},
         {"roles", roles_of(node)},
         {"pid", runs ? ordered_json(node.process.pid) : ordered_json()},
         {"state", word_for(node)},
         {"address", has_clients(node) ? ordered_json(to_string(node.listener)) : ordered_json()},
         {"metrics",
          has_metrics(node) ? ordered_json(to_string(node.metrics_listener)) : ordered_json()},
         {"serves", view.serves(id) || !mode.empty()},
         {"mode", mode.empty() ? ordered_json() : ordered_json(mode)},
         {"leads", known ? ordered_json(share->second.leads) : ordered_json()},
         {"replicas", known ? ordered_json(share->second.replicas) : ordered_json()}});
  }
  return json;
}

void print_status(const LocalCluster& cluster, const ClusterView& view) {
  Table table(
      {"NODE", "ROLES", "PID", "STATE", "ADDRESS", "LEADS", "REPLICAS", "QUORUM", "METRICS"});
  for (const auto& [id, node] : cluster.state().nodes) {
    const auto share = view.brokers.find(id);
    const bool runs = state_of(node.process) != ProcessState::gone;
    const bool known = share != view.brokers.end();
    const bool fenced = known && share->second.is_fenced;
    const std::string mode = view.quorum_leader == id ? "leader" : mode_of(node);
    table.add({std::to_string(id), std::string(roles_of(node)),
               runs ? std::to_string(node.process.pid) : "-",
               fmt::format("{}{}", word_for(node), fenced ? ", fenced" : ""),
               has_clients(node) ? to_string(node.listener) : "-",
               known ? std::to_string(share->second.leads) : "-",
               known ? std::to_string(share->second.replicas) : "-", mode.empty() ? "-" : mode,
               has_metrics(node) ? to_string(node.metrics_listener) : "-"});
  }

  table.print();
  print_public_listeners(cluster.state());
  for (const LinkFault& fault : cluster.state().faults) fmt::print("{}\n", link_fault_text(fault));
  if (cluster.state().has_proxy && state_of(cluster.state().proxy) == ProcessState::gone)
    fmt::print("the proxy is not running; `faultline cluster up` starts it\n");
  if (!view.hidden.empty()) fmt::print("this may be incomplete: {}\n", view.hidden);
  if (view.leaderless > 0) fmt::print("{} partitions have no leader\n", view.leaderless);
  if (!view.failure_reason.empty())
    fmt::print("the leaders are unknown: {}\n", view.failure_reason);
}

Result<> status(const ClusterOptions& options) {
  const std::unique_ptr<const LocalCluster> cluster = TRY(LocalCluster::peek(options.directory));
  const bool has_brokers = cluster->zookeeper_addresses().size() < cluster->state().nodes.size();
  const ClusterView view = has_brokers ? look_at_cluster(cluster->informants(), status_timeout_ms,
                                                         cluster->client_file())
                                       : ClusterView();
  if (options.json) {
    fmt::print("{}\n", reports::json_text(status_json(*cluster, view), 2));
  } else {
    print_status(*cluster, view);
  }
  return {};
}

// ---- one node ----

/// Prefixes the error with the node id. not_found becomes closed, so that a stopped node is not
/// reported as a usage error.
Error of_node(const Error& error, std::int32_t id) {
  return Error(error == Errc::not_found ? Errc::closed : error.code,
               fmt::format("node {}: {}", id, error.detail));
}

Result<> signal(const ClusterOptions& options, Result<> (LocalCluster::*send)(std::int32_t),
                std::string_view done) {
  const std::unique_ptr<LocalCluster> cluster = TRY(LocalCluster::open(options.directory));
  TRY(cluster->node(options.node));
  const Result<> sent = (*cluster.*send)(options.node);
  if (!sent) return of_node(sent.error(), options.node);
  fmt::print("node {} {}\n", options.node, done);
  return {};
}

/// Returns whether the brokers have shown all topics, or false if none responds. Errors: closed if
/// a topic is hidden, because it is then unknown whether a broker is in sync.
Result<bool> sees_all_topics(const LocalCluster& cluster) {
  const ClusterView view =
      look_at_cluster(cluster.informants(), status_timeout_ms, cluster.client_file());
  if (!view.hidden.empty()) return Error(Errc::closed, view.hidden);
  return view.failure_reason.empty();
}

Result<> restart(const ClusterOptions& options) {
  const std::unique_ptr<LocalCluster> cluster = TRY(LocalCluster::open(options.directory));
  const bool is_broker = TRY(cluster->node(options.node))->is_broker;
  const bool is_checked = !is_broker || TRY(sees_all_topics(*cluster));
  TRY(stop(*cluster, {options.node}, options.timeout_ms));
  TRY(cluster->start({options.node}));
  if (cluster->state().is_cut_off(options.node)) {
    fmt::print("node {} is started; a partition may keep it from serving\n", options.node);
    return {};
  }
  TRY(cluster->wait_ready({options.node}, options.timeout_ms));
  TRY(cluster->wait_in_sync(options.node, options.timeout_ms));
  if (!is_checked && !TRY(sees_all_topics(*cluster)))
    return Error(Errc::timed_out, "the node runs, but no broker reports whether it is in sync");
  fmt::print("node {} serves\n", options.node);
  return {};
}

// ---- the network ----

Result<> hit_links(const ClusterOptions& options) {
  return add_link_fault(*TRY(LocalCluster::open(options.directory)), options);
}

Result<> heal(const ClusterOptions& options) {
  const std::unique_ptr<LocalCluster> cluster = TRY(LocalCluster::open(options.directory));
  const std::vector<LinkFault> faults = cluster->state().faults;
  if (!faults.empty()) TRY(cluster->set_faults({}));
  for (const LinkFault& fault : faults) fmt::print("ended: {}\n", link_fault_text(fault));
  if (faults.empty()) fmt::print("there is no partition and no delay\n");
  return {};
}

// ---- growing and shrinking ----

/// Runs `body` against the running brokers, and prints its error if it fails.
ExitCode ask(const LocalCluster& cluster, std::int64_t timeout_ms,
             const std::function<ClientResult<ExitCode>(const Administration&)>& body) {
  return administer("cluster",
                    {bootstrap_of(cluster.informants()), timeout_ms, cluster.client_file()}, body);
}

ClientResult<ExitCode> promote_to_voter(const Administration& brokers, const ClusterNode& node) {
  // The quorum may not yet know a node that has just started. This command assigned the node's
  // directory id, so it does not need to ask the quorum.
  const Result<Uuid> directory = parse_uuid(node.directory_id);
  if (!directory) return directory.error();
  TRY(brokers.admin.add_voter({node.id, *directory, node.controller_listener}, brokers.deadline()));
  return ExitCode::ok;
}

ExitCode add(const ClusterOptions& options) {
  const auto grow = [&]() -> Result<ExitCode> {
    const std::unique_ptr<LocalCluster> cluster = TRY(LocalCluster::open(options.directory));
    if (cluster->addresses().empty())
      return Error(Errc::closed, "no broker is running, so the new one cannot join");
    if (!cluster->state().public_listeners.empty())
      return Error(
          Errc::invalid_argument,
          "a container has no ports for another broker; set FAULTLINE_BROKERS for a new container");
    if (!cluster->state().faults.empty())
      return Error(Errc::closed,
                   "a new node would be on no side of the present network faults; "
                   "`faultline cluster heal` ends them");

    const std::int32_t id = TRY(cluster->add_node(options.votes));
    Result<> ready = cluster->start({id});
    if (ready) ready = cluster->wait_ready({id}, options.timeout_ms);
    if (!ready) {
      return Error(ready.error().code,
                   fmt::format("{}; `faultline cluster remove {}` removes the new node",
                               ready.error().detail, id));
    }

    const ClusterNode& node = *TRY(cluster->node(id));
    if (options.votes) {
      const ExitCode voting = ask(*cluster, options.timeout_ms, [&](const Administration& brokers) {
        return promote_to_voter(brokers, node);
      });
      if (voting != ExitCode::ok) return voting;
    }
    fmt::print("node {} serves on {}\n", id, to_string(node.listener));
    return ExitCode::ok;
  };

  const Result<ExitCode> grown = grow();
  return grown ? *grown : fail(grown.error());
}

/// Removes the node from the voters, if it is a voter. Refuses if partitions would lose a replica.
ClientResult<ExitCode> prepare_removal(const Administration& brokers,
                                       const ClusterOptions& options) {
  if (!TRY(may_remove(brokers, "cluster", options.node, options.force))) return ExitCode::failed;
  TRY(admin::take_vote(brokers, options.node));
  return ExitCode::ok;
}

/// Unregisters a fenced broker. Also succeeds if the broker never registered, or if an earlier
/// `remove` has unregistered it.
ClientResult<ExitCode> unregister(const Administration& brokers, std::int32_t id) {
  TRY(admin::forget_broker(brokers, id));
  return ExitCode::ok;
}

ExitCode remove(const ClusterOptions& options) {
  const auto shrink = [&]() -> Result<ExitCode> {
    const std::unique_ptr<LocalCluster> cluster = TRY(LocalCluster::open(options.directory));
    const ClusterNode* node = TRY(cluster->node(options.node));
    const bool is_broker = node->is_broker;
    if (node->is_zookeeper)
      return Error(Errc::invalid_argument,
                   "use ZooKeeper's reconfig operation to change the servers of an ensemble");
    if (cluster->state().nodes.size() == 1)
      return Error(Errc::invalid_argument, "it is the only node; `down` stops the cluster");
    if (cluster->addresses().empty())
      return Error(Errc::closed, "no broker is running to receive the request");

    const ExitCode left = ask(*cluster, options.timeout_ms, [&](const Administration& brokers) {
      return prepare_removal(brokers, options);
    });
    if (left != ExitCode::ok) return left;

    TRY(stop(*cluster, {options.node}, options.timeout_ms));
    if (is_broker) {
      TRY(cluster->wait_fenced(options.node, options.timeout_ms));
      const ExitCode forgotten =
          ask(*cluster, options.timeout_ms,
              [&](const Administration& brokers) { return unregister(brokers, options.node); });
      if (forgotten != ExitCode::ok) return forgotten;
    }

    TRY(cluster->forget_node(options.node));
    fmt::print("node {} is no longer part of the cluster; its files are still there\n",
               options.node);
    return ExitCode::ok;
  };

  const Result<ExitCode> shrunk = shrink();
  return shrunk ? *shrunk : fail(shrunk.error());
}

ExitCode down(const ClusterOptions& options) {
  Result<std::unique_ptr<LocalCluster>> cluster = LocalCluster::open(options.directory);
  if (!cluster) return fail(cluster.error());

  // The brokers stop first, because they ask the controllers for permission to shut down.
  std::vector<std::int32_t> brokers;
  std::vector<std::int32_t> others;
  for (const auto& [id, node] : (*cluster)->state().nodes)
    (node.is_broker ? brokers : others).push_back(id);

  // A broker that is cut off would wait in vain for that permission.
  if (!(*cluster)->state().faults.empty()) static_cast<void>((*cluster)->set_faults({}));

  ExitCode code = ExitCode::ok;
  for (const std::vector<std::int32_t>& nodes : {brokers, others}) {
    const Result<bool> stopped = stop(**cluster, nodes, options.timeout_ms);
    if (!stopped)
      code = fail(stopped.error());
    else if (!*stopped)
      code = ExitCode::failed;
  }
  const Result<> ended = (*cluster)->stop_proxy();
  return ended ? code : fail(ended.error());
}

ExitCode ended(const Result<>& result) { return result ? ExitCode::ok : fail(result.error()); }

}  // namespace

ExitCode cluster(const ClusterOptions& options) {
  using Action = ClusterOptions::Action;
  switch (options.action) {
    case Action::up: return ended(options.container ? up_in_container(options) : up(options));
    case Action::status: return ended(status(options));
    case Action::kill: return ended(signal(options, &LocalCluster::kill, "killed"));
    case Action::pause: return ended(signal(options, &LocalCluster::pause, "paused"));
    case Action::resume: return ended(signal(options, &LocalCluster::resume, "resumed"));
    case Action::restart: return ended(restart(options));
    case Action::add: return add(options);
    case Action::remove: return remove(options);
    case Action::down: return down(options);
    case Action::partition:
    case Action::delay: return ended(hit_links(options));
    case Action::heal: return ended(heal(options));
    case Action::proxy: return ended(run_cluster_proxy(options.directory));
  }
  return ExitCode::internal;
}

}  // namespace faultline::cli
