#include "cli/cluster/local_cluster.h"

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <thread>

#include "base/properties.h"
#include "base/uuid.h"
#include "broker/config/broker_config.h"
#include "cli/client/client_session.h"
#include "cli/cluster/cluster.h"
#include "cli/cluster/cluster_files.h"
#include "cli/cluster/cluster_proxy.h"
#include "cli/cluster/ensemble_view.h"
#include "cli/common/process_limits.h"
#include "cli/node/format.h"
#include "cli/node/key_file.h"
#include "harness/campaign/private_files.h"
#include "sim/process/command.h"
#include "sim/process/network/loopback.h"
#include "zookeeper/server/config.h"

namespace faultline::cli {
namespace {

constexpr std::string_view host = "127.0.0.1";
constexpr auto poll_interval = std::chrono::milliseconds(50);
constexpr auto proxy_timeout = std::chrono::seconds(10);
// A status query times out after this long, so that the command notices when a node has exited.
constexpr std::int64_t look_timeout_ms = 2'000;
// Three voters survive the loss of one voter. More voters would add another sync to every metadata
// change.
constexpr std::int32_t voters_max = 3;
constexpr std::int32_t default_replication_max = 3;
constexpr std::size_t log_tail_lines = 5;
constexpr std::array<std::string_view, 7> own_keys{"node.id",
                                                   "listeners",
                                                   "advertised.listeners",
                                                   "cluster.id",
                                                   "process.roles",
                                                   "controller.listeners",
                                                   "controller.quorum.bootstrap.servers"};

std::string last_lines(const std::string& path) {
  std::ifstream file(path);
  std::vector<std::string> lines;
  for (std::string line; std::getline(file, line);) {
    if (lines.size() == log_tail_lines) lines.erase(lines.begin());
    lines.push_back(line);
  }
  std::string text;
  for (const std::string& line : lines) text += "\n  " + line;
  return text;
}

/// Returns a shortened list, such as "a-0, a-1, a-2, a-3, a-4 and 5 more".
std::string some_of(const std::vector<std::string>& names) {
  constexpr std::size_t shown_max = 5;
  const std::size_t shown = std::min(names.size(), shown_max);
  std::string text = fmt::format(
      "{}", fmt::join(names.begin(), names.begin() + static_cast<std::ptrdiff_t>(shown), ", "));
  if (names.size() > shown) text += fmt::format(" and {} more", names.size() - shown);
  return text;
}

/// Returns how many brokers are voters: if possible, enough to survive the loss of one. The number
/// is never even, because the extra voter would add cost but no fault tolerance.
std::int32_t voting_brokers(std::int32_t brokers) { return brokers >= voters_max ? voters_max : 1; }

/// Returns whether a KEY=VALUE setting goes to the ZooKeeper servers. In a cluster without brokers,
/// all settings do.
bool is_for_zookeeper(const ClusterState& state, const std::string& setting) {
  const auto any = [&](bool ClusterNode::* role) {
    return std::ranges::any_of(state.nodes, [&](const auto& entry) { return entry.second.*role; });
  };
  const bool is_zookeeper_key =
      zookeeper::ServerConfig::has_key(setting.substr(0, setting.find('=')));
  return any(&ClusterNode::is_zookeeper) && (is_zookeeper_key || !any(&ClusterNode::is_broker));
}

}  // namespace

bool LocalCluster::exists(const std::string& directory) {
  return std::filesystem::exists(directory + "/cluster.json");
}

Result<std::unique_ptr<LocalCluster>> LocalCluster::create(const std::string& directory,
                                                           const ClusterPlan& plan) {
  TRY(harness::create_private_folder(directory));
  std::unique_ptr<ClusterLock> lock = TRY(ClusterLock::take(directory));
  if (exists(directory))
    return Error(Errc::already_exists, "there is a cluster in " + directory + " already");

  std::unique_ptr<LocalCluster> cluster(new LocalCluster(directory, std::move(lock)));
  ClusterState& state = cluster->state_;
  state.cluster_id = plan.cluster_id.empty() ? to_string(sample_uuid()) : plan.cluster_id;
  state.first_port = plan.first_port;
  state.settings = plan.settings;
  state.is_secure = plan.is_secure;
  state.has_metrics = !plan.is_secure;
  state.has_proxy = plan.has_proxy;
  state.public_listeners = plan.public_listeners;

  const std::int32_t voters =
      plan.controllers > 0 ? plan.controllers : voting_brokers(plan.brokers);
  for (std::int32_t i = 0; i < plan.brokers + plan.controllers; ++i) {
    const bool is_broker = i < plan.brokers;
    const bool votes = plan.controllers > 0 ? !is_broker : i < voters;
    const std::int32_t id = TRY(cluster->make_node(votes));
    state.nodes.at(id).is_broker = is_broker;
    state.nodes.at(id).votes_first = votes;
  }

  for (std::int32_t i = 0; i < plan.zookeeper; ++i) {
    ClusterNode& node = state.nodes.at(TRY(cluster->make_node(true)));
    node.is_broker = node.is_controller = false;
    node.is_zookeeper = true;
  }

  TRY(cluster->check_settings());
  // check_settings() checks each setting only by itself. Check them together too, so that a cluster
  // that could never start is not saved.
  for (const auto& [id, node] : state.nodes)
    TRY(node.is_zookeeper ? cluster->zoo_cfg_of(node) : cluster->checked_properties_of(node));

  for (const auto& entry : std::filesystem::directory_iterator(directory)) {
    const std::string name = entry.path().filename();
    const bool is_secret = name == "ca.key" || name == "ca.pem" || name == "client.properties" ||
                           name == "java.properties";
    if (name == "cluster.key" || name.starts_with("node-") || (is_secret && plan.is_secure)) {
      return Error(
          Errc::already_exists,
          directory + " has " + name +
              ", which a new cluster would overwrite; move it away, or choose another --dir");
    }
  }

  make_cluster_private(directory);
  TRY(write_key_file(key_file_in(directory), sample_key()));
  if (plan.is_secure) {
    std::vector<Endpoint> brokers;
    for (const auto& [id, node] : state.nodes) {
      if (node.is_broker) brokers.push_back(node.listener);
    }
    TRY(create_cluster_security(directory, bootstrap_of(brokers)));
  }

  TRY(cluster->save());
  return cluster;
}

Result<std::unique_ptr<LocalCluster>> LocalCluster::open(const std::string& directory) {
  if (!exists(directory)) return Error(Errc::not_found, "there is no cluster in " + directory);
  std::unique_ptr<LocalCluster> cluster(
      new LocalCluster(directory, TRY(ClusterLock::take(directory))));
  cluster->state_ = TRY(ClusterState::load(directory));
  make_cluster_private(directory);
  return cluster;
}

Result<std::unique_ptr<const LocalCluster>> LocalCluster::peek(const std::string& directory) {
  std::unique_ptr<LocalCluster> cluster(new LocalCluster(directory, nullptr));
  cluster->state_ = TRY(ClusterState::load(directory));
  make_cluster_private(directory);
  return std::unique_ptr<const LocalCluster>(std::move(cluster));
}

Result<const ClusterNode*> LocalCluster::node(std::int32_t id) const {
  const auto found = state_.nodes.find(id);
  if (found == state_.nodes.end())
    return Error(Errc::invalid_argument, fmt::format("there is no node {}", id));
  return &found->second;
}

std::vector<Endpoint> LocalCluster::addresses() const {
  std::vector<Endpoint> addresses;
  for (const auto& [id, node] : state_.nodes) {
    if (node.is_broker && state_of(node.process) == ProcessState::running)
      addresses.push_back(node.listener);
  }
  return addresses;
}

std::vector<Endpoint> LocalCluster::informants() const {
  std::vector<Endpoint> informants = addresses();
  for (const auto& [id, node] : state_.nodes) {
    if (state_.is_cut_off(id)) std::erase(informants, node.listener);
  }
  return informants.empty() ? addresses() : informants;
}

std::vector<Endpoint> LocalCluster::zookeeper_addresses() const {
  std::vector<Endpoint> addresses;
  for (const auto& [id, node] : state_.nodes) {
    if (node.is_zookeeper) addresses.push_back(node.listener);
  }
  return addresses;
}

// ---- nodes and their settings ----

Result<> LocalCluster::serve_metrics() {
  state_.has_metrics = true;
  return save();
}

Result<> LocalCluster::choose_metrics_port(ClusterNode& node) const {
  std::uint16_t& port = node.metrics_listener.port;
  if (!state_.has_metrics) port = 0;
  if (state_.has_metrics && port == 0) port = TRY(free_ports().next());
  return {};
}

Result<std::int32_t> LocalCluster::add_node(bool is_controller) {
  const auto is_broker = [](const auto& entry) { return entry.second.is_broker; };
  if (std::ranges::count_if(state_.nodes, is_broker) >= local_brokers_max)
    return Error(Errc::invalid_argument,
                 fmt::format("a local cluster has at most {} brokers", local_brokers_max));

  const std::int32_t id = TRY(make_node(is_controller));
  TRY(save());
  if (is_controller) TRY(update_properties());
  return id;
}

Result<std::int32_t> LocalCluster::make_node(bool is_controller) {
  ClusterNode node;
  node.id = state_.next_id++;
  node.is_controller = is_controller;
  node.votes_first = false;
  node.directory_id = to_string(sample_uuid());

  sim::proxy::FreePorts free = free_ports();
  const std::int32_t wanted = state_.first_port == 0 ? 0 : state_.first_port + node.id - 1;
  if (wanted > UINT16_MAX)
    return Error(Errc::invalid_argument, fmt::format("{} is no port", wanted));
  node.listener = {std::string(host),
                   wanted > 0 ? static_cast<std::uint16_t>(wanted) : TRY(free.next())};
  node.controller_listener = {std::string(host),
                              is_controller ? TRY(free.next()) : std::uint16_t{0}};
  node.metrics_listener = {std::string(host),
                           state_.has_metrics ? TRY(free.next()) : std::uint16_t{0}};
  if (state_.has_proxy) TRY(choose_back_ports(node, free));

  const std::int32_t id = node.id;
  state_.nodes.emplace(id, std::move(node));
  return id;
}

sim::proxy::FreePorts LocalCluster::free_ports() const {
  sim::proxy::FreePorts free;
  for (const auto& [id, node] : state_.nodes)
    free.leave_out({node.listener.port, node.controller_listener.port, node.metrics_listener.port,
                    node.back_port, node.controller_back_port});
  for (const PublicListener& listener : state_.public_listeners)
    free.leave_out({listener.port, listener.advertised.port, listener.back_port});
  return free;
}

Result<> LocalCluster::choose_back_ports(ClusterNode& node, sim::proxy::FreePorts& free) {
  if (node.controller_listener.port != 0) node.controller_back_port = TRY(free.next());
  node.back_port = TRY(free.next());
  return {};
}

Result<> LocalCluster::forget_node(std::int32_t id) {
  state_.nodes.erase(id);
  TRY(save());
  return update_properties();
}

/// Writes the present controllers into the files of the nodes that have been started, because
/// `faultline health` compares those files with the voters.
Result<> LocalCluster::update_properties() const {
  for (const auto& [id, node] : state_.nodes) {
    const std::string file = path_of(id) + "/server.properties";
    if (std::filesystem::exists(file)) TRY(write_small_file(file, properties_of(node)));
  }
  return {};
}

std::string LocalCluster::listener_properties(const ClusterNode& node) const {
  std::string text;
  std::string name = state_.is_secure ? "SASL_SSL://" : "";
  if (!state_.public_listeners.empty()) {
    // A public listener may have the usual name.
    name = "FAULTLINE_CLUSTER://";
    text = "inter.broker.listener.name=FAULTLINE_CLUSTER\n";
  }

  std::string bound = name + to_string(node.bound_listener());
  std::string advertised = name + to_string(node.listener);
  for (const PublicListener& listener : state_.public_listeners) {
    if (listener.node != node.id) continue;
    bound += fmt::format(",{}://{}:{}", listener.name, host, listener.back_port);
    advertised += fmt::format(",{}://{}", listener.name, to_string(listener.advertised));
  }
  text += "listeners=" + bound + "\n";
  if (node.back_port != 0) text += "advertised.listeners=" + advertised + "\n";
  return text;
}

std::string LocalCluster::properties_of(const ClusterNode& node) const {
  std::string text = "# Written by `faultline cluster` before each start of this node.\n";
  const auto set = [&](std::string_view key, const std::string& value) {
    text += fmt::format("{}={}\n", key, value);
  };

  set("node.id", std::to_string(node.id));
  text += listener_properties(node);
  if (state_.is_secure) text += security_properties(directory_, path_of(node.id));
  if (node.metrics_listener.port != 0) set("metrics.listener", to_string(node.metrics_listener));

  std::string bootstrap;
  std::int32_t brokers = 0;
  for (const auto& [id, other] : state_.nodes) {
    if (other.is_broker) ++brokers;
    if (other.is_controller)
      bootstrap += fmt::format("{}{}@{}", bootstrap.empty() ? "" : ",", id,
                               to_string(other.controller_listener));
  }

  set("cluster.id", state_.cluster_id);
  const char* controller_roles = node.is_broker ? "broker,controller" : "controller";
  set("process.roles", node.is_controller ? controller_roles : "broker");
  if (node.is_controller) set("controller.listeners", to_string(node.bound_controller_listener()));
  set("controller.quorum.bootstrap.servers", bootstrap);
  for (const char* key :
       {"offsets.topic.replication.factor", "transaction.state.log.replication.factor"})
    set(key, std::to_string(brokers < default_replication_max ? -1 : default_replication_max));

  for (const std::string& setting : state_.settings)
    text += is_for_zookeeper(state_, setting) ? "" : setting + "\n";
  return text;
}

Result<std::string> LocalCluster::zoo_cfg_of(const ClusterNode& node) const {
  std::string text =
      "# Written by `faultline cluster` before each start of this "
      "node.\n4lw.commands.whitelist=*\nmaxClientCnxns=0\n";
  for (const auto& [id, other] : state_.nodes) {
    // A server tells its peers the address in its own line, unless that is a wildcard. They would
    // then go around the proxy.
    const Endpoint address = id == node.id && node.back_port != 0
                                 ? Endpoint{"0.0.0.0", node.controller_back_port}
                                 : other.controller_listener;
    if (other.is_zookeeper)
      text += fmt::format("server.{}={}:{};{}\n", id, to_string(address),
                          other.controller_listener.port, to_string(other.listener));
  }
  if (node.metrics_listener.port != 0)
    text += fmt::format("metricsProvider.httpHost={}\nmetricsProvider.httpPort={}\n", host,
                        node.metrics_listener.port);
  for (const std::string& setting : state_.settings)
    text += is_for_zookeeper(state_, setting) ? setting + "\n" : "";

  zookeeper::ServerConfig config;
  config.id = node.id;
  TRY(parse_properties("zoo.cfg", text, [&](std::string_view key, std::string_view value) {
    return config.set(key, value);
  }));
  TRY(config.complete());
  if (config.keys_without_effect.empty()) return text;
  return Error(Errc::invalid_argument, "--set: " + config.keys_without_effect.front() +
                                           " has no effect on a ZooKeeper server");
}

Result<std::string> LocalCluster::checked_properties_of(const ClusterNode& node) const {
  std::string properties = properties_of(node);
  BrokerConfig config;
  TRY(read_properties(config, "server.properties", properties));
  TRY(config.validate());
  return properties;
}

Result<> LocalCluster::check_settings() const {
  BrokerConfig config;
  for (const std::string& setting : state_.settings) {
    const auto [key, value] = TRY(parse_setting(setting));
    const bool is_metrics_address =
        key == "metrics.listener" || key.starts_with("metricsProvider.http");
    const bool is_zookeeper_address = key.starts_with("clientPort") || key.starts_with("server.");
    if (is_metrics_address && state_.is_secure)
      return Error(Errc::invalid_argument, "--set: " + key + " is set for each node by --metrics");
    if (std::ranges::find(own_keys, key) != own_keys.end() || is_metrics_address ||
        is_zookeeper_address)
      return Error(Errc::invalid_argument, "--set: " + key + " is set automatically for each node");

    if (is_for_zookeeper(state_, setting)) continue;
    TRY(find_security_key(key) != nullptr ? set_property(config, key, value)
                                          : set_broker_config(config, key, value));
  }
  return {};
}

// ---- processes ----

Result<> LocalCluster::start(const std::vector<std::int32_t>& ids) {
  TRY(update_proxy());
  Result<> outcome;
  for (const std::int32_t id : ids) {
    if (const Result<> started = start_one(state_.nodes.at(id)); !started) outcome = started;
  }
  return outcome;
}

/// This function and the next return the arguments for the node's process.
Result<std::vector<std::string>> LocalCluster::prepare_broker(ClusterNode& node) {
  const std::string path = path_of(node.id);
  TRY(format_once(node));
  if (state_.is_secure)
    TRY(issue_node_certificate(directory_, path, fmt::format("node-{}", node.id)));
  TRY(write_small_file(path + "/server.properties", TRY(checked_properties_of(node))));
  return std::vector<std::string>{"broker", "--config", path + "/server.properties", "--data",
                                  path + "/data"};
}

Result<std::vector<std::string>> LocalCluster::prepare_zookeeper(const ClusterNode& node) const {
  const std::string path = path_of(node.id);
  TRY(write_small_file(path + "/data/myid", std::to_string(node.id) + "\n"));
  TRY(write_small_file(path + "/zoo.cfg", TRY(zoo_cfg_of(node))));
  std::vector<std::string> arguments{"zookeeper", "--config", path + "/zoo.cfg", "--data",
                                     path + "/data"};
  if (node.back_port != 0)
    arguments.insert(arguments.end(), {"--listen", to_string(node.bound_listener())});
  return arguments;
}

Result<> LocalCluster::start_one(ClusterNode& node) {
  if (state_of(node.process) != ProcessState::gone) return {};
  const std::string path = path_of(node.id);
  TRY(harness::create_private_folder(path));
  TRY(harness::create_private_folder(path + "/data"));
  TRY(choose_metrics_port(node));
  TRY(give_key_if_new(path + "/data"));
  std::vector<std::string> command =
      TRY(node.is_zookeeper ? prepare_zookeeper(node) : prepare_broker(node));
  command.insert(command.begin(), sim::process::own_executable());
  share_memory_among(state_.nodes.size());

  keep_room_in_log(log_of(node.id));
  harness::ReadinessListener readiness = TRY(harness::ReadinessListener::open());
  node.process = TRY(start_process(command, path + "/log", {readiness.variable()}));
  readiness_.insert_or_assign(node.id, std::move(readiness));
  node.is_meant_to_run = true;
  return save();
}

// Only the node itself can tell. The other brokers may not have noticed the restart yet, so their
// responses may describe the node's previous process.
bool LocalCluster::has_said_ready(std::int32_t id) {
  const auto started = readiness_.find(id);
  return started == readiness_.end() || started->second.has_heard_ready();
}

// Copies the cluster key into a new data directory. A directory also counts as new if it was
// emptied since the node last ran.
Result<> LocalCluster::give_key_if_new(const std::string& data) const {
  const auto has = [&](std::string_view file) {
    return std::filesystem::exists(std::filesystem::path(data) / file);
  };
  if (has(meta_file) || has(meta_copy_file) || has("identity")) return {};
  const Result<ClusterKey> key = read_key_file(key_file_in(directory_));
  if (!key)
    return Error(
        key.error().code,
        key.error().detail + "; a new node needs the cluster's key: see `faultline key --help`");
  return write_key_file(key_file_in(data), *key);
}

Result<> LocalCluster::format_once(ClusterNode& node) {
  if (node.is_formatted) return {};
  StorageFormat storage;
  storage.node_id = node.id;
  storage.cluster_id = state_.cluster_id;
  storage.directory_id = TRY(parse_uuid(node.directory_id));
  if (node.votes_first) storage.voters = TRY(first_voters());

  std::vector<Secret> users;
  if (state_.is_secure && node.votes_first) users.push_back(TRY(administrator_of(directory_)));
  const Result<> formatted = format_directory(path_of(node.id) + "/data", storage, users);
  // An earlier command may have formatted the directory and ended before it could record that.
  if (!formatted && !(formatted.error() == Errc::already_exists)) return formatted.error();
  node.is_formatted = true;
  return save();
}

Result<raft::VoterSet> LocalCluster::first_voters() const {
  std::vector<raft::Voter> voters;
  for (const auto& [id, node] : state_.nodes) {
    if (!node.votes_first) continue;
    const Uuid directory = TRY(parse_uuid(node.directory_id));
    voters.push_back(
        {.key = replica_key(id, directory), .endpoint = to_string(node.controller_listener)});
  }
  return raft::VoterSet(std::move(voters));
}

Result<> LocalCluster::wait_until(
    const std::vector<std::int32_t>& ids, const std::vector<Endpoint>& addresses,
    std::int64_t timeout_ms, const std::function<std::string(const ClusterView&)>& missing) const {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms);
  for (;;) {
    const bool needs_brokers = ids.empty() || std::ranges::any_of(ids, [&](std::int32_t id) {
                                 return !state_.nodes.at(id).is_zookeeper;
                               });
    const ClusterView view =
        needs_brokers ? look_at_cluster(addresses, look_timeout_ms, client_file()) : ClusterView();

    for (const std::int32_t id : ids) {
      if (state_of(state_.nodes.at(id).process) == ProcessState::gone)
        return Error(Errc::closed, fmt::format("node {} has ended; {} says:{}", id, log_of(id),
                                               last_lines(log_of(id))));
    }

    const std::string lacks = missing(view);
    if (view.failure_reason.empty() && lacks.empty()) return {};
    if (std::chrono::steady_clock::now() >= deadline) {
      return Error(Errc::timed_out,
                   view.failure_reason.empty()
                       ? fmt::format("after {} ms still not {}", timeout_ms, lacks)
                       : fmt::format("after {} ms no broker reports the cluster's state: {}",
                                     timeout_ms, view.failure_reason));
    }
    std::this_thread::sleep_for(poll_interval);
  }
}

