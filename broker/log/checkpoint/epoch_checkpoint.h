// Stores a log's leader epoch cache as a file: see docs/internals/formats/checkpoint.md. The cache
// and its queries belong to replication (broker/replica/replication/epoch_cache.h). The log fills
// and stores the cache.
#pragma once

#include "base/bytes.h"
#include "base/result.h"
#include "base/slice.h"
#include "broker/replica/replication/epoch_cache.h"

namespace faultline {

using replication::EpochCache;
using replication::EpochEnd;
using replication::EpochStart;

Slice encode_epochs(const EpochCache& cache);
/// Errors: corrupt.
Result<EpochCache> decode_epochs(Bytes bytes);

}  // namespace faultline
