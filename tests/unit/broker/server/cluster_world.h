// A simulated cluster with each broker on its own machine. By default, all brokers are also
// controllers and initial voters of the quorum.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/node/format.h"
#include "broker/server/run_broker.h"
#include "catch2.h"
#include "sim/world.h"

namespace faultline {

/// The number of brokers in most tests.
inline constexpr std::int32_t brokers = 3;

inline constexpr ClusterKey test_key{.secret = {1, 2, 3}};

class ClusterWorld {
 public:
  using Files = std::map<std::string, std::string>;

  /// Starts `count` brokers with ids from 1, and runs until they all serve clients. `edit` may
  /// change their configuration. The last `observers` brokers are not voters. `files` returns
  /// the key stores and trust stores of a broker.
  explicit ClusterWorld(std::int32_t count, const std::function<void(BrokerConfig&)>& edit = {},
                        const sim::Options& options = {}, std::int32_t observers = 0,
                        const std::function<Files(std::int32_t)>& files = {})
      : voters_(count - observers), world(options) {
    members_.resize(static_cast<std::size_t>(count));
    for (std::int32_t id = 1; id <= count; ++id) {
      Member& member = member_of(id);
      member.config = config_of(id);
      if (edit) edit(member.config);
      member.node =
          world.add_node(host_of(id), {host_of(id)}, [this, id](Env& env) { serve(id, env); });
      if (files) world.secret_files(member.node) = files(id);
    }
    run_until([&] { return ready_count() == count; }, 60s);
  }

  static Endpoint address(std::int32_t id) { return {host_of(id), 9092}; }
  static Endpoint controller_address(std::int32_t id) { return {host_of(id), 9093}; }
  /// Connects to a listener of node `id`, and authenticates with the cluster key.
  static std::unique_ptr<Stream> connect_as_member(Env& env, std::int32_t id,
                                                   Endpoint (*listener)(std::int32_t) = address) {
    Result<std::unique_ptr<Stream>> stream =
        quorum::Authenticator(env, 99, test_key).connect(id, listener(id), no_deadline);
    REQUIRE(stream.has_value());
    return std::move(*stream);
  }
  std::int32_t count() const { return static_cast<std::int32_t>(members_.size()); }
  std::int32_t ready_count() const {
    std::int32_t ready = 0;
    for (const Member& member : members_) ready += member.running != nullptr;
    return ready;
  }
  sim::NodeId node(std::int32_t id) { return member_of(id).node; }
  /// Returns the settings of the broker's next start. Change them only while it is down.
  BrokerConfig& config(std::int32_t id) { return member_of(id).config; }
  /// Returns the data directories of the broker's next start, besides its machine's disk.
  std::vector<FurtherDisk>& further_disks(std::int32_t id) { return member_of(id).further; }
  /// Requires: the broker serves clients.
  Broker& broker(std::int32_t id) { return *member_of(id).running; }

  /// Cuts the broker's power. The broker stays down.
  void crash(std::int32_t id) { world.crash(node(id)); }
  /// Restarts the broker, and runs until it serves clients.
  void start(std::int32_t id) {
    world.restart(node(id), Duration{});
    run_until([&] { return member_of(id).running != nullptr; }, 60s);
  }
  /// Asks the broker to stop, without waiting for it.
  void begin_stop(std::int32_t id) {
    Member& member = member_of(id);
    member.ended.reset();
    world.schedule(world.now(), [&member] { member.stop->set(); });
  }
  bool has_stopped(std::int32_t id) {
    return member_of(id).ended.has_value() && !world.is_running(node(id));
  }
  /// Asks the broker to stop, and waits for it. Returns the result of run_broker.
  Result<> stop(std::int32_t id, Duration limit = 60s) {
    begin_stop(id);
    run_until([&] { return has_stopped(id); }, limit);
    return *member_of(id).ended;
  }
  /// Returns the id of the active controller, if there is one.
  std::optional<std::int32_t> active_controller() const {
    for (const Member& member : members_) {
      if (member.running != nullptr && member.running->controller_service()->active())
        return member.config.node_id;
    }
    return std::nullopt;
  }

  /// Runs `body` to completion in a new client process.
  void as_client(std::function<void(Env&)> body, Duration limit = 1h) {
    const sim::NodeId client =
        world.add_node("client-" + std::to_string(++clients_), {}, std::move(body));
    run_until([&] { return !world.is_running(client); }, limit);
  }

  void run_until(const std::function<bool()>& done, Duration limit) {
    const Time end = after(world.now(), limit);
    while (!done()) {
      REQUIRE(world.now() < end);
      world.run_for(1ms);
    }
  }

 private:
  struct Member {
    BrokerConfig config;
    std::vector<FurtherDisk> further;
    sim::NodeId node;
    bool formatted = false;
    std::unique_ptr<Event> stop;
    std::optional<Result<>> ended;
    Broker* running = nullptr;
  };

  static std::string host_of(std::int32_t id) { return "broker-" + std::to_string(id); }
  static Uuid directory_of(std::int32_t id) { return Uuid::of(1, static_cast<std::uint64_t>(id)); }
  Member& member_of(std::int32_t id) { return members_.at(static_cast<std::size_t>(id - 1)); }

  BrokerConfig config_of(std::int32_t id) const {
    BrokerConfig config;
    config.node_id = id;
    config.cluster_id = "cluster-under-test";
    config.cluster_key = test_key;
    config.listeners = to_string(address(id));
    if (id <= voters_) config.controller_listeners = to_string(controller_address(id));
    if (id > voters_) config.process_roles = "broker";
    for (std::int32_t voter = 1; voter <= voters_; ++voter) {
      if (voter > 1) config.controller_quorum_bootstrap_servers += ",";
      config.controller_quorum_bootstrap_servers +=
          std::to_string(voter) + "@" + to_string(controller_address(voter));
    }
    return config;
  }

  void format(std::int32_t id, Env& env) {
    std::vector<raft::Voter> voters;
    for (std::int32_t voter = 1; voter <= voters_; ++voter)
      voters.push_back(
          {replica_key(voter, directory_of(voter)), to_string(controller_address(voter))});
    StorageFormat format;
    format.node_id = id;
    format.cluster_id = member_of(id).config.cluster_id;
    format.directory_id = directory_of(id);
    if (id <= voters_) format.voters = raft::VoterSet(std::move(voters));
    const Result<> formatted = format_storage(env, format, 30s);
    REQUIRE(formatted.has_value());
    member_of(id).formatted = true;
  }

  void serve(std::int32_t id, Env& env) {
    Member& member = member_of(id);
    struct Forget {
      Member& member;
      ~Forget() { member.running = nullptr; }
    };
    const Forget forget{member};
    if (!member.formatted) format(id, env);
    member.stop = std::make_unique<Event>();
    BrokerWatch watch;
    watch.on_ready = [&member](Broker& broker, const BrokerServer&) { member.running = &broker; };
    watch.on_going = [&member] { member.running = nullptr; };
    member.ended = run_broker(env, member.config, *member.stop, watch, member.further);
  }

  const std::int32_t voters_;  // The first `voters_` brokers are the voters.
  std::vector<Member> members_;
  int clients_ = 0;

 public:
  sim::World world;  // Declared after the members that its fibers use.
};

}  // namespace faultline
