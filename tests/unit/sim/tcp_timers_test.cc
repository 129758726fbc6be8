// Tests when the kernel's timers end a connection. tests/supervisor compares the results with
// Linux, but cannot wait for its defaults or compare times.
#include <optional>
#include <string>

#include "catch2.h"
#include "runtime/sync.h"
#include "runtime/tcp_control.h"
#include "sim/world.h"

using namespace faultline;

namespace {

/// The server accepts and never reads. After a second the client writes `bytes`, and waits.
struct TimedConnection {
  TimedConnection(TcpTimers timers, std::size_t bytes) {
    server = world.add_node("server", {"server"}, [](Env& env) {
      const auto listener = env.network.listen({"0.0.0.0", 7000}).value();
      const auto stream = listener->accept(no_deadline);
      (void)sleep_until(no_deadline);
    });
    client = world.add_node("client", {"client"}, [this, timers, bytes](Env& env) {
      const auto stream = env.network.connect({"server", 7000}, no_deadline).value();
      TcpControl& control = *tcp_control_of(*stream);
      control.set_timers(timers);
      (void)sleep_until(Time(1s));
      if (bytes > 0) (void)write_all(*stream, as_bytes(std::string(bytes, 'x')), no_deadline);
      if (!control.await_break()) return;
      kind = control.kind_of_break();
      seconds = (env.clock.now() - Time{}) / 1s;
    });
    world.run_for(500ms);
  }

  void cut(sim::Direction direction = sim::Direction::both) {
    world.partition({server}, {client}, direction);
  }
  /// Returns the second in which the connection has broken, if it has within a day.
  std::optional<std::int64_t> end() {
    world.run_for(24h);
    return seconds;
  }

  std::optional<TcpBreak> kind;
  std::optional<std::int64_t> seconds;
  sim::World world{{.seed = 1}};
  sim::NodeId server = sim::no_node;
  sim::NodeId client = sim::no_node;
};

}  // namespace

TEST_CASE("tcp timers: a silent peer is given up at the times of tcp(7)") {
  const auto end_after_cut = [](TcpTimers timers, std::size_t bytes) {
    TimedConnection connection(timers, bytes);
    connection.cut();
    const std::optional<std::int64_t> end = connection.end();
    if (end) CHECK(connection.kind == TcpBreak::timeout);
    return end;
  };
  CHECK(end_after_cut({}, 0) == std::nullopt);
  CHECK(end_after_cut({.keeps_alive = true}, 0) == 7200 + 9 * 75);
  CHECK(end_after_cut({.keeps_alive = true, .idle = 5s, .interval = 2s, .probes = 3}, 0) == 11);
  CHECK(end_after_cut({}, 1) == 925);
  CHECK(end_after_cut({.keeps_alive = true, .idle = 5s, .interval = 2s, .probes = 3}, 1) == 925);
  CHECK(end_after_cut({.user_timeout = 7s}, 1) == 8);
}

TEST_CASE("tcp timers: a peer that answers is never given up, even with a closed window") {
  CHECK(TimedConnection({.keeps_alive = true, .idle = 60s, .probes = 1}, 1).end() == std::nullopt);
  CHECK(TimedConnection({.user_timeout = 1s}, 1).end() == std::nullopt);
  CHECK(TimedConnection({}, 1 << 20).end() == std::nullopt);
  CHECK(TimedConnection({.user_timeout = 3s}, 1 << 20).end() == 4);
}

TEST_CASE("tcp timers: a lost acknowledgement counts, until the link is back") {
  const bool heals = GENERATE(false, true);
  TimedConnection connection({.user_timeout = 7s}, 1);
  connection.cut(sim::Direction::one_way);
  connection.world.run_for(3s);
  if (heals) connection.world.heal_all();
  CHECK(connection.end().has_value() == !heals);
}

TEST_CASE("tcp timers: a probe of a closed window finds a machine that has restarted") {
  TimedConnection connection({}, 1 << 20);
  connection.world.run_for(2s);
  connection.world.crash(connection.server);
  connection.world.restart(connection.server, 1s);
  CHECK(connection.end() < 10);
  CHECK(connection.kind == TcpBreak::reset);
}
