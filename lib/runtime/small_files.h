// Reads small files that the disk may have partly lost.
//
// A disk reports an unreadable sector with the same error as a transient fault. A read is therefore
// retried for most of a second before the file counts as damaged.
#pragma once

#include <cstddef>
#include <string_view>

#include "base/result.h"
#include "base/slice.h"
#include "base/time.h"
#include "runtime/clock.h"
#include "runtime/disk.h"

namespace faultline {

/// Calls read_whole(), and retries after an io_error. `timeout` applies to each attempt. Suspends.
/// Errors: as read_whole().
Result<Slice> read_with_retries(Disk& disk, Clock& clock, std::string_view path, std::size_t limit,
                                Duration timeout);

/// Whether an error of read_with_retries(), or of decoding its result, means that the content is
/// lost: the file is missing, unreadable, or not what was written.
bool content_is_lost(const Error& error);

}  // namespace faultline
