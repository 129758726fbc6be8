// Chooses the partition for a keyed record in the same way as the Java client and all compatible
// clients.
#pragma once

#include <cstdint>

#include "base/bytes.h"

namespace faultline::protocol {

/// Computes the Java client's 32-bit murmur2 hash, with the same seed.
std::uint32_t murmur2(Bytes bytes);

/// Returns the partition for a record with this key. Requires: partition_count > 0.
std::int32_t partition_of_key(Bytes key, std::int32_t partition_count);

}  // namespace faultline::protocol
