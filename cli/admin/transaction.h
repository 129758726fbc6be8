// Declares the commands `faultline transaction list | describe | abort`.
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
  std::string state;  // `list` shows only the transactional ids in this state.
  /// For list and abort: selects transactions that are open in partitions but unknown to the
  /// coordinators.
  bool hanging = false;
  /// Where to look for hanging transactions: TOPIC or TOPIC:PARTITION. Empty means everywhere.
  std::vector<std::string> partitions;
  bool json = false;
};

ExitCode transaction_command(const TransactionOptions& options);

}  // namespace faultline::cli
