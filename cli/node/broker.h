// `faultline broker` runs a broker on real sockets and files until it receives SIGTERM or SIGINT.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/exit_code.h"

namespace faultline::cli {

struct BrokerOptions {
  std::string data;    // The comma-separated data directories. If empty, log.dirs is used.
  std::string listen;  // The HOST:PORT to listen on. If empty, the configuration decides.
  std::string config;  // The path of an optional properties file.
  std::vector<std::string> settings;  // The key=value settings that override the file.
  std::string io = "auto";            // auto, uring, epoll
  std::string log_level = "notice";   // debug, info, notice, warning, error
  std::string log_format = "text";    // text, json
  std::int64_t sync_delay_ns = 0;     // An extra delay for every sync, used in measurements.
};

ExitCode broker(const BrokerOptions& options);

}  // namespace faultline::cli
