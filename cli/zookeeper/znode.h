// `faultline znode ls | get | set | create | delete | watch`: a client of any ZooKeeper service.
#pragma once

#include <cstdint>
#include <string>

#include "base/secret.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct ZnodeOptions {
  enum class Action : std::uint8_t { list, get, set, create, remove, watch };

  Action action = Action::list;
  std::string path = "/";
  std::string servers = "127.0.0.1:2181";
  Secret auth;  // USER:PASSWORD
  std::int64_t timeout_ms = 10'000;
  bool json = false;
  std::string data;           // The data that `set` or `create` writes.
  std::int32_t version = -1;  // The version that `set` or `remove` expects.
  /// Used by list, remove and watch. For create, it also creates the parents.
  bool recursive = false;
  bool stat = false;               // Whether `get` prints the znode's metadata instead of its data.
  std::int64_t count = INT64_MAX;  // The number of events after which `watch` ends.
  // Only `create` uses the following options.
  bool sequential = false;
  bool ephemeral = false;
  bool is_private = false;
};

ExitCode znode(const ZnodeOptions& options);

}  // namespace faultline::cli
