// Checks the invariants that must hold in every state of one log, even while work is in progress.
// Invariants between two states of a log, or between replicas, are checked in simulated runs
// (checkers/invariants/).
//
// Most violations would stay hidden for a long time, because they matter only after a crash at the
// wrong moment. Examples are an epoch that survived a truncation, a checkpoint that claims too
// much, and a file name that was never synced. These checks find such violations at once.
#include <fmt/format.h>

#include "broker/log/partition_log.h"

namespace faultline {

std::optional<std::string> PartitionLog::check_invariants() const {
  // A fenced or closed log may have stopped in the middle of an operation. Recovery checks the
  // remaining files.
  if (fence_.has_value() || closed_) return std::nullopt;
  if (log_start_ > durable_end_ || durable_end_ > written_end_ || written_end_ > log_end_) {
    return fmt::format("start {}, durable end {}, written end {} and end {} are out of order",
                       log_start_, durable_end_, written_end_, log_end_);
  }
  if (auto broken = check_caches()) return broken;
  if (auto broken = check_checkpoints()) return broken;
  if (cut_to_.has_value()) return std::nullopt;  // The files are not truncated yet.
  return segments_.check_invariants(log_start_, durable_end_, written_end_);
}

std::optional<std::string> PartitionLog::check_caches() const {
  const EpochStart* before = nullptr;
  for (const EpochStart& entry : epochs_.entries()) {
    if (entry.start_offset > log_end_) {
      return fmt::format("epoch {} starts at {}, past the end {}", entry.epoch, entry.start_offset,
                         log_end_);
    }
    const bool grows = before == nullptr ||
                       (entry.epoch > before->epoch && entry.start_offset >= before->start_offset);
    if (!grows)
      return fmt::format("epoch {} at {} does not go on from {}", entry.epoch, entry.start_offset,
                         before->epoch);
    before = &entry;
  }

  for (const auto& [id, entry] : producers_.entries()) {
    if (entry.last_offset >= log_end_) {
      return fmt::format("producer {} is known to have written {}, and the log ends at {}", id,
                         entry.last_offset, log_end_);
    }
  }

  if (durable_end_ < log_end_) {
    for (const auto& [id, entry] : producers_.entries_at(durable_end_)) {
      if (entry.last_offset >= durable_end_) {
        return fmt::format("producer {} is known to have written {} by the durable end {}", id,
                           entry.last_offset, durable_end_);
      }
    }
  }

  if (const std::optional<std::int64_t> end = tail_.end(); end.value_or(log_end_) != log_end_) {
    return fmt::format("the newest batch in memory ends at {}, the log at {}", *end, log_end_);
  }
  return std::nullopt;
}

// A crash now would leave only the durable data. If a checkpoint claimed more, recovery would
// consider the rest lost or, worse, trust the checkpoint.
std::optional<std::string> PartitionLog::check_checkpoints() const {
  const auto& [log, epochs, producers] = checkpoints_.contents();
  if (log && log->recovery_point > durable_end_) {
    return fmt::format("the recovery point {} is beyond the durable end {}", log->recovery_point,
                       durable_end_);
  }
  if (log && log->log_start != log_start_) {
    return fmt::format("the log starts at {}, and at {} by the checkpoint", log_start_,
                       log->log_start);
  }
  if (producers && producers->end_offset > durable_end_) {
    return fmt::format("the producers are saved as of {}, beyond the durable end {}",
                       producers->end_offset, durable_end_);
  }
  return std::nullopt;
}

}  // namespace faultline
