#include "harness/systems/broker/monitors/watched_cluster.h"

#include <algorithm>

#include "broker/log/trace_points.h"
#include "broker/replica/trace_points.h"
#include "harness/systems/broker/explain/server_log.h"
#include "harness/systems/broker/monitors/logs/exemptions.h"
#include "harness/systems/broker/monitors/monitor.h"
#include "quorum/node/trace_points.h"

namespace faultline::harness {

std::vector<RunningServer> running_servers(const Hosts& hosts) {
  std::vector<RunningServer> servers;
  servers.reserve(hosts.size());
  for (const auto& host : hosts) {
    if (const Broker* const broker = host->broker())
      servers.push_back({host->name(), host->starts(), broker, host->node().value()});
  }
  return servers;
}

// Most invalid states last only a millisecond, until the next sync or response, and the quorum's
// leader may change several times between two ticks. So these events do not wait for a tick.
WatchedCluster::WatchedCluster(BrokerState& state, const Hosts& hosts, const DamageLedger& damage,
                               MonitorScope scope)
    : state_(state), hosts_(hosts), damage_(damage), scope_(scope), replicas_(scope) {
  if (!state.has_invariants) return;
  sim::World& world = state.world;
  world.on_points(
      {&BeganLeading::point, &CutFinished::point, &WatermarkMoved::point, &LogCheckpointed::point},
      [this](const sim::TraceEvent& traced) {
        if (const auto moved = event_in<WatermarkMoved>(traced)) spot_check_soon(moved->directory);
        if (const auto saved = event_in<LogCheckpointed>(traced)) spot_check_soon(saved->directory);
        if (const auto began = event_in<BeganLeading>(traced)) spot_check_soon(began->partition);
        if (const auto cut = event_in<CutFinished>(traced)) spot_check_soon(cut->partition);
      });

  if (!is_cluster(state.scenario)) return;
  world.on_points({&quorum::LeaderChanged::point}, [this, &world](const sim::TraceEvent& traced) {
    if (event_in<quorum::LeaderChanged>(traced)->leads && is_at_work_ && state_.checks_invariants())
      world.schedule(world.now(), [this] { look(running()); });
  });
}

std::span<const RunningReplica> WatchedCluster::running_replicas(RunningServers servers,
                                                                 const TopicIdPartition& id) {
  running_replicas_.clear();
  for (const RunningServer& server : servers) {
    if (!server.has_replicas()) continue;
    const auto found = server.broker->replicas().partition(id.topic_id, id.partition);
    if (found && !is_being_cut(state_, **found))
      running_replicas_.push_back({&server, found->get()});
  }
  return running_replicas_;
}

template <class Tell>
void WatchedCluster::tell_working(Tell tell) {
  for (Monitor* const monitor : monitors_) {
    if (monitor->works_now()) tell(*monitor);
  }
}

void WatchedCluster::added(const BrokerHost& host) {
  for (Monitor* const monitor : monitors_) monitor->added(host);
}

void WatchedCluster::started(const BrokerHost& host) {
  for (Monitor* const monitor : monitors_) monitor->started(host);
}

void WatchedCluster::opened(const BrokerHost& host, Broker& broker) {
  tell_working([&](Monitor& monitor) { monitor.opened(host, broker); });
  if (broker.config().has_broker_role())
    tell_working([&](Monitor& monitor) { monitor.read_recovered(host, broker); });
}

void WatchedCluster::closing(const BrokerHost& host) {
  tell_working([&](Monitor& monitor) { monitor.closing(host); });
}

void WatchedCluster::wiped(const BrokerHost& host) {
  tell_working([&](Monitor& monitor) { monitor.wiped(host); });
}

void WatchedCluster::read_running(Broker& broker) {
  tell_working([&](Monitor& monitor) { monitor.read_running(broker); });
}

void WatchedCluster::read_at_rest(Env& env, Broker& broker) {
  tell_working([&](Monitor& monitor) { monitor.read_at_rest(env, broker); });
}

void WatchedCluster::tick() {
  const std::vector<RunningServer> servers = running();
  if (!state_.checks_invariants())
    return tell_working([&](Monitor& monitor) { monitor.tick(servers); });
  replicas_.refresh(servers);
  for (Monitor* const monitor : monitors_) monitor->tick(servers);
  for (Monitor* const monitor : monitors_) monitor->look(servers);
}

void WatchedCluster::look(RunningServers servers) {
  if (!state_.checks_invariants()) return;
  replicas_.refresh(servers);
  for (Monitor* const monitor : monitors_) monitor->look(servers);
}

void WatchedCluster::before_end(const BrokerHost* host) {
  look(running());
  if (const Broker* const broker = host == nullptr ? nullptr : host->broker())
    tell_working([&](Monitor& monitor) { monitor.before_end(*host, *broker); });
}

void WatchedCluster::before_power_loss() {
  const std::vector<RunningServer> servers = running();
  look(servers);
  tell_working([&](Monitor& monitor) { monitor.before_power_loss(servers); });
  for (const RunningServer& server : servers)
    tell_working([&](Monitor& one) { one.before_end(*hosts_[server.index], *server.broker); });
}

void WatchedCluster::after_power_loss() {
  tell_working([](Monitor& monitor) { monitor.after_power_loss(); });
}

void WatchedCluster::spot_check_soon(std::string_view directory) {
  if (!is_at_work_ || !state_.checks_invariants()) return;
  auto log = logs_.find(directory);
  if (log == logs_.end()) log = logs_.emplace(directory, ChangedLog{partition_in(directory)}).first;
  if (std::exchange(log->second.is_due, true)) return;
  if (due_.empty()) state_.world.schedule(state_.world.now(), [this] { spot_check(); });
  const auto directory_of = [](const auto* due) -> const std::string& { return due->first; };
  due_.insert(std::ranges::upper_bound(due_, log->first, {}, directory_of), &*log);
}

void WatchedCluster::spot_check() {
  const std::vector<RunningServer> servers = running();
  for (Monitor* const monitor : monitors_) monitor->spot_check(servers);

  const metadata::ClusterImage* const image = newest_image(servers);
  for (ChangedLogs::value_type* const due : due_) {
    ChangedLog& log = due->second;
    log.is_due = false;
    const metadata::TopicImage* const topic =
        image == nullptr ? nullptr : image->topic(log.partition.topic);
    if (topic == nullptr) continue;

    const TopicIdPartition id{topic->id, log.partition.partition};
    const std::span<const RunningReplica> replicas = running_replicas(servers, id);
    for (const RunningReplica& replica : replicas) replicas_.touch(*replica.server, id);
    for (Monitor* const monitor : monitors_) monitor->spot_check_partition(id, replicas);
  }
  due_.clear();
}

}  // namespace faultline::harness
