// `faultline zookeeper import`: reads the data directory of Apache ZooKeeper, and prepares one of ours.
#pragma once

#include <string>

#include "reports/exit_code.h"

namespace faultline::cli {

struct ImportOptions {
  std::string from;
  std::string logs;  // empty: as `from`
  std::string data;
  bool json = false;
};

ExitCode import_zookeeper(const ImportOptions& options);

}  // namespace faultline::cli
