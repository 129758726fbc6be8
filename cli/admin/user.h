// `faultline user list`, `set` and `delete`: the users who log in with SCRAM.
#pragma once

#include <cstdint>
#include <string>

#include "cli/client/client_session.h"

namespace faultline::cli {

struct UserOptions {
  enum class Action : std::uint8_t { list, set, remove };

  ClientOptions client;
  Action action = Action::list;
  std::string name;       // for list, an empty name means all users
  std::string mechanism;  // empty: both
  std::string password;   // empty: from the terminal or from stdin
  std::int32_t iterations = 4096;
  bool json = false;
};

ExitCode user(const UserOptions& options);

}  // namespace faultline::cli
