// Finds faultline.toml, and decides whether a file that the user has not named may be used.
//
// The file has commands and the paths of outputs, and any user can put one into a shared folder
// such as /tmp. So a found file must belong to the user or to root, which is git's rule for a
// repository (safe.directory in git-config(1)).
#pragma once

#include <filesystem>
#include <optional>

#include "base/result.h"

namespace faultline::cli {

/// Looks in the working directory, and then in the folders above it.
std::optional<std::filesystem::path> find_project_file();

/// Checks the owner of the file, of its folder, of its .env, and of symbolic links among them. With
/// `trusts_checkout`, the owner of the working directory is accepted too. Errors: invalid_argument,
/// with the fix.
Result<> check_owner(const std::filesystem::path& file, bool trusts_checkout);

}  // namespace faultline::cli
