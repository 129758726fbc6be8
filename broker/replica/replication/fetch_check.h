// Before serving a fetch, a leader checks the client's leader epoch, the offset range, and whether
// the two logs diverge (KIP-320, KIP-595). The checks run in this order, and each has its own
// response.
#pragma once

#include <cstdint>

#include "broker/replica/replication/epoch_cache.h"

namespace faultline::replication {

inline constexpr std::int32_t no_epoch = -1;

enum class EpochCheck : std::uint8_t {
  current,
  fenced,   // The client's epoch is older than the leader's (FENCED_LEADER_EPOCH).
  unknown,  // The client's epoch is newer than the leader's (UNKNOWN_LEADER_EPOCH).
};

/// The check is skipped if `asked` is -1.
EpochCheck check_epoch(std::int32_t asked, std::int32_t leader_epoch);

struct FetchCheck {
  enum class Kind : std::uint8_t { read, out_of_range, diverging };

  Kind kind = Kind::read;
  /// Where the follower's last epoch ends in this log. If the log lacks that epoch, where the
  /// previous epoch ends.
  EpochEnd diverging;

  bool operator==(const FetchCheck&) const = default;
};

/// `last_fetched_epoch` is the epoch of the client's last record; -1 skips the comparison. A
/// diverging fetch gets no records. It does not update the follower's state, because the follower
/// lacks some records below its fetch offset.
FetchCheck check_fetch(std::int64_t fetch_offset, std::int32_t last_fetched_epoch,
                       const EpochCache& epochs, std::int64_t log_start, std::int64_t log_end);

}  // namespace faultline::replication
