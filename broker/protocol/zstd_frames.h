// Checks that zstd frames keep the rules of RFC 8878 that libzstd enforces only sometimes.
//
// libzstd ignores the window when it has a frame and room for all of its output, whereas Java reads
// through 16 KiB. Before version 1.5.6 it also accepts damaged sequences, which the newer copy in
// zstd-jni refuses, and each version makes other bytes of damaged literals. So this code walks
// through both, but produces no output.
#pragma once

#include <cstddef>

#include "base/bytes.h"
#include "base/result.h"

namespace faultline::protocol {

/// Returns the decompressed size of the frames in `bytes`. It checks their windows, the sizes of
/// their blocks, their literals and their sequences. Checksums are left to the library.
///
/// Errors: malformed; too_large if the size exceeds `bytes_max`.
Result<std::size_t> check_zstd_frames(Bytes bytes, std::size_t bytes_max);

}  // namespace faultline::protocol
