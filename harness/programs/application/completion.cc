#include "harness/programs/application/completion.h"

#include <algorithm>

#include "harness/programs/application/observation.h"

namespace faultline::harness {
namespace {

// The network traffic does not reveal these timeouts, so the harness assumes the longest defaults
// of the common clients.
constexpr Duration request_timeout = 60s;  // This is librdkafka's socket.timeout.ms.
// This is librdkafka's message.timeout.ms, and the metadata.max.age.ms of most clients.
constexpr Duration delivery_timeout = 5min;
constexpr Duration margin = 10s;
// Kafka Streams once asked for a rebalance timeout of 24 days.
constexpr Duration client_timeout_max = 15min;

constexpr Duration surplus_time = 2s;
constexpr Duration real_time_wait = 5s;
constexpr Duration first_real_time_wait = 35s;  // Kafka Streams writes its results every 30 s.

}  // namespace

WaitLimits wait_limits_for(const Observation* baseline, bool in_real_time) {
  const ClientTimeouts timeouts = baseline != nullptr ? baseline->wire.timeouts : ClientTimeouts();
  const Duration own_wait = baseline != nullptr ? baseline->longest_wait() : Duration{};
  const Duration session = timeouts.session_or_default();
  const Duration longest =
      std::max({delivery_timeout, 2 * session, timeouts.rebalance, timeouts.transaction});

  WaitLimits limits{
      .surplus = 2 * own_wait + surplus_time,
      .retry = own_wait + request_timeout + margin,
      .commit = own_wait + session + 3 * margin,
      .send = own_wait + delivery_timeout + margin,
      .standstill = own_wait + std::max(session, timeouts.transaction) + request_timeout + margin,
      .stall = own_wait + std::min(longest, client_timeout_max) + 3 * margin};
  // The first run does not know how long the program holds its records.
  if (baseline == nullptr) limits.stall *= 2;
  if (in_real_time) limits.retry = limits.send = 2 * own_wait + real_time_wait;
  if (in_real_time && baseline == nullptr) limits.send = first_real_time_wait;
  return limits;
}

Completion completion_of(const ProgramStatus& status, const WaitLimits& limits) {
  if (status.has_finished) return Completion::done;
  const bool is_overdue = status.standstill >= limits.stall;
  const Completion otherwise = is_overdue ? Completion::stalled : Completion::working;
  if (!status.has_input_ended) return otherwise;

  if (!status.has_consumed_input) {
    // Requiring silence keeps a program that endlessly repeats its work from counting as done.
    const bool lacks_only_commit = status.has_all_output && status.silence >= limits.commit;
    return lacks_only_commit ? Completion::done : otherwise;
  }

  Duration wait = status.may_hold_records ? limits.send : limits.retry;
  if (status.has_all_output) wait = status.may_send_again ? limits.retry : limits.surplus;
  if (status.has_all_output && !status.forbids_surplus) wait = {};
  return status.silence >= wait || is_overdue ? Completion::done : Completion::working;
}

}  // namespace faultline::harness
