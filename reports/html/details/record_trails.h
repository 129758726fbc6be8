// The trail of each record of a run, for the report's look-up: who sent it, which replicas held it,
// who read it, and how it was lost.
//
// The clients' steps come from the history, and the replicas' steps from the changes of their logs.
// A record is known by its partition and value, never by its offset, because several records may
// have one offset in turn, and a retry may give one record several offsets.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "base/time.h"
#include "checkers/history.h"

namespace faultline::reports {

struct RecordStep {
  /// The page names them in this order: web/lookup.js.
  enum class Kind : std::uint8_t {
    // The sender's steps.
    sent,
    acknowledged,
    failed,
    unknown,  // The send has ended without a certain outcome.
    // A replica's steps.
    appended,
    copied,
    unseen,     // The replica got this offset, but the observer could not see which record it was.
    committed,  // The leader's high watermark has passed the record.
    truncated,
    forgotten,  // The replica opened its log again, and the record was gone.
    deleted,    // The start of the log has passed the record.
    // A reader's steps.
    read,
    read_finally,
    displaced,   // The last read of the acknowledged offset returned another record.
    beyond_end,  // At the final read, the log ended at or before the acknowledged offset.
    skipped,     // The final read did not return the record, as after compaction.
  };

  Time at{};
  Kind kind = Kind::sent;
  std::uint32_t who = 0;  // An index into RecordTrails::texts, like `detail`.
  std::int64_t offset = checkers::no_offset;
  std::int64_t operation = -1;  // An index into the history, if a client made the step.
  std::uint32_t detail = 0;

  bool operator==(const RecordStep&) const = default;
};

struct RecordTrail {
  std::uint32_t partition = 0;  // An index into RecordTrails::texts.
  std::string value{};
  std::vector<RecordStep> steps{};  // In the order of time.
};

struct RecordTrails {
  std::vector<std::string> texts{""};
  std::vector<RecordTrail> trails{};
  std::map<std::int64_t, std::string> senders{};  // As in checkers::Names.
  std::size_t total = 0;                          // The number of records, with or without a trail.
  bool has_replicas = false;
  std::int64_t unseen = 0;  // The number of offsets in changes of the kind `unseen`.
};

/// What happened to the offsets from `from` up to `until` in one replica's log.
struct LogChange {
  struct Record {
    std::int64_t offset = 0;
    std::string value;
  };

  Time at{};
  RecordStep::Kind kind = RecordStep::Kind::appended;  // One of a replica's steps.
  std::string node{};
  std::string partition{};
  std::int64_t from = 0;
  std::int64_t until = 0;
  std::vector<Record> records{};  // Only `appended` and `copied` have them.
};

struct TrailOptions {
  std::span<const std::uint32_t> witness{};  // The finding's operations.
  bool has_clock = true;                     // Without a clock, event numbers serve as times.
  /// If the history sends more records, only those sent nearest to the witness get a trail.
  std::size_t most = 50'000;
};

/// Requires: `changes` are in the order of time.
RecordTrails record_trails(const checkers::LogHistory& history, std::span<const LogChange> changes,
                           const TrailOptions& options);

/// The page names them in this order.
enum class RecordFate : std::uint8_t {
  kept,     // The final read returned it.
  lost,     // It was acknowledged, and then a reader or all replicas showed that it is gone.
  dropped,  // It was never acknowledged, and all replicas that had it have lost it.
  deleted,  // No replica has it, and at least one deleted it on purpose.
  read,
  unread,
  missing,  // It was acknowledged, and the final read passed over it. Compaction does that too.
};

RecordFate fate_of(std::span<const RecordStep> steps);

}  // namespace faultline::reports
