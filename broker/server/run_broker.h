// run_broker() runs one process of a cluster from start to stop, on real sockets or in the
// simulator.
#pragma once

#include <functional>

#include "base/result.h"
#include "broker/config/broker_config.h"
#include "broker/server/server.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline {

/// Callbacks for the code that runs a broker. All may be absent.
struct BrokerWatch {
  /// Called after the logs are recovered. Nothing is served or changed before it returns. May
  /// suspend.
  std::function<void(Broker&)> on_opened = {};
  /// Called when the broker is registered and unfenced, and so can serve clients.
  std::function<void(Broker&, const BrokerServer&)> on_ready = {};
  /// Says what a started broker has yet to get before the next node may go, or returns an empty
  /// text. `/ready` waits for that. Without it, those are the broker's replicas. Must not suspend.
  std::function<std::string(Broker&)> awaited = {};
  /// Called before an opened broker is destroyed, which may take a while. The broker must not be
  /// used after this call.
  std::function<void()> on_going = {};
  /// If set, the cluster key can be replaced while the broker runs.
  quorum::ReadKey read_key = {};
  /// If set, `faultline health` checks the settings that the next start would load.
  std::function<Result<BrokerConfig>()> read_settings = {};
  /// Runs beside the broker, and is cancelled and joined before the broker closes. If it returns,
  /// the broker ends.
  std::function<Result<>(Broker&)> companion;
};

/// Opens the data directory, listens, and serves until `stop` is set. Then hands over its
/// leaderships, responds to the requests that it has received, and syncs and closes the logs. If
/// the task is cancelled, it skips these steps.
/// `further`: the data directories besides the disk of `env`.
/// Errors: as Broker::open, BrokerServer::listen, Broker::run, Broker::close.
Result<> run_broker(Env& env, const BrokerConfig& config, Event& stop, const BrokerWatch& watch,
                    const std::vector<FurtherDisk>& further = {});

}  // namespace faultline