Result<> LocalCluster::wait_ready(const std::vector<std::int32_t>& ids, std::int64_t timeout_ms) {
  return wait_until(ids, informants(), timeout_ms, [&](const ClusterView& view) {
    std::string waited;
    for (const std::int32_t id : ids) {
      const ClusterNode& node = state_.nodes.at(id);
      const bool serves = has_said_ready(id) && (!node.is_broker || view.serves(id)) &&
                          (!node.is_zookeeper || !zookeeper_mode(node.bound_listener()).empty());
      if (!serves) waited += fmt::format(" {}", id);
    }
    return waited.empty() ? waited : "serving: node" + waited;
  });
}

// Asks the node itself, because other brokers may still report the state of the node's previous
// process.
Result<> LocalCluster::wait_in_sync(std::int32_t id, std::int64_t timeout_ms) const {
  const ClusterNode& node = state_.nodes.at(id);
  if (!node.is_broker) return {};
  return wait_until({id}, {node.listener}, timeout_ms, [&](const ClusterView& view) {
    const auto share = view.brokers.find(id);
    const bool in_sync = share == view.brokers.end() || share->second.out_of_sync.empty();
    return in_sync
               ? std::string()
               : fmt::format("in sync: node {} with {}", id, some_of(share->second.out_of_sync));
  });
}

