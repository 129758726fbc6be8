// Implements `faultline acl list | add | remove`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/client/client_session.h"

namespace faultline::cli {

struct AclOptions {
  enum class Action : std::uint8_t { list, add, remove };

  ClientOptions client;
  Action action = Action::list;
  /// The principals, such as "User:alice", or "alice" for short.
  std::vector<std::string> principals;
  std::vector<std::string> hosts;
  std::vector<std::string> operations;
  std::vector<std::string> topics;
  std::vector<std::string> groups;
  std::vector<std::string> transactional_ids;
  bool cluster = false;
  bool prefixed = false;  // Whether the names are prefixes.
  bool covering = false;  // Whether `list` shows all patterns that cover the names.
  bool deny = false;
  bool producer = false;
  bool consumer = false;
  bool json = false;
};

ExitCode acl_command(const AclOptions& options);

}  // namespace faultline::cli
