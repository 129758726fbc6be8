// Declares the commands `faultline reassign start | status | cancel | wait | balance | drain`.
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
  /// Each item is TOPIC:PARTITION=1,2,3 for `start`, or TOPIC:PARTITION for `cancel`. If the list
  /// is empty, `cancel` cancels all reassignments in progress.
  std::vector<std::string> moves;
  std::string plan;                   // An optional plan file in the format of Kafka's tool.
  std::vector<std::int32_t> brokers;  // The brokers that `drain` empties.
  bool shrink = false;                // If true, `drain` may remove a replica without replacing it.
  bool execute = false;               // If true, `balance` and `drain` carry out their plan.
  /// The rate limit for `balance` and `drain`, or 0 for no limit.
  std::int64_t throttle_bytes_per_second = 50'000'000;
  bool json = false;
};

ExitCode reassign(const ReassignOptions& options);

}  // namespace faultline::cli
