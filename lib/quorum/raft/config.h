// The quorum's tuning parameters. Simulation samples all of them per seed. The core works with any
// values that validate() accepts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "quorum/raft/types.h"

namespace faultline::raft {

struct Config {
  /// A voter that does not hear from a leader for a random time in [t, 2t) asks for votes (section
  /// 5.2 of the paper; Kafka: controller.quorum.fetch.timeout.ms). An observer that does not hear
  /// from a leader for t asks other nodes who leads.
  Duration election_timeout{1000ms};
  /// How often a leader sends a message when there are no entries, and how often an observer
  /// without a leader asks for one.
  Duration heartbeat_interval{200ms};
  /// An append carries entries up to this size, and always at least one.
  std::size_t max_append_bytes = 512 * 1024;
  /// The maximum number of non-empty appends in flight to one peer.
  std::size_t max_inflight_appends = 16;
  /// A snapshot is sent in chunks of this size, with one chunk in flight per peer.
  std::size_t snapshot_chunk_bytes = 256 * 1024;
  /// The node may vote, but never stands for election: its process is not a controller.
  bool votes_only = false;
  /// An observer that knows no voters yet asks these nodes who leads.
  std::vector<NodeId> bootstrap;
  /// Identifies this start of the process. It marks the terms that this node leads (history.h).
  Incarnation incarnation;

  /// A leader resigns if no majority has responded for this long. This corresponds to 1.5 fetch
  /// timeouts (KIP-595, KAFKA-15489).
  Duration check_quorum_timeout() const { return election_timeout + election_timeout / 2; }
  /// After the leader's process has ended, voters stand for election this far apart, and an
  /// observer asks for the leader at this interval.
  Duration hurried_interval() const { return heartbeat_interval / 4; }
  /// An observer that has been silent for this long is no longer served; it will ask again.
  Duration observer_timeout() const { return 4 * election_timeout; }

  /// Errors: invalid_argument.
  Result<> validate() const;
};

}  // namespace faultline::raft
