// `faultline key`: makes a cluster's key, and gives it to data directories that exist already.
#pragma once

#include <string>

#include "reports/exit_code.h"

namespace faultline::cli {

struct KeyOptions {
  std::string file;
  std::string data;
  bool optional = false;
};

ExitCode create_key(const KeyOptions& options);
ExitCode install_key(const KeyOptions& options);

}  // namespace faultline::cli