Result<> LocalCluster::wait_fenced(std::int32_t id, std::int64_t timeout_ms) const {
  return wait_until({}, informants(), timeout_ms, [&](const ClusterView& view) {
    return view.serves(id) ? fmt::format("fenced: node {}", id) : std::string();
  });
}

Result<std::vector<std::int32_t>> LocalCluster::stop(
    const std::vector<std::int32_t>& ids, std::int64_t timeout_ms,
    const std::function<void(std::int32_t)>& progress) {
  std::vector<std::int32_t> waiting;
  Result<> outcome;  // If one node fails to stop, the other nodes are still stopped.
  for (const std::int32_t id : ids) {
    ClusterNode& node = state_.nodes.at(id);
    const Result<> sent = send_signal(node.process, SIGTERM);
    if (!sent && !(sent.error() == Errc::not_found)) {
      outcome = sent;
      continue;
    }
    node.is_meant_to_run = false;
    if (!sent) continue;
    // A paused process does not handle SIGTERM.
    static_cast<void>(send_signal(node.process, SIGCONT));
    waiting.push_back(id);
  }
  if (const Result<> saved = save(); !saved) outcome = saved;

  const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms);
  while (!waiting.empty() && std::chrono::steady_clock::now() < deadline) {
    std::erase_if(waiting, [&](std::int32_t id) {
      const bool gone = state_of(state_.nodes.at(id).process) == ProcessState::gone;
      if (gone) progress(id);
      return gone;
    });
    if (!waiting.empty()) std::this_thread::sleep_for(poll_interval);
  }

  for (const std::int32_t id : waiting) {
    if (const Result<> killed = kill(id); !killed && !(killed.error() == Errc::not_found))
      outcome = killed;
  }

  if (!outcome) return outcome.error();
  return waiting;
}

