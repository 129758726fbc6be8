// `faultline zookeeper`: one server of the ZooKeeper service on real sockets and files.
#pragma once

#include <string>
#include <vector>

#include "reports/exit_code.h"

namespace faultline::cli {

struct ZooKeeperOptions {
  std::string data;
  std::string listen;
  std::string config;
  std::vector<std::string> settings;  // KEY=VALUE
  std::string io = "auto";
  std::string log_level = "notice";
  std::string log_format = "text";
};

ExitCode run_zookeeper(const ZooKeeperOptions& options);

}  // namespace faultline::cli
