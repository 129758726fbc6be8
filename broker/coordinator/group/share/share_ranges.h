// The stored states of the records of a share-partition (KIP-932), as ranges of offsets.
//
// A write is joined with what is stored, and never replaces it. A record's state only advances,
// from available over archiving to finished, and its delivery count only rises. So a write that is
// delayed or repeated cannot undo a newer one. A range may span any number of offsets.
#pragma once

#include <cstdint>
#include <vector>

#include "broker/protocol/messages/share_group_state.h"

namespace faultline::group {

using ShareRanges = std::vector<protocol::ShareStateBatch>;

/// Returns whether the ranges ascend, are disjoint, and have only states that can be stored.
bool are_well_formed(const ShareRanges& ranges);

/// Returns the join of both lists from `start_offset` on, with equal neighbours merged. If both
/// have finished a record, `stored` decides how. Requires: both are well formed.
ShareRanges joined_ranges(const ShareRanges& stored, const ShareRanges& written,
                          std::int64_t start_offset);

/// Returns the number of offsets that are acknowledged or archived (KIP-1226).
std::int64_t finished_count(const ShareRanges& ranges);

}  // namespace faultline::group
