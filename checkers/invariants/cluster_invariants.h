// White-box invariants of replicated partitions. They compare the controller's state with the
// replicas' state.
//
// A probe with access to the cluster takes snapshots of the controller's view of a partition, and
// of each replica's offsets, records and durable records. The free functions check a single moment
// or compare two moments. `ClusterWatch` checks invariants across a whole run.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/invariants/log_invariants.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

/// The controller's view of a partition.
struct PartitionView {
  Subject partition;
  std::int32_t leader = -1;  // The leader's node id, or -1 if there is no leader.
  std::int32_t leader_epoch = 0;
  std::int32_t partition_epoch = 0;
  std::vector<std::int32_t> replicas;
  std::vector<std::int32_t> isr;  // The in-sync replicas.
  std::vector<std::int32_t> elr;  // The eligible leader replicas (KIP-966).
  /// If the ISR and the ELR are empty, these are the last replicas that had all records.
  std::vector<std::int32_t> last_known{};
  std::vector<std::int32_t> fenced{};  // The replicas that the controller does not hear from.
  bool recovering = false;  // Whether the leader was elected uncleanly and is still recovering.
};

/// The state of one replica of a partition. Records are sorted by offset and begin at `log_start`.
struct ReplicaSnapshot {
  std::int32_t node = 0;
  bool leads = false;  // Whether the replica believes that it is the leader in `leader_epoch`.
  std::int32_t leader_epoch = 0;
  std::int64_t log_start = 0;
  std::int64_t high_watermark = 0;
  std::vector<RecordAt> records;  // The records that the replica would serve.
  std::vector<RecordAt> durable;  // The records that would survive a power loss.
};

/// Checks the controller's view. The ISR and the ELR must be disjoint subsets of the replicas. The
/// ISR must contain the leader and no fenced broker.
std::vector<Finding> check_view(const PartitionView& view);

/// Checks two successive views of one partition. The leader epoch must never decrease, and must
/// change with each new leader.
///
/// Requires: the same partition; `before` was taken first.
std::vector<Finding> check_view_progress(const PartitionView& before, const PartitionView& after);

struct ReplicationRules {
  /// Whether committed records must be durable on every member of the ISR and the ELR.
  bool synced = true;
  /// Whether an unclean election has happened. If so, replicas may differ.
  bool unclean_election = false;
};

/// Checks the invariants of one moment. Every member of ISR and ELR has the same records below the
/// highest watermark, and in synced topics has them in its durable image. Any two replicas are
/// identical below the smaller of their watermarks, in the range that both retain.
///
/// Members without a snapshot are not checked.
std::vector<Finding> check_replication(const PartitionView& view,
                                       std::span<const ReplicaSnapshot> replicas,
                                       const ReplicationRules& rules);

/// Checks that every acknowledged (acks=all) record is committed. It must be below
/// `high_watermark`, the highest watermark so far, and be on the most advanced replica or below the
/// log start. The replica that had that watermark need not be in `replicas`.
std::vector<Finding> check_acknowledged_committed(const PartitionView& view,
                                                  std::int64_t high_watermark,
                                                  std::span<const ReplicaSnapshot> replicas,
                                                  std::span<const RecordAt> acknowledged);

/// Checks that an unfenced broker has applied the metadata up to and including its own registration
/// record. The broker epoch is the number of that record.
std::vector<Finding> check_unfenced(std::int32_t node, std::int64_t broker_epoch,
                                    std::int64_t applied);

/// A replica's actual role and settings, together with the values required by its broker's applied
/// metadata (the `decided` fields).
struct CarriedOut {
  struct Role {
    std::int32_t leader = -1;
    std::int32_t leader_epoch = -1;

    bool operator==(const Role&) const = default;
  };
  struct Setting {
    std::string key;
    std::string decided;
    std::string in_force;
  };

  std::int32_t node = -1;
  Subject partition;
  std::int64_t applied = 0;     // The position up to which the metadata has been applied.
  std::optional<Role> decided;  // This field is unset if the partition no longer exists.
  /// This field is unset while the replica waits for a disk and retries periodically.
  std::optional<Role> held;
  std::vector<Setting> settings;
};

/// Checks that the replica's role and settings match the metadata that its broker reports as
/// applied.
std::vector<Finding> check_carried_out(const CarriedOut& replica);

/// Checks over a whole run that a partition has one leader per leader epoch, and that each broker
/// incarnation has one unique epoch.
class ClusterWatch {
 public:
  std::vector<Finding> observe_leader(const Subject& partition, const ReplicaSnapshot& replica);
  std::vector<Finding> observe_broker(std::int32_t node, std::uint64_t incarnation,
                                      std::int64_t broker_epoch);

 private:
  /// The leader of each partition in each leader epoch.
  std::map<std::pair<Subject, std::int32_t>, std::int32_t> leaders_;
  /// The node and the incarnation that hold each broker epoch.
  std::map<std::int64_t, std::pair<std::int32_t, std::uint64_t>> holders_;
};

}  // namespace faultline::checkers
