// Repository lists the files of the user's project, so that `init` can look for schemas, sample
// records and SQL. It leaves out hidden folders, dependencies and the results of builds.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace faultline::harness {

/// Returns nothing if there is no such regular file, or if it has more than 16 MiB.
std::optional<std::string> read_if_there(const std::filesystem::path& path);

/// Returns the files below the working directory, with the shallowest first. A very large folder
/// is listed only in part.
std::vector<std::filesystem::path> repository_files();

/// Returns the SQL files of a folder, with the numbers in their names in order, and without the
/// migrations that undo others. Returns a file itself if it is SQL.
std::vector<std::filesystem::path> sql_files_at(const std::filesystem::path& path);

/// Returns the files to run so that the table exists: its own, or all migrations of its folder.
std::vector<std::filesystem::path> files_that_create(
    const std::string& table, const std::vector<std::filesystem::path>& files);

}  // namespace faultline::harness
