// `faultline convert`: a recorded history in another format.
#pragma once

#include <string>
#include <vector>

#include "reports/exit_code.h"

namespace faultline::cli {

struct ConvertOptions {
  /// "-" is stdin. Several files are the histories of the clients of one run.
  std::vector<std::string> files;
  std::string to;
  std::string from;    // empty: detected from the file
  std::string about;   // a workload; empty: detected from the file
  std::string output;  // empty: stdout
  bool lossy = false;
};

ExitCode convert(const ConvertOptions& options);

}  // namespace faultline::cli
