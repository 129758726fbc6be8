// `faultline transaction list | describe | abort`
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/client/client_session.h"

namespace faultline::cli {

struct TransactionOptions {
  enum class Action : std::uint8_t { list, describe, abort };

  ClientOptions client;
  Action action = Action::list;
  std::string id;
  std::string state;                    // list: only transactional ids in this state
  bool hanging = false;                 // list, abort: what is open in partitions and unknown to the coordinators
  std::vector<std::string> partitions;  // where to look for those: TOPIC or TOPIC:PARTITION; empty: everywhere
  bool json = false;
};

ExitCode transaction_command(const TransactionOptions& options);

}  // namespace faultline::cli
