// `faultline convert` converts a recorded history to another format.
#pragma once

#include <string>
#include <vector>

#include "reports/exit_code.h"

namespace faultline::cli {

struct ConvertOptions {
  /// "-" is stdin. Several files are the histories of the clients of one run.
  std::vector<std::string> files;
  std::string to;
  std::string from;    // The input format. If empty, it is detected from the file.
  std::string about;   // The workload. If empty, it is detected from the file.
  std::string output;  // The output file, or empty for stdout.
  bool lossy = false;
};

ExitCode convert(const ConvertOptions& options);

}  // namespace faultline::cli
