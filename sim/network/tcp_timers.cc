// The timers with which Linux gives up a connection: keep-alive, TCP_USER_TIMEOUT and the limit of
// retransmissions (tcp(7), and net/ipv4/tcp_timer.c). Only the sockets of supervised programs have
// them.
//
// A half has one timer, which computes what is due when it fires. So traffic only updates a few
// times, and makes no events. A probe that is answered takes no time.
#include <algorithm>

#include "base/check.h"
#include "sim/network/internet.h"

namespace faultline::sim {
namespace {

constexpr Duration retransmission_min = 200ms;         // TCP_RTO_MIN
constexpr Duration retransmission_max = 120s;          // TCP_RTO_MAX
constexpr Duration retransmissions_total = 924'600ms;  // This follows from tcp_retries2 = 15.
constexpr Duration closed_socket_lifetime = 60s;       // tcp_fin_timeout

Duration unanswered_max(const TcpTimers& timers) {
  return timers.user_timeout > Duration{} ? timers.user_timeout : retransmissions_total;
}

Time probe_of_window(const TimedHalf& timed) {
  const Time last = std::max(timed.probed_at, timed.blocked_since);
  return last + std::clamp(last - timed.blocked_since, retransmission_min, retransmission_max);
}

// A peer that answers may keep its window closed for ever, unless there is a user timeout.
Time end_of_closed_window(const TimedHalf& timed) {
  const bool has_limit = timed.timers.user_timeout > Duration{};
  const Time since =
      has_limit ? timed.blocked_since : std::max(timed.blocked_since, timed.heard_at);
  return since + unanswered_max(timed.timers);
}

Time probe_of_silence(const TimedHalf& timed) {
  return timed.probes == 0 ? timed.heard_at + timed.timers.idle
                           : timed.probed_at + timed.timers.interval;
}

bool has_probed_enough(const TimedHalf& timed, Time now) {
  const TcpTimers& timers = timed.timers;
  if (timers.user_timeout == Duration{}) return timed.probes >= timers.probes;
  return timed.probes > 0 && now - timed.heard_at >= timers.user_timeout;
}

Time next_tcp_timer(const Connection& connection, std::size_t side) {
  const Half& half = connection.half[side];
  if (!half.timed || half.broken || !half.attached) return no_deadline;

  const TimedHalf& timed = *half.timed;
  if (timed.unanswered_since != no_deadline)
    return timed.unanswered_since + unanswered_max(timed.timers);
  if (timed.blocked_since != no_deadline)
    return std::min(probe_of_window(timed), end_of_closed_window(timed));
  const bool is_over = half.write_shut && connection.pipe[1 - side].ended;
  return timed.timers.keeps_alive && !is_over ? probe_of_silence(timed) : no_deadline;
}

}  // namespace

void Internet::set_timers(Connection& connection, std::size_t side, const TcpTimers& timers) {
  std::optional<TimedHalf>& timed = connection.half[side].timed;
  if (!timed) timed = TimedHalf{.heard_at = kernel_.now};
  if (timers.keeps_alive && !timed->timers.keeps_alive) hear(connection, side);
  timed->timers = timers;
  arm_timer(connection, side);
}

void Internet::set_blocked(Connection& connection, std::size_t side, bool is_blocked) {
  std::optional<TimedHalf>& timed = connection.half[side].timed;
  if (!timed) return;
  timed->blocked_since = is_blocked ? kernel_.now : no_deadline;
  arm_timer(connection, side);
}

void Internet::expect_acknowledgement(Connection& connection, std::size_t side) {
  TimedHalf& timed = *connection.half[side].timed;
  timed.unanswered_since = std::min(timed.unanswered_since, kernel_.now);
  arm_timer(connection, side);
}

void Internet::hear(Connection& connection, std::size_t side) {
  std::optional<TimedHalf>& timed = connection.half[side].timed;
  if (!timed) return;
  timed->heard_at = kernel_.now;
  timed->probes = 0;
}

// The peer's kernel acknowledges what has arrived from `side`.
void Internet::confirm_arrival(Connection& connection, std::size_t side) {
  std::optional<TimedHalf>& timed = connection.half[side].timed;
  if (!timed || connection.pipe[1 - side].link->blocked()) return;
  hear(connection, side);
  timed->unanswered_since = connection.pipe[side].segments.empty() ? no_deadline : kernel_.now;
  arm_timer(connection, side);
}

// Only the acknowledgement was lost, so the sender transmits again what has already arrived.
void Internet::repeat_unanswered(Connection& connection, std::size_t side) {
  const Half& half = connection.half[side];
  const bool is_unanswered = half.timed && half.timed->unanswered_since != no_deadline;
  if (!is_unanswered || half.broken || !half.attached || !connection.pipe[side].segments.empty())
    return;
  if (probe(connection, side)) confirm_arrival(connection, side);
}

// Returns whether the peer acknowledges the probe. A machine without that socket sends a reset.
bool Internet::probe(Connection& connection, std::size_t side) {
  const Half& peer = connection.half[1 - side];
  for (Pipe& pipe : connection.pipe) pipe.link->use.packet = kernel_.now;
  const bool is_cut = connection.pipe[0].link->blocked() || connection.pipe[1].link->blocked();
  if (connection.forgotten || is_cut || !host(peer.host).up) return false;

  const bool has_expired = connection.pipe[1 - side].ended &&
                           after(peer.closed_at, closed_socket_lifetime) <= kernel_.now;
  if (!peer.machine_lost && !peer.broken && !has_expired) return true;
  send_reset(connection, 1 - side, peer.machine_lost || peer.injected);
  return false;
}

void Internet::arm_timer(Connection& connection, std::size_t side) {
  const Time due = std::max(next_tcp_timer(connection, side), kernel_.now);
  TimedHalf& timed = *connection.half[side].timed;
  if (due >= timed.armed_for) return;
  timed.armed_for = due;
  kernel_.at(due, EventKind::tcp_timer, connection.slot * 2 + static_cast<std::uint32_t>(side),
             connection.generation);
}

void Internet::on_tcp_timer(std::uint32_t target, std::uint32_t generation) {
  Connection& connection = connections_[target / 2];
  const std::size_t side = target % 2;
  if (!connection.in_use || connection.generation != generation) return;
  ENSURE(connection.half[side].timed.has_value());
  TimedHalf& timed = *connection.half[side].timed;
  if (timed.armed_for != kernel_.now) return;

  timed.armed_for = no_deadline;
  if (next_tcp_timer(connection, side) <= kernel_.now) fire_timer(connection, side);
  arm_timer(connection, side);
}

void Internet::fire_timer(Connection& connection, std::size_t side) {
  Half& half = connection.half[side];
  TimedHalf& timed = *half.timed;
  const bool is_blocked = timed.blocked_since != no_deadline;
  const bool has_waited_enough = is_blocked ? end_of_closed_window(timed) <= kernel_.now
                                            : has_probed_enough(timed, kernel_.now);

  if (timed.unanswered_since != no_deadline || has_waited_enough) {
    timed.has_given_up = true;
    // What has arrived at the peer stays readable there.
    half.broken = half.injected = true;
    kernel_.record(half.host, TraceKind::reset, connection.serial);
    clear_pipe(connection.pipe[side], /*keep_arrived=*/true);
    return wake_half(connection, side);
  }

  timed.probed_at = kernel_.now;
  if (!is_blocked) ++timed.probes;
  if (!probe(connection, side)) return;
  hear(connection, side);
  hear(connection, 1 - side);
}

}  // namespace faultline::sim
