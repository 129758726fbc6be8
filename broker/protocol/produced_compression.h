// Decompresses a producer's batch, and refuses the frames that our libraries read and Kafka's Java
// client does not. A consumer never gets past such a batch.
//
// Sources: Kafka's Lz4BlockInputStream, the JDK's GZIPInputStream, and zstd_frames.h.
// tests/interop/java_formats compares these rules with the real client.
#pragma once

#include <cstddef>

#include "broker/protocol/compression.h"

namespace faultline::protocol {

/// Like decompress(), which stored batches go through. Errors: also malformed for such frames.
Result<Slice> decompress_produced(Codec codec, Bytes bytes, std::size_t bytes_max);

}  // namespace faultline::protocol
