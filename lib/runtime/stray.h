// A stray is a file or a folder that a server cannot account for, and so must not erase (erase.h).
// The server renames it to stray~NAME~NUMBER, where it is out of the way, and reports it. Only an
// operator removes it. Apache Kafka does the same with the suffix -stray.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/disk.h"
#include "runtime/trace.h"

namespace faultline {

/// Returns the name that a stray had before it was set aside, or nothing if `name` is not that of a
/// stray. A very long name has lost its beginning (name_in_stray()).
std::optional<std::string_view> former_name_of_stray(std::string_view name);
/// Returns the part of `name` that fits into the name of a stray.
std::string_view name_in_stray(std::string_view name);

/// Durably renames `path` to a free stray name in the same folder. Returns: the new path. Suspends.
/// Errors: as Disk::rename and Disk::sync_dir.
Result<std::string> rename_to_stray(Disk& disk, std::string_view path, Time deadline);

/// Returns the bytes in a file, or in all files of a folder. Skips symbolic links in a folder, and
/// what cannot be read. Suspends. Errors: cancelled.
Result<std::uint64_t> bytes_below(Disk& disk, std::string_view path, Time deadline);

/// Logs the warning `disk.stray`, which says what the operator can do.
void warn_of_stray(Trace& trace, std::string_view path, std::uint64_t bytes, std::string_view why);

/// Calls rename_to_stray() and warn_of_stray(). Returns: the new path.
Result<std::string> set_aside(Disk& disk, Trace& trace, std::string_view path, std::string_view why,
                              Time deadline);

}  // namespace faultline
