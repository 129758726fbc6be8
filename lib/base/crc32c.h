// CRC-32C (Castagnoli) is the checksum of Kafka's record batches and of our own files. ISA-L
// computes it.
#pragma once

#include <cstdint>

#include "base/bytes.h"

namespace faultline {

/// Returns the CRC-32C of `bytes`. To continue a checksum, pass the earlier result as `previous`.
std::uint32_t crc32c(Bytes bytes, std::uint32_t previous = 0);

}  // namespace faultline
