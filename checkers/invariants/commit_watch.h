// White-box invariants of running replication. A committed record must be on the required replicas
// at every later moment, not only after all faults have healed.
//
// The cause of a loss comes long before the loss is visible. For example, a member joins the ISR
// without a record, or is readmitted under an old number. A client misses something only if that
// member is elected and the others are gone. But the guarantee is broken at the first step, and the
// watch detects it there. It uses marks to check that every member of ISR and ELR that the
// controller could elect now has everything that was ever committed. Marks are numbers that a
// replica already has, so the check can run many times a second.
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

/// What a log knows of a producer.
struct ProducerMark {
  /// A batch that is remembered, so that a retry of it is recognised.
  struct Batch {
    std::int32_t last_sequence = -1;
    std::int64_t last_offset = -1;

    bool operator==(const Batch&) const = default;
  };

  std::int64_t producer = 0;
  std::int16_t epoch = 0;
  std::int64_t last_offset = 0;  // of its newest batch, markers included
  /// newest first; unused entries have offset -1
  std::array<Batch, batches_to_know_again> batches = {};
};

/// A running replica at one moment.
struct ReplicaMarks {
  std::int32_t node = 0;
  bool registered = false;  // the controller's view refers to this incarnation
  bool leads = false;       // believes that it is the leader in `leader_epoch`
  std::int32_t leader_epoch = 0;
  std::int64_t log_start = 0;
  std::int64_t high_watermark = 0;
  /// The durable end: records below it survive the faults that the topic claims to survive.
  std::int64_t safe_end = 0;
  std::int64_t log_end = 0;
  std::vector<EpochMark> epochs{};        // epochs and start offsets both increase
  std::vector<ProducerMark> producers{};  // by id; empty if they are not to be compared now
};

/// Checks each partition over a whole run. It applies to topics that sync before they acknowledge
/// and allow no unclean election.
class CommitWatch {
 public:
  /// What was acknowledged with acks=all up to `end` is committed, and so is what lies below any replica's watermark:
  ///   a leader's watermark is not beyond its own safe end;
  ///   every registered member of ISR and ELR, and the leader in the view's epoch, has all that was ever committed, safely;
  ///   each of them has let go of what lies below `deleted_below`, as DeleteRecords has answered;
  ///   any two of them have it in the same leader epochs;
  ///   a leader has entered its epoch;
  ///   a replica that has joined the ISR in an epoch has everything up to where that epoch starts in its leader's log: any of
  ///   that may have been committed before;
  ///   two of them that have exactly that know the same of every producer of which both retain something.
  ///
  /// Requires: `view` is not older than the view of the previous call.
  std::vector<Finding> observe(const PartitionView& view, std::span<const ReplicaMarks> replicas, std::int64_t acknowledged_end,
                               std::int64_t deleted_below = 0);

  /// Stops checking the partition. Call this after an unclean election, which voids the guarantees.
  void give_up(const Subject& partition) { given_up_.insert(partition); }

 private:
  struct Committed {
    std::int64_t end = 0;
    std::int32_t node = -1;  // the node that had this watermark; -1 if `end` was acknowledged
  };
  struct Members {
    std::int32_t leader_epoch = -1;
    std::set<std::int32_t> from_before;  // in the ISR since this epoch began, as far as it was seen
  };
  void note_members(const PartitionView& view);
  void check_joined(const PartitionView& view, std::span<const ReplicaMarks> replicas, std::vector<Finding>& findings) const;

  std::map<Subject, Committed> committed_;
  std::map<Subject, Members> members_;
  std::set<Subject> given_up_;
};

}  // namespace faultline::checkers
