// StateMachine: the state and the decisions of a coordinator for one partition of its internal
// topic. It does no I/O.
//
// A machine starts empty, replays the partition's log, and then takes steps. In a step it changes
// its state, and writes records whose replay makes the same change. It never rolls back: if records
// do not reach the log, the driver (broker/coordinator/shard.h) discards the machine and loads a
// new one. The state is therefore ahead of the committed log, and the driver delays each response
// until the high watermark has caught up.
//
// The log is compacted. A replay sees the last record of each key, any of the earlier ones, and
// tombstones of unknown keys.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/random.h"
#include "base/result.h"
#include "base/time.h"
#include "base/topic_partition.h"
#include "broker/metadata/image.h"
#include "broker/protocol/messages/share_group_state.h"

namespace faultline::coordinator {

struct StateRecord {
  Blob key;
  std::optional<Blob> value;  // A record without a value is a tombstone.
  /// Data for which Kafka's value format has no field. Non-empty data is stored as a record header.
  Blob header = {};

  bool operator==(const StateRecord&) const = default;
};

/// A record as it is read from the log. The bytes are valid during the call.
struct LoggedRecord {
  Bytes key;
  std::optional<Bytes> value;
  std::int64_t offset = 0;
  std::int64_t producer_id = -1;  // The producer of the transaction that the record belongs to.
  Bytes header = {};
};

/// Identifies a request that waits for a later step. The machine chooses the numbers.
using RequestId = std::uint64_t;

/// Why a machine takes a step. Only the monitors of a simulated run read it.
struct StepCause {
  enum Kind : std::uint8_t {
    other,
    timer,
    // Requests of a group's members.
    contact,    // Any request that may renew the member's session.
    heartbeat,  // A heartbeat that the group has accepted.
    offsets,
    // Requests of a transactional producer.
    init,
    add,
    commit,
    abort,
    // Requests about a share group.
    share_heartbeat,  // A heartbeat that the group has accepted, also one that joins or leaves.
    share_read,
    share_write,
    share_reset,  // Start offsets are set or deleted, or the group is deleted.
  };

  /// What an accepted read, write or reset has said about one share-partition.
  struct ShareClaim {
    TopicIdPartition partition;
    std::int32_t leader_epoch = -1;
    std::int32_t state_epoch = -1;
    std::int64_t start_offset = -1;  // For a read, the offset at which it has cut the state.
    std::vector<protocol::ShareStateBatch> ranges{};
  };

  Kind kind = other;
  std::string key{};  // The group id or the transactional id.
  std::string member_id{};
  std::int32_t epoch = -1;  // The generation, the member epoch or the producer epoch.
  std::int64_t producer_id = -1;
  std::vector<ShareClaim> share_claims{};
};

/// The inputs and outputs of one decision of a state machine.
struct Step {
  Time now;
  std::int64_t wall_ms = 0;
  const metadata::ClusterImage& image;
  RandomStream& random;
  std::int64_t base_offset = 0;              // The offset of the first record.
  std::int64_t trusted_wall_ms = INT64_MAX;  // See broker/log/trusted_wall.h.

  /// The driver appends these records as one batch, so that either all of them survive a crash or
  /// none.
  std::vector<StateRecord> records = {};
  /// If a producer id is set, the batch belongs to that producer's open transaction.
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
  /// The waiting requests that this step has completed. The driver wakes their handlers.
  std::vector<RequestId> woken = {};
  /// The driver sets this field if the step is observed.
  std::optional<StepCause> cause = {};

  void caused_by(StepCause::Kind kind, const std::string& key, std::string_view member_id = {},
                 std::int32_t epoch = -1, std::int64_t producer = -1) {
    if (cause) cause = {kind, key, std::string(member_id), epoch, producer};
  }

  /// Returns the time by which state expires. A wall clock that has jumped ahead does not move it.
  std::int64_t expiry_ms() const { return std::min(wall_ms, trusted_wall_ms); }
  /// Returns the offset that the record gets.
  std::int64_t write(StateRecord record) {
    records.push_back(std::move(record));
    return base_offset + std::ssize(records) - 1;
  }
};

class StateMachine {
 public:
  virtual ~StateMachine() = default;

  /// Fails if the record cannot be read. The state is then unchanged, and the driver continues with
  /// the next record.
  virtual Result<> replay(const LoggedRecord& record) = 0;
  /// Called when the producer's transaction has ended in this partition, during the replay or
  /// later.
  virtual void replay_marker(std::int64_t /*producer_id*/, bool /*committed*/) {}
  /// Called when the whole log is replayed and committed. Timers start now.
  virtual void loaded(Step& step) = 0;

  /// Returns the time when tick() is due, or no_deadline. The driver calls this after each step.
  virtual Time next_deadline() const = 0;
  /// Performs a bounded amount of due work. The driver repeats the call until next_deadline() is in
  /// the future.
  virtual void tick(Step& step) = 0;
  /// Called when `step.image` has changed since the previous call to this function or to loaded().
  virtual void metadata_changed(Step& /*step*/) {}

  /// Prints the state that is stored in records, one line per item, in any order. The lines are
  /// computed from the live state that serves requests, and must equal those of a machine that has
  /// only replayed the log.
  virtual std::vector<std::string> durable_state() const = 0;
};

}  // namespace faultline::coordinator
