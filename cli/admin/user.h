// `faultline user list | set | delete` manages the users who log in with SCRAM.
#pragma once

#include <cstdint>
#include <string>

#include "base/secret.h"
#include "cli/client/client_session.h"

namespace faultline::cli {

struct UserOptions {
  enum class Action : std::uint8_t { list, set, remove };

  ClientOptions client;
  Action action = Action::list;
  std::string name;       // For `list`, an empty name means all users.
  std::string mechanism;  // If empty, both SCRAM mechanisms are selected.
  Secret password;        // If empty, the password is read from the terminal or from stdin.
  std::int32_t iterations = 4096;
  bool json = false;
  bool force = false;  // Allows `delete` to remove the password of the command's own login.
};

ExitCode user(const UserOptions& options);

}  // namespace faultline::cli
