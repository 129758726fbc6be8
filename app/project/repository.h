// Finds the SQL in the user's project with which `init` prepares a database.
#pragma once

#include "harness/campaign/project_files.h"

namespace faultline::harness {

/// Returns the SQL files of a folder, with the numbers in their names in order, and without the
/// migrations that undo others. Returns a file itself if it is SQL.
std::vector<std::filesystem::path> sql_files_at(const std::filesystem::path& path);

/// Returns the folders above the working directory up to the root of its repository, with the
/// nearest first. Outside of a repository there are none.
std::vector<std::filesystem::path> folders_above();

/// Returns the files to run so that the table exists: its own, or all migrations of its folder.
std::vector<std::filesystem::path> files_that_create(
    const std::string& table, const std::vector<std::filesystem::path>& files);

}  // namespace faultline::harness
