// Examines an invalid batch and the bytes after it.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "broker/log/segment/batch_walker.h"

namespace faultline {

/// Returns whether the batch at `position` has a wrong checksum although all of it was written.
/// Such a batch is damaged, not torn. A disk writes a sector completely or not at all, and a
/// segment only grows into new space, which reads as zeros. So a torn batch extends past the end of
/// the file, or has a sector of zeros. Suspends. Errors: as File::read_at.
Result<bool> was_written_whole(File& file, DiskTimeout timeout, std::uint64_t position,
                               std::uint64_t file_bytes);

struct FoundBatch {
  std::uint64_t position = 0;
  BatchHeader header;
};

/// Returns the first batch that starts after `position`, has a valid checksum and is `wanted`. The
/// length of the bad batch at `position` cannot be trusted, so every byte position is tried.
/// Suspends. Errors: as File::read_at.
Result<std::optional<FoundBatch>> find_later_batch(
    File& file, DiskTimeout timeout, std::uint64_t position, std::uint64_t file_bytes,
    const std::function<Result<bool>(const FoundBatch&)>& wanted);

}  // namespace faultline
