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
  std::vector<std::string> files;  // "-" is stdin; a manifest.json says what to expect of the files that it lists
  bool merge = false;              // the files are clients of one run
  std::string format;              // empty: detected from the file
  std::string model;
  bool log = false;
  bool list_append = false;
  bool rw_register = false;
  std::string consistency;             // empty: the strictest
  std::vector<std::string> tolerated;  // anomalies that are not failures
  std::vector<std::string> promised;   // what a log promises beyond order: cli/histories/promises.h
  std::optional<std::string> initial;  // what registers and keys start with: checkers/formats/initial_values.h
  bool json = false;
  std::string dot;
  std::string out;      // folder for pages; empty: none
  std::string command;  // the command line as it was given, for the pages
  CiOptions ci;
  std::uint64_t memory_bytes = std::uint64_t{2} << 30;
  std::int64_t timeout_ms = 0;  // 0: none
  unsigned jobs = 1;
  std::vector<std::string> required;
};

ExitCode check(const CheckOptions& options);

}  // namespace faultline::cli
