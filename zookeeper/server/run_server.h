// Runs one server of the ZooKeeper service from start to exit. Both the real program and the
// simulator use this entry point.
#pragma once

#include <functional>

#include "runtime/sync.h"
#include "zookeeper/server/config.h"
#include "zookeeper/server/service.h"

namespace faultline::zookeeper {

/// These callbacks must not suspend.
struct ServerObserver {
  /// Called before any command has been applied. The service lives until `on_closing`.
  std::function<void(Service& service)> on_opened = [](Service&) {};
  /// Called once, as soon as clients can open sessions at `address`.
  std::function<void(const Endpoint& address)> on_ready = [](const Endpoint&) {};
  std::function<void()> on_closing = [] {};
  /// If this function is set, the cluster key can be replaced while the server runs.
  quorum::ReadKey read_key = {};
  /// If this function is set, `faultline health` also checks what the next start would load.
  ReadConfig read_config = {};
};

/// Suspends until `stop` is set, or the server cannot go on. Requires: config.complete() has
/// succeeded.
/// Errors: locked (the data directory); address_in_use; invalid_argument (the directory does not
/// fit the settings); corrupt; as the disk; cancelled.
Result<> run_server(Env& env, const ServerConfig& config, Event& stop,
                    const ServerObserver& observer = {});

}  // namespace faultline::zookeeper
