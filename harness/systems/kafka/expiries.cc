#include "harness/systems/kafka/expiries.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>

#include "base/text.h"
#include "checkers/rules.h"
#include "harness/systems/kafka/spec/server_settings.h"

namespace faultline::harness {
namespace {

// No timer is longer, and sums of such times do not overflow.
constexpr Duration longest_expiry = 24h * 365 * 50;

bool may_hit_server(const RunState& state, const FaultSpec& fault) {
  return !std::ranges::contains(state.run.topology.clients, fault.node);
}

// Returns the shortest time that a broker's setting has during the run.
Duration shortest_time(const RunState& state, std::string_view key, Duration unit) {
  std::int64_t count = server_range(state.scenario, key).low;
  for (const TimedAction& action : state.spec.actions) {
    const auto stated = action.config.find(key);
    if (stated != action.config.end() && action.topic.empty())
      count = std::min(count, integer_value<std::int64_t>(stated->second.text).value_or(count));
  }
  return unit * std::min(count, longest_expiry / unit);
}

// Returns the true time after which `timeout` may look over to a broker, if the run has lasted that
// long. Brokers count whole milliseconds.
std::optional<Duration> if_reached(const RunState& state, Duration timeout) {
  const ClockError error = server_clock_error(state);
  const Duration shortest = timeout - error.of_rate - error.of_steps - state.clock_lag() - 1ms;
  if (shortest > state.now() - Time{}) return std::nullopt;
  return std::max(shortest, Duration{});
}

Duration producer_expiration(const RunState& state) {
  Duration age = shortest_time(state, "producer.id.expiration.ms", 1ms);
  if (state.traits.ages_producers_by_timestamps) {
    // Kafka measures the idle time from the timestamps of the producer's records.
    return age - state.stamps.longest_lag();
  }

  // Our broker forgets producers after five minutes if it has no room for more.
  const ConfigMap& stated = state.spec.cluster.config;
  if (stated.contains("max.producers.per.partition") || stated.contains("max.producers.per.broker"))
    age = std::min<Duration>(age, 5min);
  return age;
}

}  // namespace

// A step back makes old what is stamped afterwards. A step ahead makes everything old, but our own
// broker believes it only when it starts.
ClockError server_clock_error(const RunState& state) {
  const Duration elapsed = state.now() - Time{};
  const auto restarts = [&](const FaultSpec& fault) {
    return fault.restart_after && may_hit_server(state, fault);
  };
  const bool believes_steps = !state.traits.doubts_wall_clock || state.auditing || elapsed >= 24h ||
                              std::ranges::any_of(state.scenario.faults, restarts);

  ClockError error;
  std::int64_t ppm = 0;
  for (const FaultSpec& fault : state.scenario.faults) {
    if (!may_hit_server(state, fault)) continue;
    if (fault.kind == FaultKind::clock_drift && fault.ppm)
      ppm = std::max(ppm, std::abs(fault.ppm->low));
    if (fault.kind == FaultKind::clock_freeze && fault.lasts)
      error.of_rate = std::min(error.of_rate + std::min(fault.lasts->low, elapsed), elapsed);
    if (fault.kind != FaultKind::clock_step || !fault.by) continue;
    const Duration step = std::clamp(fault.by->low, -longest_expiry, longest_expiry);
    if (step < 0s || believes_steps)
      error.of_steps = std::min(error.of_steps + std::chrono::abs(step), longest_expiry);
  }
  // One clock may be slow while another is fast.
  error.of_rate += (elapsed / 1'000'000 + 1ns) * 2 * ppm;
  return error;
}

bool has_wrong_server_clocks(const RunState& state) {
  return std::ranges::any_of(state.scenario.faults, [&](const FaultSpec& fault) {
    const bool is_of_clock = fault.kind == FaultKind::clock_step ||
                             fault.kind == FaultKind::clock_drift ||
                             fault.kind == FaultKind::clock_freeze;
    return is_of_clock && may_hit_server(state, fault);
  });
}

// A simulated broker also has to report that it has let something expire.
void promise_expiries(const RunState& state, checkers::LogPromises& promises) {
  promises.generations_restart = state.traits.may_restart_generations || state.expired.groups;
  // An empty group without offsets goes at the next check, however young it is.
  if (!state.traits.reports_expiries &&
      if_reached(state, shortest_time(state, "offsets.retention.check.interval.ms", 1ms)))
    promises.generations_restart = true;

  if (!state.traits.reports_expiries || state.expired.producers)
    promises.producer_expiration = if_reached(state, producer_expiration(state));
  if (!state.traits.reports_expiries || state.expired.offsets)
    promises.offsets_retention =
        if_reached(state, shortest_time(state, "offsets.retention.minutes", 1min));

  // A pipeline whose offsets have expired may process its input again.
  if (promises.offsets_retention &&
      !std::ranges::contains(state.spec.checks.forbid, checkers::anomaly::redelivered))
    promises.tolerated.emplace_back(checkers::anomaly::redelivered);
}

}  // namespace faultline::harness
