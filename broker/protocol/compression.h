// The four compression codecs of record batches. Each uses the same framing as Java clients:
// - gzip;
// - snappy in snappy-java's blocks (librdkafka's unframed snappy is also accepted);
// - lz4 frames with independent blocks;
// - zstd frames.
//
// A few bytes can decompress to gigabytes, so the caller sets a limit. Memory grows with the
// output, not with the size in the header.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"
#include "base/slice.h"

namespace faultline::protocol {

/// The low three bits of a batch's attributes.
enum class Codec : std::uint8_t { none = 0, gzip = 1, snappy = 2, lz4 = 3, zstd = 4 };

/// Returns a name such as "lz4", or "?" for an unknown codec number.
std::string_view to_string(Codec codec);

/// Compresses `bytes` at the codec's default level. The same bytes always give the same result.
///
/// Errors: unsupported for an unknown codec; internal if the library fails.
Result<Slice> compress(Codec codec, Bytes bytes);

/// Returns the decompressed bytes. With Codec::none, returns a copy.
///
/// Errors: malformed; too_large if the result has more than `bytes_max` bytes; unsupported for an
/// unknown codec.
Result<Slice> decompress(Codec codec, Bytes bytes, std::size_t bytes_max);

}  // namespace faultline::protocol
