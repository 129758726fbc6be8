// A simulated cluster without partition logs. Its controllers are the quorum's voters. Its brokers
// follow the quorum, register, send heartbeats, and send requests to the active controller.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/controller/service/controller_channel.h"
#include "broker/controller/service/controller_service.h"
#include "broker/controller/service/metadata_log.h"
#include "broker/protocol/messages.h"
#include "catch2.h"
#include "sim/world.h"

namespace faultline::control::testing {

using metadata::BrokerId;

/// Checks the facts that all processes must agree on. Unlike any process, it sees the whole
/// cluster.
class Oracle {
 public:
  /// Records that a process now has this image.
  void applied(const metadata::ClusterImage& image);
  /// Records that a block of producer ids was allocated.
  void allocated(std::int64_t first, std::int32_t count);
  /// Records that a process was told that its request created the topic.
  void created(const std::string& name, const Uuid& id);
  void registered(BrokerId broker, std::int64_t epoch);

  const std::map<std::string, Uuid>& topics() const { return topics_; }
  std::size_t blocks() const { return blocks_.size(); }
  std::int64_t newest() const { return images_.empty() ? 0 : images_.rbegin()->first; }

 private:
  std::map<std::int64_t, Slice> images_;  // The key is the number of applied records.
  /// Maps each block's first id to the id after its last id.
  std::map<std::int64_t, std::int64_t> blocks_;
  std::map<std::string, Uuid> topics_;
  std::map<BrokerId, std::int64_t> broker_epochs_;
};

struct ClusterOptions {
  int controllers = 3;
  int brokers = 0;
  controller::ControllerConfig controller{};
  std::uint64_t snapshot_after_bytes = std::uint64_t{4} << 20;
};

/// Returns the test configuration. Sessions last three seconds, and "no.such.key" is an invalid
/// setting.
controller::ControllerConfig controller_config();

class Cluster {
 public:
  struct Process {
    sim::NodeId sim;
    raft::ReplicaKey key;
    bool founder = false;  // Whether the process is an initial voter.
    bool controls = false;
    bool serves = false;     // Whether the process is a broker.
    bool silent = false;     // If true, the broker sends no heartbeats.
    bool shut_down = false;  // Whether the broker asks to shut down.
    // The damaged logs to report in the next registration.
    std::vector<protocol::BrokerRegistrationRequest::DamagedLog> damaged{};
    std::vector<Uuid> offline{};  // The offline directories.
    Duration work{};              // The interval between background requests, or zero for none.
    // These members are set while the process runs.
    Env* env = nullptr;
    quorum::Node* node = nullptr;
    MetadataLog* log = nullptr;
    ControllerService* service = nullptr;
    ControllerChannel* channel = nullptr;
    std::int64_t broker_epoch = -1;
    protocol::BrokerHeartbeatResponse heartbeat{};  // The latest heartbeat response.
    std::vector<Error> ends{};                      // The cause of each exit of the process.

    BrokerId id() const { return key.node.value(); }
  };

  /// With an even seed, fibers run in any order, and decisions yield.
  explicit Cluster(ClusterOptions options, std::uint64_t seed = 1);

  sim::World& world() { return world_; }
  Oracle& oracle() { return oracle_; }
  /// Controller ids start at 1, and broker ids start at 11.
  Process& process(BrokerId id);
  std::deque<Process>& processes() { return processes_; }
  /// Adds a process that follows the quorum and can become a controller.
  Process& add_controller(BrokerId id);
  /// Returns the active controller, or nullptr.
  Process* active();
  /// Returns the active controller's committed image. Requires: a controller is active.
  const metadata::ClusterImage& image() { return active()->log->image(); }

  bool run_until(const std::function<bool()>& reached, Duration timeout);
  /// Runs until there is an active controller that has all brokers unfenced.
  void settle();
  /// Runs `body` to completion as a fiber of the process.
  void on(Process& process, const std::function<void(Process&)>& body);
  /// Sends a request from the given process to the active controller. Fails the test if there is no
  /// response.
  template <class Request>
  client::ResponseTo<Request> ask(Process& asker, const Request& request) {
    Result<client::ResponseTo<Request>> response = Error(Errc::internal);
    on(asker, [&](Process& self) {
      response = self.channel->call(request, after(self.env->clock.now(), 20s));
    });
    if (!response) FAIL(to_string(response.error()));
    return *std::move(response);
  }
  /// Creates a topic with one partition on exactly these brokers, and returns its id.
  Uuid topic(Process& asker, const std::string& name, const std::vector<BrokerId>& replicas);
  const metadata::PartitionRecord& partition(const std::string& topic, std::size_t index = 0) {
    return image().topic(topic)->partitions.at(index);
  }

 private:
  Process& add(BrokerId id, bool founder, bool controls, bool serves);
  void live(Process& process, Env& env);
  Result<std::unique_ptr<quorum::Node>> open(Process& process, Env& env, MetadataLog& log);
  quorum::NodeConfig config(const Process& process) const;
  void listen(Process& process, Env& env, TaskGroup& serving);
  void be_broker(Process& process);
  bool register_broker(Process& process, const Uuid& incarnation);
  void work(Process& process);

  const ClusterOptions options_;
  Oracle oracle_;
  std::deque<Process> processes_;
  sim::World world_;  // Declared last, because its nodes use the members above.
};

}  // namespace faultline::control::testing
