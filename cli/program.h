// The program `faultline`, with all families of commands. Two files have a main() that calls it:
// cli/main.cc for the core alone, and app/cli/main.cc for everything.
#pragma once

#include <optional>

#include "cli/common/command_line.h"

namespace faultline::harness {
class System;
}

namespace faultline::cli {

/// What `app/` adds to the program.
struct AppPart {
  /// Runs Kafka's scenarios in place of kafka_system(), also those with programs.
  const harness::System* system;
  /// Adds `init`, `app` and `debug`.
  void (*add_commands)(CLI::App& app, CommandLine& line,
                       const std::vector<const harness::System*>& systems);
  std::string (*project_file_schema)();
};

/// Without `part`, the commands of `app/` only say how to get them. Returns: the exit status.
int run_faultline(int argc, char** argv, const std::optional<AppPart>& part);

}  // namespace faultline::cli
