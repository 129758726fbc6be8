// The files that a command writes for `--out`. Faultline replaces or deletes such a file only if it
// wrote that exact file itself.
//
// Each folder has a list, `.faultline-files`, with the name and a hash of each file that Faultline
// wrote there. A file that is not listed, or that has changed since, belongs to the user. So does a
// symbolic link. An empty file may be replaced, because no data is lost.
#pragma once

#include <filesystem>
#include <functional>
#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline::harness {

/// Fails with `already_exists` if the file at `path` belongs to the user. The message suggests a
/// fix.
Result<> check_output(const std::filesystem::path& path);

/// Creates the folder, checks that it is writable, and calls check_output() for each of `names`.
/// Commands call this first, so that the user does not wait for a result that cannot be written.
/// Errors: already_exists, io_error.
Result<> prepare_folder(const std::filesystem::path& folder,
                        const std::vector<std::string>& names = {});

/// Writes the file atomically, so that a reader never sees a partial file. Creates the folder if it
/// is missing.
/// Errors: already_exists, io_error, or the error of `write`. After an error, the old file is
/// unchanged.
Result<> write_output(const std::filesystem::path& path,
                      const std::function<Result<>(std::ostream&)>& write);
Result<> save_output(const std::filesystem::path& path, std::string_view content);

/// Like write_output(), but for a path that the user has named. The path may also be a device or a
/// pipe, such as /dev/stdout.
Result<> write_named_output(const std::filesystem::path& path,
                            const std::function<Result<>(std::ostream&)>& write);
Result<> save_named_output(const std::filesystem::path& path, std::string_view content);

/// Creates an empty log file. Unlike other outputs, it still belongs to Faultline after its content
/// changes. Errors: already_exists, io_error.
Result<> start_output_log(const std::filesystem::path& path);

/// Returns whether Faultline has written the file, and it has not changed since.
bool is_own_output(const std::filesystem::path& path);
/// Deletes the file if is_own_output().
void remove_output(const std::filesystem::path& path);
/// Requires: is_own_output(from), and both paths are in one file system.
/// Errors: already_exists, io_error.
Result<> move_output(const std::filesystem::path& from, const std::filesystem::path& to);
/// Deletes the folder if it has nothing but its list.
void remove_folder_without_outputs(const std::filesystem::path& folder);

/// Returns whether the file is a folder's `.faultline-files` list.
bool is_list_of_outputs(const std::filesystem::path& path);

}  // namespace faultline::harness
