// Tells the user of a container where its data are, and whether they outlast the container.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace faultline::cli {

/// Returns the folders that a user has mounted for writing, from the text of /proc/self/mountinfo
/// (proc(5)). An anonymous volume is not among them, because `compose down` and `up` lose it.
std::vector<std::string> volumes_in(std::string_view mountinfo);

/// Prints each of `directories`, and warns of one that is on no volume although one is mounted.
void report_data_directories(std::string_view command, const std::string& log_format,
                             const std::vector<std::string>& directories);

}  // namespace faultline::cli
