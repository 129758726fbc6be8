// Follows the newest metadata that any process has applied, and checks the state of each partition
// in them and its successive states (checkers/invariants/cluster_invariants.h). Other monitors
// compare the servers with these tables.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "broker/metadata/image.h"
#include "checkers/invariants/cluster_invariants.h"
#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

/// Converts a partition's record to the form that the checkers use.
checkers::PartitionView view_of(const metadata::ClusterImage& image, const std::string& topic,
                                const metadata::PartitionRecord& record);

/// Names a partition together with its topic id, because a recreated topic keeps its name.
checkers::Subject subject_with_id(const TopicPartition& partition, const Uuid& topic_id);

class ViewMonitor final : public Monitor {
 public:
  struct Decided {
    metadata::PartitionRecord record{};
    checkers::PartitionView view{};
    std::int64_t as_of = -1;  // The value of applied() when `view` was made.
    Recheck recheck = Recheck::always;
  };

  using Monitor::Monitor;

  void look(RunningServers servers) override { follow(servers); }
  void spot_check(RunningServers servers) override { follow(servers); }

  /// Returns the position of the newest metadata. The tables change only together with it.
  std::int64_t applied() const { return applied_; }
  const std::map<TopicIdPartition, Decided>& partitions() const { return partitions_; }
  /// Returns how many partitions have left partitions().
  std::uint64_t removals() const { return removals_; }
  const checkers::PartitionView* find(const TopicIdPartition& id) const;
  /// Returns whether the newest registration of the broker's id is that of this process.
  bool is_registered(const Broker& broker) const;
  bool is_fenced(std::int32_t node) const { return fenced_.contains(node); }
  /// Returns the partitions that were seen with a leader from an unclean election.
  const std::set<checkers::Subject>& elected_uncleanly() const { return elected_uncleanly_; }

 private:
  void follow(RunningServers servers);
  bool follow_brokers(const metadata::ClusterImage& image);
  void check(const metadata::ClusterImage& image, const metadata::TopicImage& topic,
             const metadata::PartitionRecord& record, Decided& decided);
  void tell_leader(const checkers::PartitionView& view) const;
  void tell_standings(const metadata::ClusterImage& image);

  std::int64_t applied_ = -1;
  std::map<TopicIdPartition, Decided> partitions_;
  std::uint64_t removals_ = 0;
  std::map<std::int32_t, std::int64_t> broker_epochs_;
  std::set<std::int32_t> fenced_;
  std::set<checkers::Subject> elected_uncleanly_;
  std::map<std::int32_t, std::string_view> standings_;  // What the event log was last told.
};

}  // namespace faultline::harness
