// `faultline broker` runs a broker on real sockets and files until it receives SIGTERM or SIGINT.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/config/broker_config.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct BrokerOptions {
  std::string data;    // The comma-separated data directories. If empty, log.dirs is used.
  std::string listen;  // The HOST:PORT to listen on. If empty, the configuration decides.
  std::string config;  // The path of an optional properties file.
  std::vector<std::string> settings;  // The key=value settings that override the file.
  bool container = false;             // Whether the rules and variables of Kafka's images apply.
  std::string io = "auto";            // auto, uring, epoll
  std::string log_level = "notice";   // debug, info, notice, warning, error
  std::string log_format = "text";    // text, json
  std::int64_t sync_delay_ns = 0;     // An extra delay for every sync, used in measurements.
};

/// Returns the settings of the file, of a container's variables and of the command line. They are
/// not validated yet.
Result<BrokerConfig> read_broker_settings(const BrokerOptions& options);

ExitCode broker(const BrokerOptions& options);

}  // namespace faultline::cli
