// SegmentMonitor reads the segment files of one broker from the simulated disk, without the
// broker's help and in no simulated time. It compares them with what each log counts as durable
// (checkers/invariants/durability.h) and has derived (checkers/invariants/derived_log.h).
//
// A log whose files a fault has damaged is left out, because its files are no longer the truth.
#pragma once

#include "broker/node/broker.h"
#include "checkers/invariants/derived_log.h"
#include "harness/systems/broker/broker_state.h"
#include "harness/systems/quorum/durability_monitor.h"

namespace faultline::harness {

/// It lives as long as the broker's process. No function suspends.
class SegmentMonitor {
 public:
  /// `second_root` is the folder of the broker's second data directory on the node's disk.
  SegmentMonitor(BrokerState& state, DurabilityMonitor& durability, sim::NodeId node,
                 Broker& broker, std::string second_root)
      : state_(state),
        durability_(durability),
        node_(node),
        broker_(broker),
        second_root_(std::move(second_root)) {}

  /// The trace points at which a log makes a claim or has changed its files.
  static std::vector<const TracePoint*> points();
  /// Requires: the broker is emitting this event, which is one of points().
  void take(const sim::TraceEvent& traced);
  /// Checks the logs that recovery has just opened.
  void check_recovered();
  /// Checks a clean shutdown, which claims that each log of the process is durable to its end.
  void check_closed();

 private:
  struct ReadFile {
    SegmentPtr::weak_type segment;
    std::uint64_t cuts = 0;
    std::uint64_t bytes = 0;
  };
  struct Replica {
    std::weak_ptr<Partition> partition;
    std::string root;  // The prefix of its paths on the node's disk.
    checkers::RebuiltLog model;
    std::vector<ReadFile> files{};
    std::int64_t claimed_end = 0;
    std::size_t compare_at = 0;  // The number of batches at which the next full comparison is due.
  };

  Replica* replica_of(std::string_view directory);
  void check_log(Replica& replica, const Partition& partition);
  bool read_files(Replica& replica, const Partition& partition);
  void check_durable(Replica& replica, const PartitionLog& log);
  void check_removals(const Replica& replica, const PartitionLog& log);
  void check_extent(const Partition& partition);
  void check_epoch_file(const Replica& replica, const Partition& partition);
  void compare(const Replica& replica, const Partition& partition);
  void report(std::optional<checkers::Finding> finding);

  BrokerState& state_;
  DurabilityMonitor& durability_;
  const sim::NodeId node_;
  Broker& broker_;
  const std::string second_root_;
  std::map<std::string, Replica, std::less<>> replicas_;  // By directory.
};

}  // namespace faultline::harness
