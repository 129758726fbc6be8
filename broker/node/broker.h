// Broker: one process of a cluster, without its sockets. It consists of a member of the metadata
// quorum, the replicas and, with the controller role, a controller. broker/server connects it to
// the network.
//
//   quorum::Node       this process in the quorum, as voter or observer
//   MetadataLog        the cluster's metadata, as the quorum has committed them
//   ControllerService  decides, while this node leads the quorum (role controller)
//   Replicas           the partitions that the metadata give to this broker (role broker)
//   Lifecycle          registration, heartbeats, leaving in good order (role broker)
//   DiskReserve        reserves space for all of them on a full disk
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "broker/config/broker_config.h"
#include "broker/config/listeners.h"
#include "broker/controller/service/controller_channel.h"
#include "broker/controller/service/controller_service.h"
#include "broker/controller/service/metadata_log.h"
#include "broker/node/clock_file.h"
#include "broker/node/data_directory.h"
#include "broker/node/further_directories.h"
#include "broker/node/lifecycle.h"
#include "broker/node/listener_tls.h"
#include "broker/node/loggers.h"
#include "broker/node/meters.h"
#include "broker/node/peer_connections.h"
#include "broker/node/producer_ids.h"
#include "broker/node/tls_check.h"
#include "broker/node/unclean_elections.h"
#include "broker/replica/replicas.h"
#include "quorum/node/node.h"
#include "reserve/disk_reserve.h"
#include "reserve/reserving_disk.h"
#include "runtime/env.h"

namespace faultline {

namespace coordinator {
struct CoordinatorHost;
class GroupCoordinator;
class TransactionCoordinator;
}  // namespace coordinator
namespace share {
class Manager;
}

class Broker {
 public:
  ~Broker() noexcept(false);

  /// Locks the data directory, recovers its logs and joins the quorum. A new directory is formatted
  /// first. The node then becomes the only voter of its own cluster, or joins the configured
  /// cluster.
  /// If the disk is full and the reserve is used up, it waits for space until `stop` is set.
  /// The disk of `env` is the first of the data directories, and `further` has the others
  /// (data_directories()).
  /// Errors: locked (another broker runs on it), corrupt, incomplete, io_error, no_space,
  /// read_only, permission_denied, invalid_argument (the configuration, or a directory of another
  /// program), cancelled.
  static Result<std::unique_ptr<Broker>> open(Env& env, const BrokerConfig& config,
                                              const Event& stop,
                                              const std::vector<FurtherDisk>& further);

  /// Works until it is cancelled or fails: registers, sends heartbeats, follows the metadata, ticks
  /// the controller.
  /// Errors: disk or protocol errors of the quorum; cancelled.
  Result<> run();
  /// Suspends until clients can be served: this broker is registered and unfenced, and has applied
  /// the metadata up to that point. A process without the broker role is ready at once. Errors:
  /// timed_out, cancelled; invalid_argument (the cluster refuses this broker).
  Result<> wait_ready(Time deadline);
  /// Suspends until image() contains everything that was committed when this process started.
  /// Requires: the broker role.
  /// Errors: timed_out, cancelled.
  Result<> wait_caught_up(Time deadline);
  /// Suspends until this broker has applied the first `applied` metadata records. Requires: the
  /// broker role.
  /// Errors: timed_out, cancelled.
  Result<> wait_metadata(std::int64_t applied, Time deadline);
  /// Hands this broker's leaderships to other brokers where possible, and waits at most `timeout`.
  /// Afterwards the broker leads no partition. A voter stays a little longer if other brokers are
  /// shutting down, because they need a majority to do so. The quorum's leadership is handed over
  /// last. Suspends.
  void leave(Duration timeout);
  /// Ends all roles, so that waiting requests get a response. Call it when the broker's run() has
  /// ended by itself. Suspends.
  void resign();
  /// Syncs and closes every log, so that the next start need not scan them. Errors: io_error; the
  /// next start recovers then.
  Result<> close();

  const BrokerConfig& config() const { return config_; }
  const std::string& cluster_id() const { return directory_->cluster_id(); }
  std::int32_t node_id() const { return config_.node_id; }
  /// Returns a random number that differs for each start of a node.
  std::int64_t process_id() const {
    return static_cast<std::int64_t>(quorum_->config().raft.incarnation.low);
  }
  /// Returns the settings with the overrides from the metadata applied. The reference stays valid,
  /// and shows later changes.
  const BrokerConfig& config_in_force() const { return in_force_; }
  /// Returns the listeners for clients and other brokers. A node without the broker role has none.
  const std::vector<ListenerConfig>& listeners() const { return listeners_; }
  /// Call it when a listener is bound. If the system chose the port, that port must be advertised
  /// to clients.
  void bound_to(std::size_t listener, const Endpoint& local) {
    if (listeners_[listener].advertised.port == 0)
      listeners_[listener].advertised.port = local.port;
    listeners_[listener].bound.port = local.port;
  }
  ListenerTls& tls() { return tls_; }
  TlsCheck& tls_check() { return tls_check_; }
  /// Returns nullptr if authorizer.class.name is not set.
  const acl::Authorizer* authorizer() const { return authorizer_ ? &*authorizer_ : nullptr; }
  Loggers& loggers() { return loggers_; }
  UncleanElections& unclean_elections() { return unclean_elections_; }
  /// Returns nullptr if metrics.listener is not set; nothing is counted then.
  Meters* meters() { return meters_.get(); }

