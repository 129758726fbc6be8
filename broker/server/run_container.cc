#include "broker/server/run_container.h"

#include "broker/config/container_key.h"
#include "broker/founding/container_file.h"
#include "broker/founding/inquiry.h"
#include "broker/founding/wait_log.h"
#include "broker/node/awaited_replicas.h"
#include "quorum/wire/frame.h"
#include "runtime/companions.h"

namespace faultline {
namespace {

constexpr TracePoint runs_unprotected{"node.unprotected", TraceLevel::warning};
constexpr TracePoint cluster_grows{"node.cluster_grows", TraceLevel::notice};
constexpr TracePoint cannot_grow{"node.cannot_be_joined", TraceLevel::warning};

using ContainerState = founding::ContainerFile::State;

/// Returns the first protection that a peer could get around by speaking as a node, in words.
Result<std::string> protection_of(const BrokerConfig& config) {
  std::vector<std::string> names{controller_listener_name(config)};
  if (config.has_broker_role()) {
    for (const ListenerConfig& listener : TRY(client_listeners(config)))
      names.push_back(listener.name);
  }
  for (const std::string& name : names) {
    const protocol::SecurityProtocol security = TRY(security_protocol_of(config, name));
    if (protocol::uses_sasl(security)) return "the logins of listener " + name;
    if (protocol::uses_tls(security)) return "TLS on listener " + name;
  }
  const bool denies =
      !config.authorizer_class_name.empty() && !config.allow_everyone_if_no_acl_found;
  return std::string(denies ? "ACLs that deny by default" : "");
}

/// Returns the settings of a node that others may join. Without a cluster id, a sole voter would
/// count as a cluster of one.
BrokerConfig as_joinable(BrokerConfig config) {
  if (config.cluster_id.empty()) config.cluster_id = "unknown";
  return config;
}

/// Whether a peer's first frame shows a node that wants to be in this cluster.
bool is_from_member(const Slice& frame, const std::string& cluster_id) {
  const Result<founding::Standing> peer = founding::decode_standing(frame);
  if (!peer) return quorum::is_message_frame(frame);
  return peer->cluster_id.empty() || peer->cluster_id == cluster_id;
}

class ContainerNode {
 public:
  ContainerNode(Env& env, BrokerConfig config, ContainerHost host, Event& stop,
                const BrokerWatch& watch, const std::vector<FurtherDisk>& further)
      : env_(env),
        config_(std::move(config)),
        host_(std::move(host)),
        stop_(stop),
        watch_(watch),
        further_(further) {}

  Result<> run() {
    const std::optional<founding::Identity> identity = TRY(founding::read_identity(env_, timeout_));
    state_ = TRY(founding::read_container_file(env_, timeout_)).state;
    if (identity && state_ == ContainerState::none)
      return run_broker(env_, config_, stop_, watch_, further_);
    if (identity && config_.cluster_id.empty()) config_.cluster_id = identity->cluster_id;
    if (!host_.known.voters)
      host_.known.voters = [listed = TRY(as_joinable(config_).bootstrap_servers())] {
        return listed;
      };

    if (is_sole(identity.has_value())) {
      if (!TRY(run_sole())) return {};
    } else if (!identity) {
      TRY(format());
    }
    return stop_.is_set() ? Result<>() : run_member();
  }

 private:
  bool is_sole(bool is_formatted) const {
    const founding::Voters voters = host_.known.voters();
    if (voters.empty()) return true;
    return (is_formatted ? state_ == ContainerState::sole : host_.known.witnesses().empty()) &&
           voters.size() == 1 && voters.contains(config_.node_id) && config_.has_broker_role() &&
           config_.has_controller_role();
  }

  Result<> enter(ContainerState state) {
    if (state == state_) return {};
    TRY(founding::write_container_file(env_, {state}, timeout_));
    state_ = state;
    return {};
  }

  /// Each phase has its own random streams, so that no incarnation and no nonce is used twice.
  Env env_for(std::string_view phase) const {
    Env env = env_;
    env.random = env_.random.child(phase);
    return env;
  }

  /// Returns whether another node wants to join.
  Result<bool> run_sole() {
    if (state_ != ContainerState::member) TRY(enter(ContainerState::sole));
    BrokerConfig sole = config_;
    sole.controller_quorum_bootstrap_servers.clear();
    // The first entry of the log gets this address, and other nodes will dial it.
    const founding::Voters voters = host_.known.voters();
    if (voters.contains(sole.node_id))
      sole.controller_listeners = to_string(voters.at(sole.node_id));
    if (!sole.cluster_key) sole.cluster_key = TRY(host_.own_key());

    Event end;
    TaskGroup stopping(env_.tasks);
    stopping.spawn("stop", [&] {
      if (stop_.wait()) end.set();
    });
    const BrokerWatch watch = with_companion([&](Broker& broker) {
      config_.cluster_id = broker.cluster_id();
      return voters.empty() ? sleep_until(no_deadline) : wait_for_member(broker, end);
    });
    TRY(run_broker(env_, sole, end, watch, further_));
    return end.is_set() && !stop_.is_set();
  }

