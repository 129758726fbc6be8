// Whole files, read and written. What a command writes for `--out` goes through output_files.h.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>

#include "base/result.h"

namespace faultline::harness {

/// The io_error that says so.
Error unwritable(const std::filesystem::path& path);

/// Whether the path leads to a device or a pipe, or names an open descriptor, as /dev/stdout does.
bool is_stream(const std::filesystem::path& path);

/// A free name beside `path`, under which a file is written before it is renamed. It makes the folder if there is none.
std::filesystem::path draft_of(const std::filesystem::path& path);

/// Puts a regular file in the place of `path` in one step, so that a reader never sees a part of it. Errors: io_error.
Result<> replace_file(const std::filesystem::path& path, std::string_view content);
/// The same, but it writes into a stream or through a symbolic link.
Result<> save_text(const std::filesystem::path& path, std::string_view content);

/// The last `bytes` of the file, or all of a shorter one. Errors: io_error.
Result<std::string> load_text(const std::filesystem::path& path, std::size_t bytes = 16 << 20);
/// The same for a file that is named relative to `folder`, or by its whole path.
Result<std::string> load_text_in(const std::string& folder, const std::string& name, std::size_t bytes);

/// All of a file or a pipe. Errors: not_found, io_error; too_large beyond 16 MiB. Each detail begins with the path.
Result<std::string> read_whole_input(const std::string& path);

}  // namespace faultline::harness