Result<> LocalCluster::kill(std::int32_t id) {
  ClusterNode& node = state_.nodes.at(id);
  TRY(send_signal(node.process, SIGKILL));
  // After SIGKILL, only an unresponsive disk can keep the process from ending.
  while (state_of(node.process) != ProcessState::gone) std::this_thread::sleep_for(poll_interval);
  node.is_meant_to_run = false;
  return save();
}

Result<> LocalCluster::pause(std::int32_t id) {
  return send_signal(state_.nodes.at(id).process, SIGSTOP);
}

Result<> LocalCluster::resume(std::int32_t id) {
  return send_signal(state_.nodes.at(id).process, SIGCONT);
}

// ---- the proxy ----

Result<> LocalCluster::move_behind_proxy(std::int32_t id) {
  ClusterNode& node = state_.nodes.at(id);
  // With io_uring, the kernel closes the listeners of a process a little after its end.
  const auto deadline = std::chrono::steady_clock::now() + proxy_timeout;
  for (const Endpoint& address : {node.listener, node.controller_listener}) {
    while (true) {
      const Result<sim::process::Descriptor> listener = sim::process::listen_on_loopback(address);
      if (listener) break;
      if (std::chrono::steady_clock::now() >= deadline) return listener.error();
      std::this_thread::sleep_for(poll_interval);
    }
  }

  sim::proxy::FreePorts free = free_ports();
  TRY(choose_back_ports(node, free));
  state_.has_proxy = true;
  return update_proxy();
}

