#include "checkers/invariants/log_invariants.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/check.h"

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

namespace {

// Collects the findings about one replica.
class Replica {
 public:
  explicit Replica(const PartitionSnapshot& snapshot) : snapshot_(snapshot) {}

  template <class... Arguments>
  void broken(FindingId id, SentencePattern<sizeof...(Arguments)> pattern,
              const Arguments&... arguments) {
    findings_.push_back({.anomaly = std::string(id.anomaly),
                         .subject = snapshot_.partition,
                         .sentence = say("{} on {}: {}", snapshot_.partition.name,
                                         part::Node{snapshot_.node}, say(pattern, arguments...)),
                         .variant = std::string(id.variant)});
  }

  std::vector<Finding> take() && { return std::move(findings_); }

 private:
  const PartitionSnapshot& snapshot_;
  std::vector<Finding> findings_;
};

void check_bounds(const PartitionSnapshot& at, Replica& replica) {
  const auto ordered = [&](std::string_view variant, const char* low_name, std::int64_t low,
                           const char* high_name, std::int64_t high) {
    if (low <= high) return;
    replica.broken({anomaly::bounds_out_of_order, variant}, "{} {} is above {} {}", low_name,
                   part::Offset{low}, high_name, part::Offset{high});
  };
  ordered("log-start", "log start", at.log_start, "high watermark", at.high_watermark);
  ordered("high-watermark", "high watermark", at.high_watermark, "log end", at.log_end);
  ordered("durable-end", "durable end", at.durable_end, "log end", at.log_end);
}

void check_batches(const PartitionSnapshot& at, const std::vector<BatchSnapshot>& batches,
                   Replica& replica) {
  using part::Offset;
  const BatchSnapshot* previous = nullptr;
  for (const BatchSnapshot& batch : batches) {
    if (batch.last_offset < batch.base_offset) {
      replica.broken({anomaly::offsets_not_contiguous, "batch-reversed"},
                     "the batch at {} ends at {}", Offset{batch.base_offset},
                     Offset{batch.last_offset});
    }
    if (previous != nullptr) {
      const std::int64_t expected = previous->last_offset + 1;
      if (at.compacted ? batch.base_offset < expected : batch.base_offset != expected) {
        replica.broken({anomaly::offsets_not_contiguous, "between-batches"},
                       "the batch after offset {} starts at {}", Offset{previous->last_offset},
                       Offset{batch.base_offset});
      }
      if (batch.leader_epoch < previous->leader_epoch) {
        replica.broken(anomaly::epoch_went_back,
                       "the batch at {} has leader epoch {}, the one before it {}",
                       Offset{batch.base_offset}, batch.leader_epoch, previous->leader_epoch);
      }
    }
    previous = &batch;
  }

  if (at.compacted) return;
  if (batches.empty()) {
    if (at.log_start < at.log_end) {
      replica.broken({anomaly::offsets_not_contiguous, "no-batch"},
                     "there is no batch from the log start {} to the log end {}",
                     Offset{at.log_start}, Offset{at.log_end});
    }
    return;
  }

  if (batches.front().base_offset > at.log_start) {
    replica.broken({anomaly::offsets_not_contiguous, "at-start"},
                   "the first batch starts at {}, above the log start {}",
                   Offset{batches.front().base_offset}, Offset{at.log_start});
  }
  if (batches.back().last_offset + 1 != at.log_end) {
    replica.broken({anomaly::offsets_not_contiguous, "at-end"},
                   "the last batch ends at {}, the log end is {}",
                   Offset{batches.back().last_offset}, Offset{at.log_end});
  }
}

// Returns text such as "leader epoch 3, crc 5f1c09aa, to offset 17".
Sentence contents_of(const BatchSnapshot& batch) {
  return say("leader epoch {}, crc {}, to offset {}", batch.leader_epoch,
             fmt::format("{:08x}", batch.crc), part::Offset{batch.last_offset});
}

}  // namespace

std::vector<Finding> check_snapshot(const PartitionSnapshot& snapshot) {
  Replica replica(snapshot);
  check_bounds(snapshot, replica);
  if (snapshot.batches) check_batches(snapshot, *snapshot.batches, replica);
  return std::move(replica).take();
}

std::vector<Finding> check_progress(const PartitionSnapshot& before,
                                    const PartitionSnapshot& after) {
  ENSURE(before.node == after.node);
  ENSURE(before.partition == after.partition);

  Replica replica(after);
  // The high watermark of an empty log equals the log start, so both may decrease together.
  const bool began_anew = before.must_start_over && after.log_start < before.log_start;
  if (before.incarnation == after.incarnation && after.high_watermark < before.high_watermark &&
      !began_anew) {
    replica.broken(anomaly::watermark_went_back, "the high watermark went from {} to {}",
                   part::Offset{before.high_watermark}, part::Offset{after.high_watermark});
  }
  if (after.log_start < before.log_start && !began_anew) {
    replica.broken(anomaly::log_start_went_back, "the log start went from {} to {}",
                   part::Offset{before.log_start}, part::Offset{after.log_start});
  }

  // Compaction rewrites batches, so compacted logs cannot be compared.
  if (!before.batches || !after.batches || before.compacted || after.compacted)
    return std::move(replica).take();

  auto now = after.batches->begin();
  for (const BatchSnapshot& batch : *before.batches) {
    if (batch.last_offset >= before.high_watermark) break;
    now = std::find_if(now, after.batches->end(), [&](const BatchSnapshot& other) {
      return other.base_offset >= batch.base_offset;
    });
    if (now == after.batches->end()) break;
    if (now->base_offset == batch.base_offset && !(*now == batch)) {
      replica.broken(
          anomaly::batch_changed,
          "the batch at {}, below the high watermark, was another one ({}) and is now: {}",
          part::Offset{batch.base_offset}, contents_of(batch), contents_of(*now));
    }
  }
  return std::move(replica).take();
}

std::vector<Finding> check_acknowledged(const PartitionSnapshot& snapshot,
                                        std::span<const RecordAt> acknowledged,
                                        std::span<const RecordAt> durable, std::size_t limit) {
  const auto by_offset = [](const RecordAt& a, const RecordAt& b) { return a.offset < b.offset; };
  ENSURE(std::is_sorted(acknowledged.begin(), acknowledged.end(), by_offset));
  ENSURE(std::is_sorted(durable.begin(), durable.end(), by_offset));

  Replica replica(snapshot);
  std::size_t missing = 0;
  auto held = durable.begin();
  for (const RecordAt& record : acknowledged) {
    if (record.offset < snapshot.log_start) continue;
    held = std::lower_bound(held, durable.end(), record, by_offset);
    const bool present = held != durable.end() && held->offset == record.offset;
    if (present && held->value == record.value) continue;
    if (++missing >= limit) continue;
    if (present) {
      replica.broken(anomaly::acknowledged_not_durable,
                     "value {} was acknowledged at offset {}, where the disk has value {}",
                     part::Value{record.value}, part::Offset{record.offset},
                     part::Value{held->value});
    } else {
      replica.broken(anomaly::acknowledged_not_durable,
                     "value {} was acknowledged at offset {}, and is not on the disk",
                     part::Value{record.value}, part::Offset{record.offset});
    }
  }

  if (limit > 0 && missing >= limit) {
    replica.broken(anomaly::acknowledged_not_durable,
                   "{} more acknowledged records are not on the disk", missing - limit + 1);
  }
  return std::move(replica).take();
}

}  // namespace faultline::checkers
