// White-box invariants of running replication. A committed record must be on the required replicas
// at every later moment, not only after all faults have healed.
//
// Data loss becomes visible long after its cause. For example, a replica may join the ISR although
// it lacks a record. A client notices only if that replica is elected and the others are gone.
// `CommitWatch` detects the violation at the first step: it checks that every electable member of
// the ISR and the ELR has all records that were ever committed. The check reads only "marks", which
// are offsets and epochs that a replica already tracks, so it can run many times a second.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "checkers/invariants/cluster_invariants.h"
#include "checkers/invariants/epoch_marks.h"
#include "checkers/invariants/producer_invariants.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

/// A log's state for one producer.
struct ProducerMark {
  /// A batch that is remembered, so that a retry of it is recognised.
  struct Batch {
    std::int32_t last_sequence = -1;
    std::int64_t last_offset = -1;

    bool operator==(const Batch&) const = default;
  };

  std::int64_t producer = 0;
  std::int16_t epoch = 0;
  std::int64_t last_offset = 0;  // The last offset of the producer's newest batch or marker.
  /// The remembered batches, newest first. Unused entries have offset -1.
  std::array<Batch, batches_to_know_again> batches = {};
};

/// A running replica at one moment.
struct ReplicaMarks {
  std::int32_t node = 0;
  bool registered = false;  // Whether the controller's view refers to this incarnation.
  bool leads = false;       // Whether the replica believes that it is the leader in `leader_epoch`.
  std::int32_t leader_epoch = 0;
  std::int64_t log_start = 0;
  std::int64_t high_watermark = 0;
  /// The durable end. Records below it survive every fault covered by the topic's guarantees.
  std::int64_t safe_end = 0;
  std::int64_t log_end = 0;
  std::vector<EpochMark> epochs{};  // Both the epochs and their start offsets increase.
  /// The producers, sorted by id. An empty list skips the comparison.
  std::vector<ProducerMark> producers{};
};

/// Checks each partition over a whole run. It applies while no fault can take an acknowledged
/// record, and until the partition's first unclean election.
class CommitWatch {
 public:
  /// A record is committed if it was acknowledged with acks=all (up to `acknowledged_end`), or is
  /// below any replica's high watermark. The required replicas are the registered members of the
  /// ISR and the ELR, and the leader of the view's epoch. This function checks these rules:
  /// - A leader's high watermark is not above its own safe end.
  /// - Every required replica safely stores all records that were ever committed.
  /// - Every required replica has deleted the records below `deleted_below`, as the DeleteRecords
  ///   response promised.
  /// - All required replicas have the committed records in the same leader epochs.
  /// - A leader has recorded its own epoch.
  /// - A replica that joined the ISR in an epoch has all records up to the start of that epoch in
  ///   the leader's log, because any of them may have been committed earlier.
  /// - If two required replicas hold exactly the committed records, their producer states agree.
  ///   Only producers with batches in both logs are compared.
  ///
  /// Requires: `view` is not older than the view of the previous call.
  std::vector<Finding> observe(const PartitionView& view, std::span<const ReplicaMarks> replicas,
                               std::int64_t acknowledged_end, std::int64_t deleted_below = 0);

 private:
  struct Committed {
    std::int64_t end = 0;
    // The node that had this high watermark, or -1 if `end` comes from an acknowledgement.
    std::int32_t node = -1;
  };
  struct Members {
    std::int32_t leader_epoch = -1;
    // The replicas that were in the ISR at every observation since this epoch began.
    std::set<std::int32_t> from_before;
  };
  struct Known {
    Committed committed{};
    Members members{};
  };
  static void note_members(const PartitionView& view, Members& members);
  static void check_joined(const PartitionView& view, const Members& members,
                           std::span<const ReplicaMarks> replicas, std::vector<Finding>& findings);

  std::map<Subject, Known> known_;
};

}  // namespace faultline::checkers
