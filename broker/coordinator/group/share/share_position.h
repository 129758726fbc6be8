// Which part of a share-partition's stored state is still about the records of its log. Pure.
//
// An unclean election or a lost disk gives old offsets to new records. An offset alone cannot show
// that, because the log may have grown past it again. So a state keeps the leader epochs of its
// log, and two logs have the same records up to where they have the same epoch (KIP-101, KIP-320).
#pragma once

#include <cstdint>
#include <vector>

#include "broker/coordinator/group/share/share_records.h"

namespace faultline::group {

/// Epochs and start offsets ascend. The last entry is the epoch of the leader that has sent them.
using LogEpochs = std::vector<protocol::ShareLogEpoch>;

inline constexpr std::size_t stored_epochs_max = 16;

/// A state without its ranges.
struct SharePosition {
  std::int64_t start_offset = no_start_offset;
  std::int64_t progress = no_start_offset;    // The start plus the finished records above it.
  std::int64_t end_offset = no_start_offset;  // The state says nothing of this and later offsets.
  std::int32_t leader_epoch = 0;
  std::int32_t record_epoch_max = -1;
  LogEpochs log_epochs{};
};

SharePosition position_of(const ShareStateValue& state);

bool are_well_formed(const LogEpochs& log, std::int32_t leader_epoch);
/// Returns the offset from which `log` may have other records than those that the state is about,
/// or the state's end. If the stored epochs do not reach back far enough, the result is too low.
/// Requires: `log` is well formed.
std::int64_t valid_end(const SharePosition& position, const LogEpochs& log);
/// Makes the state forget all offsets from `end` on.
void cut_at(ShareStateValue& state, std::int64_t end);
/// Returns the entries of `log` that a state with this start offset stores.
LogEpochs epochs_to_store(const LogEpochs& log, std::int64_t start_offset);

// A group without members has no leader that would compare the epochs. For its lag, the coordinator
// asks the leader where one epoch ends (OffsetForLeaderEpoch).

/// Returns the highest epoch that the last record of the state can have.
std::int32_t last_record_epoch(const SharePosition& position);
/// Like valid_end(). `epoch` and `epoch_end` are the response for last_record_epoch().
std::int64_t valid_end(const SharePosition& position, std::int32_t epoch, std::int64_t epoch_end,
                       std::int64_t high_watermark);

}  // namespace faultline::group
