#include "broker/server/run_broker.h"

#include <optional>

#include "broker/monitor/monitor.h"
#include "broker/server/controller_server.h"
#include "broker/server/first_topics.h"
#include "runtime/companions.h"

namespace faultline {
namespace {

/// Binds the listeners, and runs them and the broker until `stop` is set or one of the fibers ends.
Result<> serve(Env& env, Broker& broker, BrokerMonitor& monitor, Event& stop,
               const BrokerWatch& watch) {
  Admission admission(env, broker.config_in_force());
  BrokerServer server(env, broker, admission);
  std::optional<ControllerServer> controllers;
  if (broker.config().has_broker_role()) {
    broker.lifecycle().stay_fenced_while([&broker] { return broker.tls().lacks_trust_store(); });
    TRY(server.listen());
  }
  if (!broker.config().is_alone() && broker.config().has_controller_role())
    TRY(controllers.emplace(env, broker, admission).listen());

  Event responded;
  Companions parts(env.tasks);
  if (monitor.is_wanted())
    parts.start("monitor",
                [&] { return monitor.run(broker, stop, watch.read_settings, watch.awaited); });
  parts.start("broker", [&] { return broker.run(); });
  if (controllers) parts.start("controller listener", [&] { return controllers->run(); });
  if (broker.config().has_broker_role()) {
    parts.start("listener", [&] {
      Result<> ended = server.run();
      responded.set();
      return ended;
    });
  }
  if (watch.companion) parts.start("watch", [&] { return watch.companion(broker); });
  if (watch.read_key)
    parts.start("key", [&] { return broker.quorum().authenticator().follow_key(watch.read_key); });
  parts.start("stop", [&] { return stop.wait(); });

  TaskGroup readiness(env.tasks);
  readiness.spawn("ready", [&] {
    if (!broker.wait_ready(no_deadline)) return;
    static_cast<void>(create_first_topics(env, broker, [&] {
      if (watch.on_ready) watch.on_ready(broker, server);
    }));
  });

  TRY(parts.wait());
  if (stop.is_set() && parts.outcome()) {
    broker.leave(std::chrono::milliseconds(broker.config().controlled_shutdown_max_wait_ms));
  } else {
    broker.resign();  // Responses must not wait for records that can no longer be committed.
  }

  server.stop();
  if (broker.config().has_broker_role()) TRY(responded.wait());
  return parts.end();
}

}  // namespace

Result<> run_broker(Env& env, const BrokerConfig& config, Event& stop, const BrokerWatch& watch,
                    const std::vector<FurtherDisk>& further) {
  BrokerMonitor monitor(env, config);
  TRY(monitor.listen());
  const std::unique_ptr<Broker> broker = TRY(Broker::open(env, config, stop, further));

  struct ExitNotifier {
    const BrokerWatch& watch;
    ~ExitNotifier() {
      if (watch.on_going) watch.on_going();
    }
  };
  const ExitNotifier exit_notifier{watch};
  broker->tls_check().read_config_with(watch.read_settings);
  if (watch.on_opened) watch.on_opened(*broker);
  TRY(serve(env, *broker, monitor, stop, watch));
  return broker->close();
}

}  // namespace faultline
