// Keeps a file of the real kernel and its page cache in the simulator equal.
//
// A store through a mapping makes no system call, so the supervisor finds it by comparing the two.
// It skips what is a hole in both, so a large sparse file costs only its touched pages.
#pragma once

#include <cstdint>

#include "base/result.h"
#include "base/time.h"
#include "runtime/disk_cache.h"
#include "sim/process/descriptor.h"
#include "sim/process/files/byte_ranges.h"

namespace faultline::sim::process {

/// Opens the file again, whatever its mode. The result shares neither the offset nor the locks of
/// `file`. Returns: no descriptor on failure.
Descriptor reopen(const Descriptor& file, int access);

/// Stores in `cached` what differs in `copy`, in the pages from `begin` up to `end`. Returns: the
/// stored ranges. They include what lies between two stores in a page, except for an unchanged
/// range of `damaged`.
ByteRanges store_differences(const Descriptor& copy, CachedFile& cached, std::uint64_t begin,
                             std::uint64_t end, Duration age, const ByteRanges& damaged = {});
/// The same for the whole file and its length.
ByteRanges store_whole(const Descriptor& copy, CachedFile& cached, Duration age);

/// Gives `copy` the length and the content of `cached`. An unreadable page becomes zeros.
/// Returns: the changed ranges. Errors: io_error.
Result<ByteRanges> load_whole(const Descriptor& copy, const CachedFile& cached);

}  // namespace faultline::sim::process
