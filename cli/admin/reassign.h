// `faultline reassign start | status | cancel | wait | balance | drain`
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/client/client_session.h"

namespace faultline::cli {

struct ReassignOptions {
  enum class Action : std::uint8_t { start, status, cancel, wait, balance, drain };

  ClientOptions client;
  Action action = Action::status;
  std::vector<std::string> moves;     // start: TOPIC:PARTITION=1,2,3; cancel: TOPIC:PARTITION, all that are in progress if empty
  std::string plan;                   // a file in the form of Kafka's tool; empty: none
  std::vector<std::int32_t> brokers;  // drain
  bool shrink = false;                // drain: a partition may lose the replica
  bool execute = false;               // balance, drain
  std::int64_t throttle_bytes_per_second = 50'000'000;  // balance, drain; 0: no limit
  bool json = false;
};

ExitCode reassign(const ReassignOptions& options);

}  // namespace faultline::cli
