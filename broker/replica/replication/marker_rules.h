// Decides which markers a leader appends. A coordinator resends a marker until it gets a response,
// and so does its successor, so copies may arrive at any later time. A late copy must not end the
// producer's next transaction.
//
// - A marker with an older producer epoch or coordinator epoch is refused (KIP-98).
// - A marker that bumps the epoch (KIP-890) is a copy if the partition already has that epoch.
// - Any other marker is a copy if the partition already has a marker for the same coordinator
//   decision or a later one.
//
// Kafka does not have the last rule (see docs/internals/design/coordinators.md#transactions).
// Followers copy their leader's markers without checking them.
#pragma once

#include <cstdint>

#include "broker/replica/replication/producer_state.h"

namespace faultline::replication {

struct Marker {
  ProducerId producer_id = -1;
  std::int16_t epoch = -1;
  bool commit = false;
  /// Whether the marker has a higher epoch than the transaction's batches.
  bool bumps_epoch = false;
  MarkerSource source{};
  /// An operator's marker may end the open transaction of its epoch, and has no other effect.
  bool by_operator = false;
};

enum class MarkerVerdict : std::uint8_t {
  append,
  needless,
  invalid_producer_epoch,
  coordinator_fenced
};

/// `entry` is the state of the marker's producer, or nullptr.
MarkerVerdict check_marker(const Marker& marker, const ProducerEntry* entry);

}  // namespace faultline::replication
