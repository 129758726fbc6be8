// StoreCheck: tells `faultline health` what the next start of this server would load for
// secureClientPort, if that differs from what the server uses.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "tls/context.h"
#include "zookeeper/server/config.h"

namespace faultline::zookeeper {

/// Returns the settings that the server would be started with now. Does not suspend.
using ReadConfig = std::function<Result<ServerConfig>()>;

struct StoreProblem {
  bool is_unusable = false;
  std::string what;
};

class StoreCheck {
 public:
  /// All arguments must outlive this object. `read_config` may be empty.
  StoreCheck(const Clock& clock, const ServerConfig& config, const ReadConfig& read_config,
             tls::Context& context)
      : clock_(clock), config_(config), read_config_(read_config), context_(context) {}

  /// Reloads the stores, and compares them with the files. Does not suspend.
  std::optional<StoreProblem> run();

 private:
  const Clock& clock_;
  const ServerConfig& config_;
  const ReadConfig& read_config_;
  tls::Context& context_;
  /// Any client can ask for the check, and parsing refused stores takes milliseconds. So a result
  /// is repeated until this time without a new check.
  Time repeats_until_{};
  std::optional<StoreProblem> problem_;
};

}  // namespace faultline::zookeeper
