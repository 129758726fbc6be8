// `faultline conformance`: runs each conformance test once against a broker, and prints a table.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/common/ci_output.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct ConformanceOptions {
  std::string program;
  std::string file;               // It has the [cluster.program].
  std::vector<std::string> only;  // Names of scripts and of tests. Empty means all.
  std::vector<std::string> settings;
  std::uint64_t seed = 1;
  bool allows_commands = false;
  bool json = false;
  CiOptions ci;
};

ExitCode run_conformance(const ConformanceOptions& options);

}  // namespace faultline::cli
