// DamageGuard is consulted before a disk damages a file, and maintains the DamageLedger.
//
// With `disk.spare_last_copy` it lets through only damage that a correct cluster survives without
// an operator (docs/concepts/durability.md), as TigerBeetle's ClusterFaultAtlas does:
//
// - A partition's files may be damaged on only one replica per run. Another replica must have every
//   record that the damaged replica could commit. If the replica may commit records alone, either
//   its segments or its epoch file may be damaged, but not both. The same holds for its
//   checkpoint and the node's extents file.
// - The quorum's files may be damaged on observers, and on one of at least three voters. A node's
//   `promises` file is never damaged together with another quorum file.
// - The summaries of an open log may be damaged on every replica, and that excuses nothing.
// - A node's identity may be damaged in one of its two copies.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "harness/systems/broker/cluster/broker_host.h"
#include "harness/systems/broker/faults/damage_ledger.h"

namespace faultline::harness {

class DamageGuard {
 public:
  DamageGuard(const BrokerState& state, const Hosts& hosts) : state_(state), hosts_(hosts) {}

  /// Returns whether the file may be damaged now. If so, records the damage in the ledger.
  bool allows(const BrokerHost& host, std::string_view path, sim::FaultKind kind);
  /// Returns whether other brokers have copies of everything in the host's second data directory.
  /// If so, records its logs as damaged.
  bool allows_directory_loss(const BrokerHost& host);
  const DamageLedger& ledger() const { return ledger_; }

 private:
  bool has_other_copy(const BrokerHost& host, const TopicPartition& partition) const;
  bool keeps_redundant_file(const BrokerHost& host, const TopicPartition& partition,
                            std::string_view file);
  bool commits_on_two(const std::string& topic) const;
  bool needs_extents(const BrokerHost& host) const;
  bool has_promises(const BrokerHost& host) const;
  bool quorum_survives(const BrokerHost& host) const;
  bool keeps_other_copy(const BrokerHost& host, std::string_view pair, bool first);

  const BrokerState& state_;
  const Hosts& hosts_;
  DamageLedger ledger_;
  // For each node and each pair of redundant files, records whether the damaged file is the first
  // of the pair.
  std::map<std::pair<std::int32_t, std::string>, bool> damaged_copies_;
};

}  // namespace faultline::harness
