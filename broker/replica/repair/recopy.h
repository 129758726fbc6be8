// recopy() repairs damage in a compacted log. Replicas compact at different times, so another
// replica's batches may not fit into the space of the damaged batches (repair.h). Instead, recopy()
// replaces whole segments with the other replica's batches for the same offsets.
//
// The result must not have a record whose tombstone or marker is missing. So the copy covers the
// damaged segment and extends to the last segment that this log has purged. If the other replica
// has purged anything in that range, the copy begins at the log start.
#pragma once

#include <cstdint>
#include <functional>

#include "broker/protocol/messages/fetch.h"
#include "broker/replica/partition.h"

namespace faultline {

/// Returns another replica's response to a read_committed fetch from `offset` on. Suspends.
using ReadCommitted =
    std::function<Result<protocol::FetchResponse::Topic::Partition>(std::int64_t offset)>;

/// Suspends. Errors: not_found (the offsets are not yet stable on both replicas), malformed, and
/// the errors of `read` and LogRewrite.
Result<> recopy(Partition& partition, std::int64_t damaged_offset, const ReadCommitted& read);

}  // namespace faultline
