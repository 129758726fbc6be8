// recopy(): repairs damage in a compacted log. Replicas compact at different times, so another replica's batches need not fit in
// the place of the damaged ones (repair.h). Whole segments are replaced by the other replica's version of their offsets instead.
//
// The result must not have a record without the tombstone or the marker that belongs to it. So the copy covers the damaged
// segment and reaches to the last segment that this log has purged. If the other replica has purged any of that, the copy begins
// at the log start.
#pragma once

#include <cstdint>
#include <functional>

#include "broker/protocol/fetch.h"
#include "broker/replica/partition.h"

namespace faultline {

/// Returns another replica's response to a read_committed fetch from `offset` on. Suspends.
using ReadCommitted = std::function<Result<protocol::FetchResponse::Topic::Partition>(std::int64_t offset)>;

/// Suspends. Errors: not_found (the offsets are not stable yet, here or there); malformed; as `read` and LogRewrite.
Result<> recopy(Partition& partition, std::int64_t damaged_offset, const ReadCommitted& read);

}  // namespace faultline
