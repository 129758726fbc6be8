// has_later_batch(): looks for a whole batch after a bad one, whose length cannot be trusted. If there is one, the bad batch is
// damage in the middle of the file; if not, the end of the file was not written.
#pragma once

#include <cstdint>

#include "broker/log/batch_walker.h"

namespace faultline {

/// Whether a batch with a right checksum and offsets from `next_offset` on starts somewhere in (from, to) of `file`. Looks at the
/// first 16 MiB at most. Returns true if too many places look like batches to check them all: after a "no" the rest of the file
/// is cut off.
Result<bool> has_later_batch(File& file, DiskPatience patience, std::uint64_t from, std::uint64_t to, std::int64_t next_offset);

}  // namespace faultline
