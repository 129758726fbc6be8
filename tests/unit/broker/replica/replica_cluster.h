// A test cluster of brokers without sockets. Each broker's replicas run on a simulated node, and a
// real controller commits its decisions at once. The test can block the calls between them. Each
// broker has its own metadata image, so it knows only the decisions that have reached it.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/controller/controller.h"
#include "broker/protocol/batch_builder.h"
#include "broker/replica/replicas.h"
#include "catch2.h"
#include "sim/world.h"

namespace faultline::testing {

using controller::ConfigEdit;
using controller::Controller;
using controller::ControllerConfig;
using metadata::ClusterImage;

/// Returns a batch with one record.
Slice batch_of(const std::string& value, const protocol::BatchOptions& options = {});
std::vector<std::string> values_of(const protocol::Records& records);

/// The outcome of a produce request.
struct Produced {
  std::optional<ErrorCode> code;  // The code is empty until the response arrives.
  std::int64_t base_offset = -1;

  bool pending() const { return !code; }
  bool ok() const { return code == ErrorCode::none; }
};

class ReplicaCluster {
 public:
  struct Options {
    std::uint64_t seed = 1;
    int brokers = 3;
    bool random_schedule = false;  // Whether long work yields, and fibers run in any order.
    ReplicasConfig replicas = default_replicas();
    ControllerConfig controller = default_controller();
    std::map<BrokerId, std::string> racks;
  };
  static ReplicasConfig default_replicas();
  static ControllerConfig default_controller();

  explicit ReplicaCluster(Options options);
  ReplicaCluster() : ReplicaCluster(Options{}) {}
  ~ReplicaCluster();

  sim::World& world() { return world_; }
  void run_for(Duration time) { world_.run_for(time); }
  /// Runs for up to a minute, until `condition` holds. Returns: whether it holds.
  bool run_until(const std::function<bool()>& condition);

  // --- the metadata ---
  Controller& controller() { return controller_; }
  const ClusterImage& image() const { return controller_.image(); }
  const metadata::PartitionRecord& at(const TopicIdPartition& name) const {
    return *image().partition(name.topic_id, name.partition);
  }
  /// Passes the controller's decisions on to the brokers.
  void commit();
  /// Creates a topic with one partition on these brokers, and waits until all have applied the
  /// change. The first broker leads.
  TopicIdPartition topic(const std::string& name, std::vector<BrokerId> replicas,
                         std::vector<ConfigEdit> config = {});
  /// From now on the metadata count as another history, as after a restore from a backup.
  void lose_history() { ++history_; }
  void set_config(const std::string& topic, const std::string& key, const std::string& value);

  // --- brokers ---
  bool up(BrokerId id) const { return members_.at(id).replicas != nullptr; }
  Replicas& replicas(BrokerId id) { return *members_.at(id).replicas; }
  std::shared_ptr<Partition> partition(BrokerId id, const TopicIdPartition& name);
  bool has(BrokerId id, const TopicIdPartition& name);
  /// Cuts the broker's power, and restarts the broker after `delay`.
  void power_loss(BrokerId id, Duration delay);
  void stop_in_order(BrokerId id);
  void start(BrokerId id) { world_.restart(members_.at(id).node, 0ms); }
  void wipe(BrokerId id);
  /// Stops the broker from receiving metadata and from reaching the controller.
  void cut_from_controller(BrokerId id, bool cut = true) { members_.at(id).cut_off = cut; }
  /// Stops the broker from receiving metadata. It can still reach the controller.
  void deafen(BrokerId id, bool deaf = true) { members_.at(id).deaf = deaf; }
  void cut_link(BrokerId a, BrokerId b, bool cut = true);
  sim::NodeId node(BrokerId id) const { return members_.at(id).node; }
  /// These fields count the delivered AlterPartition requests, the repair reads and the fetches.
  std::size_t alter_requests = 0;
  std::size_t repair_reads = 0;
  std::map<BrokerId, std::size_t> fetches_from;
  std::map<BrokerId, std::size_t> fetched_bytes_by;
  /// The number of upcoming AlterPartition responses to drop after the controller has decided.
  int lose_responses = 0;

  // --- clients ---
  /// Runs `work` in a new fiber on the broker's node.
  void on(BrokerId id, std::function<void()> work);
  std::shared_ptr<Produced> produce(BrokerId id, const TopicIdPartition& name,
                                    const std::string& value, std::int16_t acks = -1,
                                    Duration timeout = 20s,
                                    const protocol::BatchOptions& options = {});
  /// Produces, and waits for the response.
  ErrorCode produce_now(BrokerId id, const TopicIdPartition& name, const std::string& value,
                        std::int16_t acks = -1);
  /// Returns all values that a consumer can read from the broker.
  std::vector<std::string> consume(BrokerId id, const TopicIdPartition& name,
                                   ReadFrom from = ReadFrom::leader);
  /// Returns all values in the log, up to its end.
  std::vector<std::string> log_of(BrokerId id, const TopicIdPartition& name);
  /// Returns whether all in-sync replicas have the same records, and the leader's high watermark is
  /// at its log end.
  bool settled(const TopicIdPartition& name);

 private:
  struct Call;
  struct Member {
    sim::NodeId node;
    Replicas* replicas = nullptr;  // Null unless the process is running.
    std::uint64_t incarnation = 0;
    std::uint64_t directory = 0;
    metadata::BrokerEpoch epoch = metadata::no_broker_epoch;
    metadata::BrokerEpoch previous_epoch = metadata::no_broker_epoch;  // Set by a clean stop.
    bool fenced = true;
    bool cut_off = false;
    bool deaf = false;
    bool stopping = false;
    std::size_t learned = 0;  // The number of `records_` applied to `image`.
    ClusterImage image;
    std::deque<std::function<void()>> inbox;
    Event* news = nullptr;
  };

  void run_broker(BrokerId id, Env& env);
  void register_and_heartbeat(BrokerId id, Env& env, Replicas& replicas);
  void spread();
  void learn(Member& member);
  void tick();
  Peers peers_of(BrokerId id, Env& env);
  Result<protocol::FetchResponse> fetch(BrokerId from, BrokerId to, Env& env,
                                        const protocol::FetchRequest& request, Time deadline);
  Result<protocol::AlterPartitionResponse> alter(BrokerId id,
                                                 const protocol::AlterPartitionRequest& request);
  protocol::FetchResponse serve_fetch(BrokerId id, Env& env, const protocol::FetchRequest& request);
  bool linked(BrokerId a, BrokerId b) const {
    return !cut_links_.contains({std::min(a, b), std::max(a, b)});
  }

  const Options options_;
  Controller controller_;
  std::vector<metadata::Record> records_;  // The committed records.
  std::map<BrokerId, Member> members_;
  std::set<std::pair<BrokerId, BrokerId>> cut_links_;
  std::uint64_t history_ = 1;
  bool ending_ = false;
  sim::World world_;
};

}  // namespace faultline::testing