Result<> LocalCluster::set_faults(std::vector<LinkFault> faults) {
  state_.faults = std::move(faults);
  return update_proxy();
}

Result<> LocalCluster::update_proxy() {
  if (!state_.has_proxy) return {};
  const std::string log = directory_ + "/proxy.log";
  state_.revision = std::max(state_.revision, applied_revision(directory_)) + 1;
  TRY(save());
  if (state_of(state_.proxy) == ProcessState::gone) {
    state_.proxy = TRY(start_process({sim::process::own_executable(), "cluster", "proxy", "--dir",
                                      std::filesystem::absolute(directory_)},
                                     log));
    TRY(save());
  }

  const auto deadline = std::chrono::steady_clock::now() + proxy_timeout;
  while (applied_revision(directory_) != state_.revision) {
    if (state_of(state_.proxy) == ProcessState::gone)
      return Error(Errc::closed,
                   fmt::format("the proxy has ended; {} says:{}", log, last_lines(log)));
    if (std::chrono::steady_clock::now() >= deadline)
      return Error(Errc::timed_out,
                   fmt::format("the proxy, process {}, does not respond", state_.proxy.pid));
    std::this_thread::sleep_for(poll_interval / 5);
  }
  return {};
}

Result<> LocalCluster::follow_plan(const ClusterPlan& plan) {
  for (const auto& [id, node] : state_.nodes) {
    if (state_of(node.process) != ProcessState::gone)
      return Error(Errc::invalid_argument, fmt::format("node {} is running already", id));
  }
  if (state_.next_id - 1 != plan.brokers || state_.public_listeners.empty())
    return Error(Errc::invalid_argument,
                 fmt::format("the cluster in {} was not made for a container with {} brokers; "
                             "remove that directory to create a new one",
                             directory_, plan.brokers));

  TRY(stop_proxy());
  state_.settings = plan.settings;
  state_.public_listeners = plan.public_listeners;
  state_.is_published = false;
  sim::proxy::FreePorts free = free_ports();
  for (PublicListener& listener : state_.public_listeners) listener.back_port = TRY(free.next());
  return save();
}

Result<> LocalCluster::publish() {
  state_.is_published = true;
  return update_proxy();
}

Result<> LocalCluster::stop_proxy() {
  if (!state_.has_proxy) return {};
  // It has no state of its own.
  if (const Result<> sent = send_signal(state_.proxy, SIGKILL);
      !sent && sent.error() != Errc::not_found)
    return sent;
  while (state_of(state_.proxy) != ProcessState::gone) std::this_thread::sleep_for(poll_interval);
  state_.faults.clear();
  return save();
}

}  // namespace faultline::cli
