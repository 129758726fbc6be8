// The files of scenarios/, as cmake/Embed.cmake builds them into the program.
#pragma once

#include <span>
#include <string_view>

namespace faultline::harness {

/// A scenario that is part of the program, so that it runs in any directory.
struct ScenarioFile {
  /// A path such as "disk/power-loss.toml". The hunt uses "random.toml" and the files in "hunt/" as
  /// its profiles.
  std::string_view path;
  std::string_view text;
};

}  // namespace faultline::harness
