// Files and folders that only their owner can read, because they have passwords or keys. They get
// their mode when they are created, so no other user can open them in between.
#pragma once

#include <filesystem>
#include <string_view>

#include "base/result.h"

namespace faultline::harness {

/// Creates the folder with mode 700, unless it exists. Its missing parents get the usual mode.
/// Errors: io_error.
Result<> create_private_folder(const std::filesystem::path& path);

/// Writes a new file with mode 600, in place of any old one. Errors: io_error, and then there is no
/// file.
Result<> write_private_file(const std::filesystem::path& path, std::string_view text);

/// Takes all rights of other users away, if this user may do so. Leaves a symbolic link alone.
void make_private(const std::filesystem::path& path);

}  // namespace faultline::harness
