// Window: the records of one partition that are in flight for one share group (KIP-932).
//
//   available -> acquired       a fetch; the delivery count rises
//   acquired  -> available      RELEASE, the lock expires, or the session ends
//   acquired  -> acknowledged   ACCEPT
//   acquired  -> archiving      REJECT or the last attempt's end, with a dead-letter topic
//   any other -> archived       the same without one; GAP; the letter is written; no record
//
// A change takes effect at once and is never undone. If its write fails, the next write has it
// again. So a record is never in two states while a write is in flight (KAFKA-18084, KAFKA-19476).
// The stored part only grows: the start offset, the counts, and the finished records. The
// coordinator keeps the greatest of each, so a late or repeated write changes nothing.
//
// The cost of each operation is linear in the number of ranges, however many offsets they have.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "base/time.h"
#include "broker/protocol/messages/share_fetch.h"
#include "broker/protocol/messages/share_group_state.h"
#include "broker/protocol/outcome.h"
#include "broker/share/delivery/member_id.h"

namespace faultline::share {

/// The values are those of the wire protocol.
enum class RecordState : std::int8_t { available, acquired, acknowledged, archiving, archived };

/// Both offsets are inclusive, here and in the other types of this file.
struct Offsets {
  std::int64_t first = 0;
  std::int64_t last = -1;

  std::int64_t size() const { return last - first + 1; }
  bool operator==(const Offsets&) const = default;
};

struct Range : Offsets {
  RecordState state = RecordState::available;
  std::int16_t count = 0;  // The delivery count.
  /// The offsets that entered the window together with these: Kafka's "in-flight batch".
  Offsets unit{};
  bool is_exhausted = false;  // Whether the attempts have run out.
  /// The holder of the lock. A record that waits for its dead letter keeps its last holder, who
  /// pays for the letter.
  MemberId owner{};
  Time deadline = no_deadline;   // It matters only for acquired records.
  std::uint64_t changed_in = 0;  // The Window::version() that has the last change to be stored.

  bool is_finished() const {
    return state == RecordState::acknowledged || state == RecordState::archived;
  }
};

/// The group's settings. They may change between two calls.
struct Rules {
  Duration lock_duration = 30s;
  std::int32_t delivery_limit = 5;
  std::int32_t locks_max = 2000;
  bool may_renew = true;
  bool has_dead_letters = false;
  bool read_committed = false;
};

/// What a fetch asks for.
struct Demand {
  std::int64_t max_records = 0;
  bool is_strict = false;  // The mode `record_limit` (KIP-1206).
  std::int64_t batch_size = 0;
  /// The fetch gets no offset this far above the start, not even to complete a batch.
  std::int64_t reach = INT32_MAX;
};

/// One batch of the log, or offsets that have nothing to deliver.
struct LogSpan : Offsets {
  bool is_deliverable = true;
};

using Acknowledgements = std::span<const protocol::AcknowledgementBatch>;

/// Errors: INVALID_REQUEST (the ranges do not ascend, or their types do not fit).
Outcome<> check_form(Acknowledgements acks, bool is_renewal);

/// Numbers of offsets, for metrics.
struct Tally {
  std::int64_t acquired = 0;
  std::int64_t accepted = 0;
  std::int64_t released = 0;
  std::int64_t rejected = 0;
  std::int64_t renewed = 0;
  std::int64_t expired = 0;
  std::int64_t exhausted = 0;
};

class Window {
 public:
  /// The arguments are the stored state. `tally` outlives the window.
  /// Requires: is_well_formed(start, stored).
  Window(std::int64_t start, std::span<const protocol::ShareStateBatch> stored, Tally& tally);
  static bool is_well_formed(std::int64_t start, std::span<const protocol::ShareStateBatch> stored);

  /// All offsets below start() are finished. The ranges cover [start(), end()) without holes.
  std::int64_t start() const { return start_; }
  std::int64_t end() const { return ranges_.empty() ? start_ : ranges_.back().last + 1; }
  const std::vector<Range>& ranges() const { return ranges_; }
  /// Returns when the first lock expires, or no_deadline.
  Time next_expiry() const;
  bool has(RecordState state) const;

  // --- fetching (window_acquire.cc) ---

  /// Returns the offsets below `log_end` to read for a fetch, or nothing if it can get no record.
  std::optional<Offsets> wanted(const Demand& demand, const Rules& rules,
                                std::int64_t log_end) const;
  /// Locks records of `spans`, the lowest first, and archives what cannot be delivered.
  /// Requires: `spans` is not empty, has no holes, and begins at or below end().
  std::vector<protocol::AcquiredRecords> acquire(const MemberId& member, const Demand& demand,
                                                 std::span<const LogSpan> spans, const Rules& rules,
                                                 Time now);

  // --- the end of a lock (window_acknowledge.cc) ---

  /// Applies all of `acks` or none. Offsets below the start, or below the log's, are ignored.
  /// Requires: check_form(acks).
  /// Errors: INVALID_RECORD_STATE; INVALID_REQUEST (an offset at or above end());
  /// KAFKA_STORAGE_ERROR (there could be more than `ranges_max` ranges afterwards).
  Outcome<> acknowledge(const MemberId& member, Acknowledgements acks, const Rules& rules, Time now,
                        std::size_t ranges_max = SIZE_MAX);
  /// These two return whether a lock has ended.
  bool expire(const Rules& rules, Time now);
  bool release(const MemberId& member, const Rules& rules);

  // --- the log and the store (window.cc) ---

  /// Archives the records below `log_start`, unless they wait for a dead letter. Returns whether
  /// the log's start has moved into the window or past it.
  bool follow_log_start(std::int64_t log_start);
  /// Archives the records among `offsets` that have waited for their dead letters.
  void finish_archiving(std::span<const Offsets> offsets);

  /// The version rises with each change that must be stored.
  std::uint64_t version() const { return version_; }
  std::uint64_t stored_version() const { return stored_version_; }
  /// Returns the ranges that a write of version() must have, beside start().
  std::vector<protocol::ShareStateBatch> unstored() const;
  void mark_stored(std::uint64_t version);

 private:
  struct Selection;
  using Change = std::function<void(Range&, std::size_t part)>;

  void change(std::span<const Offsets> parts, const Change& apply);
  void move_to(Range& range, RecordState state);
  void settle();

  void admit(const Demand& demand, std::int64_t records, std::span<const LogSpan> spans,
             const Rules& rules);
  void select(Selection& selection, std::int64_t from) const;

  Outcome<> check_owner(const MemberId& member, std::span<const Offsets> parts) const;
  void apply(Range& range, protocol::AcknowledgeType type, const Rules& rules, Time now);
  void end_attempt(Range& range, const Rules& rules);

  Tally& tally_;
  std::int64_t start_;
  std::int64_t log_start_ = 0;
  std::vector<Range> ranges_;
  std::uint64_t version_ = 0;
  std::uint64_t stored_version_ = 0;
};

}  // namespace faultline::share
