// The default level of the log is notice, because the simulator's reports need the events at info,
// and one event for each partition is too much for an operator. Histograms of latencies could be
// summed over brokers, but Kafka's dashboards read quantiles.
#include "broker/monitor/monitor.h"

#include <algorithm>
#include <iterator>

#include "broker/config/container_key.h"
#include "broker/node/awaited_replicas.h"
#include "runtime/companions.h"

namespace faultline {
namespace {

constexpr TracePoint node_started{"node.started", TraceLevel::notice};
constexpr TracePoint node_stopping{"node.stopping", TraceLevel::notice};

// The quorum's leader gets a node's findings with the next heartbeat, which is about as frequent.
constexpr Duration publish_interval = 100ms;

/// Returns whether the node's id is a voter with another directory.
bool has_lost_its_vote(const raft::Core& core) {
  return core.voters().find(core.self().node) != nullptr && !core.is_voter();
}

}  // namespace

BrokerMonitor::BrokerMonitor(Env& env, const BrokerConfig& config)
    : env_(env),
      config_(config),
      quorum_(env),
      cluster_(env),
      node_(env),
      advertised_(env),
      next_start_(env, config),
      endpoint_(env) {}

Result<> BrokerMonitor::listen() {
  const std::optional<Endpoint> address = TRY(config_.metrics_endpoint());
  return address ? endpoint_.listen(*address) : Result<>();
}

Result<> BrokerMonitor::run(Broker& broker, Event& stop, const ReadSettings& read_settings,
                            const std::function<std::string(Broker&)>& awaited) {
  env_.trace.emit(node_started, {{"node", broker.node_id()},
                                 {"roles", config_.process_roles},
                                 {"cluster", broker.cluster_id()}});

  const auto certificates = [&] {
    std::vector<monitor::CertificateExpiry> all;
    for (const auto& [listener, context] : broker.tls().contexts()) {
      if (const std::optional<WallTime> expires = context->expires_at())
        all.push_back({listener, *expires});
    }
    return all;
  };
  const monitor::MonitoredServer server{
      .why_not_ready = [&] { return why_not_ready(broker, stop); },
      .write_metrics = [&](monitor::MetricsPage& page) { write_metrics(page, broker); },
      .certificates = certificates,
      .histories =
          [&] {
            return monitor::Histories{broker.quorum().nodes_of_other_histories().size(),
                                      broker.quorum().is_left_out()};
          }};

  Companions parts(env_.tasks);
  parts.start("quorum reporter", [&] { return quorum_.run(broker.quorum()); });
  parts.start("cluster reporter", [&] { return cluster_.run(broker); });
  if (config_.has_broker_role())
    parts.start("advertised addresses", [&] { return advertised_.run(broker); });
  parts.start("next start", [&] { return next_start_.run(broker, read_settings); });
  parts.start("findings", [&] { return publish_findings(broker); });
  if (config_.has_broker_role() && !config_.metrics_listener.empty())
    parts.start("copies", [&] { return await_copies(broker, awaited); });
  parts.start("metrics", [&] { return endpoint_.serve(server); });

  TRY(stop.wait());
  env_.trace.emit(node_stopping, {{"node", broker.node_id()}});
  return parts.wait();
}

Result<> BrokerMonitor::publish_findings(Broker& broker) {
  for (;;) {
    std::vector<raft::NodeProblem> found = advertised_.findings(broker);
    std::ranges::move(next_start_.findings(broker), std::back_inserter(found));
    if (config_.in_container && config_.cluster_key == well_known_key) {
      found.push_back({raft::NodeProblem::Kind::unprotected, raft::NodeId(config_.node_id),
                       std::string(unprotected_effect)});
    }
    broker.quorum().publish_findings(std::move(found));
    TRY(sleep_until(after(env_.clock.now(), publish_interval)));
  }
}

Result<> BrokerMonitor::await_copies(Broker& broker,
                                     const std::function<std::string(Broker&)>& awaited) {
  TRY(broker.wait_ready(no_deadline));
  for (;;) {
    awaited_ = awaited ? awaited(broker) : awaited_replicas(broker);
    TRY(sleep_until(awaited_.empty() ? no_deadline : after(env_.clock.now(), publish_interval)));
  }
}

// A broker stays ready while the quorum has no leader, because all brokers keep serving their
// partitions. A broker that reaches no other node cannot tell that state from being cut off.
std::string BrokerMonitor::why_not_ready(Broker& broker, const Event& stop) const {
  if (stop.is_set()) return "the server is stopping";
  const std::string conflict = broker.quorum().history_conflict();
  if (!conflict.empty()) return conflict + ". Fix: " + std::string(raft::history_fix);
  if (std::string refusal = broker.quorum().refusal(); !refusal.empty()) return refusal;
  if (const std::string taken = advertised_.conflict(); !taken.empty())
    return taken + ". Fix: correct advertised.listeners, and restart this broker";
  if (!cluster_.has_caught_up()) return "the node has not caught up with the metadata";
  if (config_.has_controller_role() && has_lost_its_vote(broker.quorum().core()))
    return "the node does not vote yet, because its data directory is new. Fix: `faultline "
           "quorum remove`, then `faultline quorum add`";
  if (!config_.has_broker_role())
    return quorum::live_leader(broker.quorum().core(), env_.clock.now())
               ? ""
               : "the metadata quorum has no leader";

  if (broker.tls().lacks_trust_store())
    return "the broker cannot load a trust store that the metadata name. Fix: repair the file of "
           "`tls.trust_store_missing` in its log";

  // The controller adds less than two heartbeat intervals to a session.
  const std::chrono::milliseconds session(config_.broker_session_timeout_ms +
                                          2 * config_.broker_heartbeat_interval_ms);
  if (broker.quorum().time_without_leader_of_others() > session)
    return "the broker is fenced: other nodes have a controller, which it has not reached for "
           "longer than its session";
  return broker.lifecycle().fenced() || !broker.image().active(broker.node_id())
             ? "the broker is fenced"
             : awaited_;
}

// Partition and group metrics are omitted until the node has caught up. With old metadata, it would
// report partitions that other brokers now lead.
void BrokerMonitor::write_metrics(monitor::MetricsPage& page, Broker& broker) {
  node_.write(page, broker, cluster_.counts(), quorum_.commit_times());
  if (!cluster_.has_caught_up() || broker.quorum().is_left_out()) return;
  write_partition_metrics(page, broker);
  if (config_.has_broker_role()) write_group_metrics(page, broker, env_);
  if (config_.has_broker_role()) write_share_metrics(page, broker);
}

}  // namespace faultline
