// `faultline quota describe | set | remove` manages the quotas of users, client ids and addresses.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/client_session.h"

namespace faultline::cli {

struct QuotaOptions {
  enum class Action : std::uint8_t { describe, set, remove };
  /// One part of the entity: a name, the default, or neither.
  struct Part {
    std::optional<std::string> name;
    bool is_default = false;
  };

  ClientOptions client;
  Action action = Action::describe;
  Part user;
  Part client_id;
  Part ip;
  std::vector<std::string> quotas;  // Each item is KEY=VALUE for `set`, or KEY for `remove`.
  bool json = false;
};

ExitCode quota_command(const QuotaOptions& options);

}  // namespace faultline::cli
