// The files of scenarios/ as part of the program, so that it runs them in any directory.
#pragma once

#include <span>
#include <string_view>

namespace faultline::harness {

struct ScenarioFile {
  std::string_view path;  // below scenarios/: "disk/power-loss.toml"
  std::string_view text;
};

/// Sorted by path, except that hunt/ and known-bugs/ come last: a name that two folders have means the earlier file.
std::span<const ScenarioFile> built_in_scenarios();

}  // namespace faultline::harness
