// LogErasureMonitor checks the two rules about the partition logs on brokers' disks.
//
// `erased-without-order`: each intact batch that a broker erases needs one of these causes.
//
// - The committed metadata have deleted the topic, or have moved the replica away.
// - The batch is below the log start, which retention or DeleteRecords has raised.
// - Another file of the log covers its offsets, after a compaction or a repair.
// - The leader, a failed write or a repair has ordered a cut before it.
// - An earlier segment ends in a torn write.
//
// `space-not-freed`: no folder keeps the records of a deleted topic.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/topic_partition.h"
#include "harness/systems/quorum/erasure_monitor.h"

namespace faultline {
class Broker;
}

namespace faultline::harness {

class LogErasureMonitor {
 public:
  /// Both arguments outlive this object.
  LogErasureMonitor(Run& run, ErasureMonitor& erasures);
  LogErasureMonitor(const LogErasureMonitor&) = delete;
  LogErasureMonitor& operator=(const LogErasureMonitor&) = delete;

  /// Call it for each process, before the process applies any metadata.
  void note_opened(sim::NodeId node, Broker& broker);

  /// The data directories of a running broker, as paths on its disk.
  struct Disks {
    sim::NodeId node;
    std::vector<std::string> roots;
  };
  /// Runs the world until these brokers have freed the space of all deleted topics, and reports a
  /// broker that has not done so by the deadline.
  void check_freed(const std::vector<Disks>& brokers, Time deadline);
  /// Returns a folder that still has records of a deleted topic.
  std::optional<std::string> unfreed_folder(const Disks& broker) const;
  void report_unfreed(const std::vector<Disks>& brokers);
  /// Forgets all deletions, because a restore has brought the topics back.
  void note_restore() { to_free_.clear(); }

  /// Reports committed offsets that the node's logs show as deleted although their topic was not.
  /// Requires: no client deletes offsets, and none is old enough to expire.
  void check_offsets(sim::NodeId node);

 private:
  struct Cut {
    std::int64_t from = INT64_MAX;
    bool drops_log = false;
  };

  void note(const sim::TraceEvent& traced);
  void check(sim::NodeId node, const sim::Erasure& erasure);
  bool may_remove_log(sim::NodeId node, std::string_view folder) const;
  std::optional<std::int64_t> first_unexplained(sim::NodeId node, std::string_view path,
                                                std::uint64_t kept_bytes,
                                                std::string_view successor) const;
  std::int64_t log_start_of(sim::NodeId node, std::string_view folder) const;
  std::optional<Uuid> topic_id_of(sim::NodeId node, std::string_view folder) const;

  // These members never change.
  Run& run_;
  ErasureMonitor& erasures_;

  // What the committed metadata have said on any node.
  std::map<Uuid, std::string> topic_names_;
  std::set<Uuid> deleted_;
  std::set<Uuid> to_free_;
  std::set<std::tuple<std::int32_t, Uuid, std::int32_t>> moved_away_;  // Broker, topic and index.
  std::map<sim::NodeId, std::int32_t> broker_ids_;

  // What the brokers have traced, by the name of the partition.
  std::map<std::string, std::int64_t, std::less<>> log_starts_;
  std::map<std::string, std::set<sim::NodeId>, std::less<>> leaders_;

  /// An order holds until the log is next opened, because recovery finishes an interrupted cut.
  std::map<std::pair<sim::NodeId, std::string>, Cut> cuts_;

  /// The files and folders that were renamed with a cause, and are removed later under that name.
  std::set<std::string, std::less<>> released_;
};

}  // namespace faultline::harness
