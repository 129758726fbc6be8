// Takes the file watcher out of the command of a development image. Pure.
//
// A watcher stays alive when its program crashes, and waits for an edit. So nothing would restart
// the program, and a test would report a stall that production does not have.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace faultline::harness {

/// Returns nothing if the command has no known watcher, and no words if it does not show what the
/// watcher starts. `package` is the text of package.json, whose scripts are followed.
std::optional<std::vector<std::string>> without_file_watcher(const std::vector<std::string>& words,
                                                             const std::string& package);

}  // namespace faultline::harness
