// `faultline zookeeper import`: reads a data directory of Apache ZooKeeper and creates a Faultline
// data directory from it.
#pragma once

#include <string>

#include "reports/exit_code.h"

namespace faultline::cli {

struct ImportOptions {
  std::string from;
  std::string logs;  // Defaults to `from`.
  std::string data;
  bool json = false;
};

ExitCode import_zookeeper(const ImportOptions& options);

}  // namespace faultline::cli