  /// Sets `reached` when another node reaches the quorum's port. Errors: cancelled.
  Result<> wait_for_member(Broker& broker, Event& reached) {
    const Result<ClusterKey> shared = key_among_nodes(config_);
    BrokerConfig joinable = config_;
    joinable.cluster_key = shared ? *shared : broker.config().cluster_key;
    Env env = env_for("inquiries");
    founding::InquiryPort port(env, joinable);
    const Result<> opened = port.open([&](const Slice& frame) -> std::optional<founding::Standing> {
      if (!is_from_member(frame, config_.cluster_id))
        return founding::is_inquiry(frame) ? std::optional(founding::standing_of(broker.quorum()))
                                           : std::nullopt;
      if (!shared) env_.trace.emit(cannot_grow, {{"why", shared.error().detail}});
      if (!shared || reached.is_set()) return std::nullopt;
      env_.trace.emit(cluster_grows,
                      {{"effect", "the broker restarts, so that other nodes can join"}});
      reached.set();
      return std::nullopt;
    });
    if (!opened) env_.trace.emit(cannot_grow, {{"why", to_string(opened.error())}});
    return sleep_until(no_deadline);
  }

  Result<> format() {
    BrokerConfig config = config_;
    config.cluster_key = TRY(key_among_nodes(config_));
    if (!config.has_controller_role() && host_.known.voters().contains(config.node_id))
      return Error(Errc::invalid_argument,
                   "this node is one of the voters, so process.roles must name controller");

    Env env = env_for("founding");
    Companions parts(env_.tasks);
    parts.start("stop", [&] { return stop_.wait(); });
    parts.start("founding", [&]() -> Result<> {
      config_.cluster_id = TRY(founding::found_or_join(env, config, host_.known, further_));
      return {};
    });
    TRY(parts.wait());
    return parts.end();
  }

  Result<> run_member() {
    config_.cluster_key = TRY(key_among_nodes(config_));
    // From here on the directory votes, so its id must never be proposed as a new one again.
    TRY(enter(ContainerState::member));

    BrokerWatch watch = with_companion(
        [&](Broker& broker) { return founding::claim_vote(env_, broker, host_.known); });
    watch.awaited = [&](Broker& broker) { return awaited(broker).why; };
    watch.on_ready = [&](Broker& broker, const BrokerServer& server) {
      if (wait_until_complete(broker) && watch_.on_ready) watch_.on_ready(broker, server);
    };
    if (config_.cluster_key == well_known_key) {
      watch.read_key = {};
      env_.trace.emit(runs_unprotected, {{"why", unprotected_effect}, {"fix", how_to_mount_key}});
    }
    Env env = env_for("member");
    return run_broker(env, config_, stop_, watch, further_);
  }

  AwaitedByNode awaited(Broker& broker) const {
    if (founding::lacks_vote(broker, host_.known.voters())) return {"the node does not vote yet"};
    std::string why = awaited_replicas(broker);
    return why.empty() && host_.awaited ? host_.awaited(broker) : AwaitedByNode{why};
  }

  /// Errors: cancelled.
  Result<> wait_until_complete(Broker& broker) {
    // claim_vote() logs why the vote is missing.
    const auto votes = [&] { return !founding::lacks_vote(broker, host_.known.voters()); };
    TRY(broker.metadata().wait_until(votes, no_deadline));
    founding::WaitLog log(env_, waits_for_replicas);
    for (AwaitedByNode next = awaited(broker); !next.why.empty(); next = awaited(broker)) {
      if (log.note(next.why) && next.needs_unclean_election)
        env_.trace.emit(waits_for_unclean_election);
      TRY(sleep_until(after(env_.clock.now(), 50ms)));
    }
    return {};
  }

  BrokerWatch with_companion(std::function<Result<>(Broker&)> added) const {
    BrokerWatch watch = watch_;
    watch.companion = [this, added = std::move(added)](Broker& broker) -> Result<> {
      Companions parts(env_.tasks);
      parts.start("container", [&] { return added(broker); });
      if (watch_.companion) parts.start("watch", [&] { return watch_.companion(broker); });
      TRY(parts.wait());
      return parts.end();
    };
    return watch;
  }

  Env& env_;
  BrokerConfig config_;
  ContainerHost host_;
  Event& stop_;
  const BrokerWatch& watch_;
  const std::vector<FurtherDisk>& further_;
  const Duration timeout_ = std::chrono::milliseconds(config_.disk_timeout_ms);
  ContainerState state_ = ContainerState::none;
};

}  // namespace

Result<ClusterKey> key_among_nodes(const BrokerConfig& config) {
  if (config.cluster_key && config.cluster_key != well_known_key) return *config.cluster_key;
  const std::string protection = TRY(protection_of(config));
  if (protection.empty()) return well_known_key;
  return Error(Errc::invalid_argument,
               "a cluster of several nodes with " + protection +
                   " needs a cluster key, because any peer could speak as a node without one: " +
                   std::string(how_to_mount_key));
}

Result<> run_container(Env& env, const BrokerConfig& config, const ContainerHost& host, Event& stop,
                       const BrokerWatch& watch, const std::vector<FurtherDisk>& further) {
  return ContainerNode(env, config, host, stop, watch, further).run();
}

}  // namespace faultline
