// Estimates the processor time of work on a batch, from its header alone. The estimates decide
// which work becomes a job, and may be wrong by a factor of a few.
#pragma once

#include <cstddef>

#include "base/time.h"
#include "broker/protocol/record_batch.h"

namespace faultline::protocol {

/// Returns the size that the batch's records usually have after decompression.
std::size_t likely_plain_bytes(const BatchView& batch);

/// Returns the time to verify the batch, decompress it to `plain_bytes`, parse its records, and
/// compress them with `stored_as`, if that is another codec.
Duration time_to_check(const BatchView& batch, std::size_t plain_bytes, Codec stored_as);

/// Returns the time to decompress a stored batch and to parse its records. A few bytes can
/// decompress to megabytes, so the time of a compressed batch is always worth a job.
Duration time_to_read(const BatchView& batch);

}  // namespace faultline::protocol
