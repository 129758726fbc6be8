// `faultline check`: checks recorded histories, including those of other tools.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/common/ci_output.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct CheckOptions {
  /// The files to check, where "-" means stdin. A manifest.json lists files with their expected
  /// results.
  std::vector<std::string> files;
  bool merge = false;  // If true, the files come from different clients of the same run.
  std::string format;  // If empty, the format is detected from the file.
  std::string model;
  bool log = false;
  bool list_append = false;
  bool rw_register = false;
  std::string consistency;             // If empty, the strictest consistency model is checked.
  std::vector<std::string> tolerated;  // The anomalies that do not count as failures.
  /// The guarantees of a log in addition to order. See cli/histories/promises.h.
  std::vector<std::string> promised;
  /// The initial values of registers and keys. See checkers/formats/convert/initial_values.h.
  std::optional<std::string> initial;
  bool allows_commands = false;  // Whether the commands of properties may run.
  bool json = false;
  std::string dot;
  std::string out;  // The folder for the reports, or empty to write no reports.
  CiOptions ci;
  std::uint64_t memory_bytes = 0;  // The value 0 selects the default, which fits the cgroup.
  std::int64_t timeout_ms = 0;     // The value 0 means no time limit.
  unsigned jobs = 1;
  std::vector<std::string> required;
};

ExitCode check(const CheckOptions& options);

}  // namespace faultline::cli
