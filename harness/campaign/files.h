// Reads and writes whole files. Files that a command writes for `--out` go through output_files.h.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>

#include "base/result.h"

namespace faultline::harness {

/// Returns an io_error which says that `path` cannot be written.
Error unwritable(const std::filesystem::path& path);

/// Returns whether the path refers to a device, a pipe, or an open descriptor such as /dev/stdout.
bool is_stream(const std::filesystem::path& path);

/// Returns an unused temporary path in the same folder as `path`, for a file that will be renamed
/// to `path`. Creates the folder if it is missing.
std::filesystem::path draft_of(const std::filesystem::path& path);

/// Atomically replaces `path` with a regular file, so that a reader never sees a partial file.
/// Errors: io_error.
Result<> replace_file(const std::filesystem::path& path, std::string_view content);
/// Like replace_file(), but masks secrets, and can also write into a stream or through a symbolic
/// link.
Result<> save_text(const std::filesystem::path& path, std::string_view content);

/// Returns the last `bytes` bytes of the file, or the whole file if it is shorter. Errors:
/// io_error.
Result<std::string> load_text(const std::filesystem::path& path, std::size_t bytes = 16 << 20);
/// Like load_text(), but `name` is either relative to `folder` or an absolute path.
Result<std::string> load_text_in(const std::string& folder, const std::string& name,
                                 std::size_t bytes);

/// Reads a whole file or pipe. Errors: not_found, io_error; too_large beyond 16 MiB. Each error
/// detail begins with the path.
Result<std::string> read_whole_input(const std::string& path);
/// Like read_whole_input(), for a file that Faultline has written. That may be many times as large
/// as its input, because it has escapes and each sampled fault. The limit is 1 GiB.
Result<std::string> read_stored_file(const std::string& path);

/// Returns a user's name as a part of a file name: without '/', control characters and bytes that
/// are not UTF-8, which neither the list of a folder's files nor JSON could give back.
std::string file_name_from(std::string_view name);

}  // namespace faultline::harness
