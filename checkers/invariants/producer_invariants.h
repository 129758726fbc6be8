// Compares a replica's state of idempotent producers with its log (KIP-98). These are pure
// functions over plain snapshots, as in log_invariants.h.
//
// The producer state decides which batch is a duplicate and which leaves a gap. It can be wrong for
// a long time before a client notices, because only a batch that is retried at the right moment is
// appended twice or refused. So these functions compare the state with the log that it was built
// from.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/verdict.h"

namespace faultline::checkers {

/// How many batches of a producer a broker must recognise on a retry: as many as a client may have
/// in flight.
inline constexpr std::size_t batches_to_know_again = 5;

/// A batch of an idempotent producer.
struct NumberedBatch {
  std::int64_t producer_id = -1;
  std::int16_t epoch = -1;
  std::int32_t first_sequence = -1;
  std::int32_t last_sequence = -1;
  std::int64_t base_offset = -1;  // -1 means that the batch has no offset yet.
  std::int64_t last_offset = -1;

  bool same_number(const NumberedBatch& other) const {
    return producer_id == other.producer_id && epoch == other.epoch &&
           first_sequence == other.first_sequence && last_sequence == other.last_sequence;
  }
  bool operator==(const NumberedBatch&) const = default;
};

/// The log and the producer state of one replica, taken while no other batch is in flight.
struct ProducersSnapshot {
  std::int32_t node = 0;
  Subject partition;
  std::int64_t log_start = 0;
  std::vector<NumberedBatch> logged;  // The batches in the log, in log order.
  /// The batches in the producer state, oldest first for each producer.
  std::vector<NumberedBatch> remembered;
};

/// Reports producers-at-odds if one of the last five batches of a producer's last epoch is not
/// remembered, or if a remembered batch is not in the log.
std::vector<Finding> check_producers(const ProducersSnapshot& snapshot);

/// Reports known-batch-refused if `node` remembers a batch that it has refused as out of order.
std::optional<Finding> check_refusal(std::int32_t node, const Subject& partition,
                                     const NumberedBatch& refused,
                                     std::span<const NumberedBatch> remembered);

}  // namespace faultline::checkers