  /// Returns the committed metadata that this broker knows. The broker has acted on the metadata,
  /// or is about to.
  const metadata::ClusterImage& image() const { return metadata_.image(); }
  control::MetadataLog& metadata() { return metadata_; }
  const control::MetadataLog& metadata() const { return metadata_; }
  quorum::Node& quorum() { return *quorum_; }
  const quorum::Node& quorum() const { return *quorum_; }
  /// Returns the channel to the active controller, wherever it is.
  control::ControllerChannel& controller() { return *channel_; }
  /// Returns this process's controller, active or not, or nullptr if the process lacks the
  /// controller role.
  control::ControllerService* controller_service() { return service_.get(); }
  const control::ControllerService* controller_service() const { return service_.get(); }
  Replicas& replicas() { return *replicas_; }
  const Replicas& replicas() const { return *replicas_; }
  PeerConnections& peers() const { return *peers_; }
  /// Returns an id that no producer has. Suspends now and then. Errors:
  /// COORDINATOR_LOAD_IN_PROGRESS (the controller has not responded).
  Outcome<std::int64_t> new_producer_id();
  coordinator::GroupCoordinator& groups() { return *groups_; }
  coordinator::TransactionCoordinator& transactions() { return *transactions_; }
  const coordinator::TransactionCoordinator& transactions() const { return *transactions_; }
  share::Manager& shares() { return *shares_; }
  Lifecycle& lifecycle() { return *lifecycle_; }
  const Lifecycle& lifecycle() const { return *lifecycle_; }
  const Uuid& directory_id() const { return directory_->directory_id(); }
  /// The data directories: their paths, their space, and which of them are offline.
  LogDirectories& log_directories() { return directory_->partitions().directories(); }
  const LogDirectories& log_directories() const { return directory_->partitions().directories(); }
  StrayLogs& strays() { return directory_->partitions().strays(); }

 private:
  Broker(Env& env, const BrokerConfig& config);

  Result<> open_directory();
  Result<> open_stores(const Event& stop, bool has_further_disks);
  std::optional<WallTime> newest_record_time() const;
  bool is_earlier_producer(std::int64_t id);
  Result<> wait_for_full_disk(Time deadline);
  Result<> check_cluster_key() const;
  Result<> join_quorum();
  Result<> open_replicas();
  void open_transactions();
  void open_shares();
  controller::ControllerConfig controller_config() const;
  coordinator::CoordinatorHost coordinator_host();
  BrokerIdentity identity();
  BrokerReports reports();
  void follow_metadata();
  bool others_leave() const;
  void wait_for_others();
  void hand_over_quorum();
  Result<> resign_when_left_out();
  std::vector<std::shared_ptr<Partition>> maintained_partitions() const;
  Result<> maintain();
  Time disk_deadline() const;

  // These members never change.
  DiskReserve reserve_;
  ReservingDisk disk_;
  Env env_;  // This environment uses `disk_`.
  const BrokerConfig config_;
  // These members never change after open().
  std::optional<acl::Authorizer> authorizer_;
  ClockFile clock_file_{env_, std::chrono::milliseconds(config_.disk_timeout_ms)};
  FurtherDirectories further_;
  std::unique_ptr<DataDirectory> directory_;
  /// The epoch that a clean shutdown recorded.
  metadata::BrokerEpoch previous_epoch_ = metadata::no_broker_epoch;
  // These members change, and exist only in memory.
  BrokerConfig in_force_;
  std::vector<ListenerConfig> listeners_;
  Loggers loggers_;
  UncleanElections unclean_elections_;
  std::unique_ptr<Meters> meters_;
  control::MetadataLog metadata_;
  ListenerTls tls_{env_, config_, metadata_.image()};
  TlsCheck tls_check_{env_, *this};
  std::unique_ptr<quorum::Node> quorum_;
  std::unique_ptr<control::ControllerService> service_;
  std::unique_ptr<control::ControllerChannel> channel_;
  std::unique_ptr<PeerConnections> peers_;
  /// This member is declared before the members that call it.
  std::unique_ptr<Lifecycle> lifecycle_;
  std::unique_ptr<Replicas> replicas_;
  /// This mutex ensures that only one fiber waits for the replicas. A broker may be stopped at the
  /// same time as it is excluded from the cluster.
  Mutex resigning_;
  std::unique_ptr<ProducerIds> producer_ids_;
  /// The producer ids that the logs had when this process gave out its first one, sorted.
  std::optional<std::vector<std::int64_t>> earlier_producers_;
  std::unique_ptr<coordinator::GroupCoordinator> groups_;
  std::unique_ptr<coordinator::TransactionCoordinator> transactions_;
  std::unique_ptr<share::Manager> shares_;
  TaskGroup tasks_;
};

}  // namespace faultline
