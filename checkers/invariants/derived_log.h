// RebuiltLog is a simple model of what a broker derives from the batches of one log: where its
// leader epochs begin, which transactions are open or aborted, and where each batch lies.
//
// The broker updates that state with each append, truncation, compaction and recovery. The model
// can only append, and is built anew from the files after any other change. Retention and
// compaction remove batches that the broker has seen, so below `complete_from` the broker may know
// more than the model. It may never know less.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "checkers/invariants/epoch_marks.h"
#include "checkers/invariants/producer_invariants.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

/// The header of a batch in a segment file.
struct StoredBatch : NumberedBatch {
  enum class Kind : std::uint8_t { plain, transactional, commit, abort };

  Kind kind = Kind::plain;
  std::int32_t leader_epoch = 0;
  std::int32_t coordinator_epoch = -1;  // Only a marker has one.
  bool is_compacted = false;
  bool is_empty = false;
  std::int64_t newest_ms = -1;
  std::uint64_t position = 0;  // In its file.
  std::uint64_t bytes = 0;
};

struct StoredTransaction {
  std::int64_t producer_id = -1;
  std::int64_t first_offset = 0;
  std::int64_t marker_offset = 0;
};

struct IndexEntry {
  std::int64_t offset = 0;
  std::uint64_t position = 0;
  std::int64_t newest_before_ms = -1;
};

/// The sparse indexes of the segment that holds the offsets from `begin` up to, but not including,
/// `end`.
struct SegmentIndex {
  std::int64_t begin = 0;
  std::int64_t end = 0;
  std::int64_t newest_ms = -1;
  std::vector<IndexEntry> entries{};
};

class RebuiltLog {
 public:
  RebuiltLog(std::int32_t node, Subject partition)
      : node_(node), partition_(std::move(partition)) {}

  /// Requires: the batch follows the last one.
  void append(const StoredBatch& batch);
  const std::vector<StoredBatch>& batches() const { return batches_; }
  /// Returns the batches that hold `offset` or a later one.
  std::span<const StoredBatch> from(std::int64_t offset) const;

  /// Checks `fenced-batch-appended` before append(). Requires: this replica has accepted the batch
  /// as the leader, and has not let its producer expire.
  std::optional<Finding> check_accepted(const StoredBatch& batch, std::int64_t log_start) const;

  // The other functions check `derived-state-differs`.

  /// `committed` is the highest watermark that any replica has had. A restarted replica may have a
  /// lower one, and still knows that the transactions below `committed` are stable.
  struct Stable {
    std::int64_t log_start = 0;
    std::int64_t last_stable_offset = 0;
    std::int64_t high_watermark = 0;
    std::int64_t committed = 0;
  };
  std::optional<Finding> check_stable(const Stable& held) const;
  std::optional<Finding> check_aborted(std::span<const StoredTransaction> held,
                                       std::int64_t log_start) const;
  std::optional<Finding> check_epochs(std::span<const EpochMark> held,
                                      std::int64_t log_start) const;
  std::optional<Finding> check_index(const SegmentIndex& held) const;
  /// `held` is the batch that a cache in memory has for this offset.
  std::optional<Finding> check_cached(const StoredBatch& held) const;

 private:
  struct Producer {
    std::size_t last = 0;  // The index of its newest batch.
    std::optional<std::size_t> last_numbered{};
    std::optional<std::size_t> last_marker{};
  };

  std::int64_t first_unstable(std::int64_t watermark) const;
  Finding differs(std::string_view variant, const Sentence& what) const;

  std::int32_t node_;
  Subject partition_;
  std::vector<StoredBatch> batches_;
  std::int64_t complete_from_ = INT64_MAX;
  std::map<std::int64_t, Producer> producers_;
  std::map<std::int64_t, std::int64_t> open_;  // The first offset, by producer.
  std::vector<StoredTransaction> ended_;       // In the order of their markers.
};

}  // namespace faultline::checkers
