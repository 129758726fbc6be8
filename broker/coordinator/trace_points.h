// The trace points of the coordinators that code outside them listens to.
#pragma once

#include "runtime/trace_event.h"

namespace faultline::coordinator {

/// A member has missed a deadline. `client` is its client id.
inline constexpr TracePoint trace_member_expelled{"group.member_expelled", TraceLevel::info};
/// The offsets of a group for one topic have passed offsets.retention.minutes.
inline constexpr TracePoint trace_offsets_expired{"group.offsets_expired", TraceLevel::info};
/// A group without members and offsets was removed, so its generations begin again.
inline constexpr TracePoint trace_group_expired{"group.expired", TraceLevel::info};
/// A coordinator has forgotten an idle transactional id. `limit` is the setting that demanded it.
inline constexpr TracePoint trace_transactional_id_expired{"txn.id_expired", TraceLevel::debug};

}  // namespace faultline::coordinator
