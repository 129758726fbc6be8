// `faultline stray`: lists, prints and removes what a server has set aside (runtime/stray.h).
//
// A server does not use its strays, so the command takes no lock and works beside a running server.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/exit_code.h"

namespace faultline::cli {

struct StrayOptions {
  enum class Action : std::uint8_t { list, print, remove };

  std::string data;  // The data directories, separated by commas.
  std::vector<std::string> names;
  bool all = false;
  std::string format = "%v\\n";
  bool json = false;
};

ExitCode stray(StrayOptions::Action action, const StrayOptions& options);

}  // namespace faultline::cli
