// StateMachine: the decisions of a coordinator about the keys of one partition of its internal topic. Pure.
//
// A machine is made empty, is given the partition's log, and then takes steps. In a step it changes its state and writes the
// records that make the same change when they are replayed. It never undoes anything: if records do not reach the log, the driver
// (broker/coordinator/shard.h) drops the machine and loads a new one. The state is therefore ahead of what is committed, and the
// driver holds answers back until the high watermark has caught up.
//
// The log is compacted. A replay sees the last record of each key, any of the earlier ones, and tombstones of unknown keys.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/random.h"
#include "base/result.h"
#include "base/time.h"
#include "broker/metadata/image.h"

namespace faultline::coordinator {

struct StateRecord {
  Blob key;
  std::optional<Blob> value;  // none: a tombstone
  Blob header = {};           // what Kafka's format of the value has no room for; stored as a record header unless it is empty

  bool operator==(const StateRecord&) const = default;
};

/// A record as it is read from the log. The bytes are valid during the call.
struct LoggedRecord {
  Bytes key;
  std::optional<Bytes> value;
  std::int64_t offset = 0;
  std::int64_t producer_id = -1;  // of the transaction that the record belongs to
  Bytes header = {};
};

/// Names a request whose answer a later step gives. The machine chooses the numbers.
using Ticket = std::uint64_t;

/// What one decision may know, and what follows from it.
struct Step {
  Time now;
  std::int64_t wall_ms = 0;
  const metadata::ClusterImage& image;
  RandomStream& random;
  std::int64_t base_offset = 0;  // of the first record

  /// Appended as one batch: all of them last, or none.
  std::vector<StateRecord> records = {};
  /// If set, the batch belongs to this producer's open transaction.
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
  /// Requests whose answers are ready.
  std::vector<Ticket> woken = {};

  /// Returns: the offset that the record gets.
  std::int64_t write(StateRecord record) {
    records.push_back(std::move(record));
    return base_offset + std::ssize(records) - 1;
  }
};

class StateMachine {
 public:
  virtual ~StateMachine() = default;

  /// Errors: the record cannot be read. The state is unchanged, and the driver goes on with the next record.
  virtual Result<> replay(const LoggedRecord& record) = 0;
  /// The producer's transaction has ended in this partition: during the replay, or later.
  virtual void replay_marker(std::int64_t /*producer_id*/, bool /*committed*/) {}
  /// The whole log is replayed and committed. Timers start now.
  virtual void loaded(Step& step) = 0;

  /// When tick() is due, or no_deadline. The driver asks after each step.
  virtual Time next_deadline() const = 0;
  /// Does a bounded part of what is due. The driver calls again while next_deadline() has passed.
  virtual void tick(Step& step) = 0;
  /// `step.image` is newer than at the last call, or at loaded().
  virtual void metadata_changed(Step& /*step*/) {}

  /// The part of the state that records hold, a line for each item, in any order. It is made from the state that answers requests,
  /// and equals that of a machine that has only replayed the log.
  virtual std::vector<std::string> durable_state() const = 0;
};

}  // namespace faultline::coordinator
