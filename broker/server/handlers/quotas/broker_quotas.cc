#include "broker/server/handlers/quotas/broker_quotas.h"

#include <algorithm>
#include <utility>

#include "broker/quota/address.h"
#include "broker/quota/limits.h"
#include "runtime/sync.h"

namespace faultline {
namespace {

using metadata::QuotaKind;

// The longest time that a new connection may wait for its turn. Kafka uses the same limit.
constexpr Duration connection_wait_max = 1s;
// The interval at which a muted connection checks whether it must still wait.
constexpr Duration mute_check_interval = 1s;

quota::Windows windows_of(const BrokerConfig& config, QuotaKind kind) {
  if (kind == QuotaKind::controller_mutation_rate)
    return {config.controller_quota_window_num,
            std::chrono::seconds(config.controller_quota_window_size_seconds)};
  return {config.quota_window_num, std::chrono::seconds(config.quota_window_size_seconds)};
}

std::string_view user_of(std::string_view principal) {
  constexpr std::string_view type = "User:";
  return principal.starts_with(type) ? principal.substr(type.size()) : principal;
}

/// Recognises the client ids that broker/node uses. A cluster without a key trusts every peer, and
/// can distinguish nodes from clients only by these ids.
bool is_client_id_of_node(std::string_view client_id) {
  return client_id == "replica" || client_id.starts_with("broker-");
}

}  // namespace

Result<> BrokerQuotas::admit(Caller& caller) {
  Throttle& throttle = caller.throttle;
  throttle.run_time += Fiber::current()->take_run_time();
  if (std::exchange(throttle.was_admitted, true)) return {};
  if (!caller.is_node || config_.trusts_all_peers()) throttle.quotas = this;
  return caller.is_node ? Result<>() : admit_connection(caller);
}

// A rejected connection does not count against the quota. Otherwise a client that retries at once
// would never be admitted.
Result<> BrokerQuotas::admit_connection(const Caller& caller) {
  constexpr QuotaKind kind = QuotaKind::connection_creation_rate;
  const auto take_turn = [](const Meter& meter, const char* what) -> Result<> {
    const bool admitted = meter.bucket.try_charge(meter.now, 1, meter.limit, connection_wait_max);
    // The wait before the close slows down a client that connects again at once.
    const Duration wait = admitted ? meter.delay() : connection_wait_max;
    if (wait > Duration()) TRY(sleep_until(after(meter.now, wait)));
    return admitted
               ? Result<>()
               : Error(Errc::timed_out, std::string("new connections come faster than ") + what);
  };

  if (const metadata::QuotaTable& quotas = image_.quotas(kind); !quotas.empty()) {
    const std::string address = quota::canonical_address(caller.host).value_or(caller.host);
    if (const std::optional<quota::Rule> rule = quota::rule_for_address(quotas, address))
      TRY(take_turn(meter_of(kind, *rule), "the connection_creation_rate of this address"));
  }

  if (config_.max_connection_creation_rate == INT32_MAX) return {};
  const quota::Limit limit =
      quota::limit_of(kind, config_.max_connection_creation_rate, windows_of(config_, kind));
  return take_turn({all_connections_, limit, env_.clock.now()}, "max.connection.creation.rate");
}

BrokerQuotas::Meter BrokerQuotas::meter_of(QuotaKind kind, const quota::Rule& rule) {
  const Time now = env_.clock.now();
  return {budgets_[static_cast<std::size_t>(kind)].bucket_of(rule, now),
          quota::limit_of(kind, rule.value, windows_of(config_, kind)), now};
}

std::optional<BrokerQuotas::Meter> BrokerQuotas::meter(const Caller& caller,
                                                       std::string_view client_id, QuotaKind kind) {
  const metadata::QuotaTable& quotas = image_.quotas(kind);
  if (quotas.empty() || (caller.is_node && is_client_id_of_node(client_id))) return std::nullopt;
  const std::optional<quota::Rule> rule =
      quota::rule_for_client(quotas, user_of(caller.principal), client_id);
  if (!rule) return std::nullopt;
  return meter_of(kind, *rule);
}

share::Allowance BrokerQuotas::charge_letters(const share::Payer& payer, std::size_t bytes) {
  constexpr QuotaKind kind = QuotaKind::producer_byte_rate;
  const std::optional<quota::Rule> rule =
      quota::rule_for_client(image_.quotas(kind), user_of(payer.principal), payer.client_id);
  if (!rule) return {};
  const Meter meter = meter_of(kind, *rule);
  const Duration delay = meter.charge(static_cast<std::int64_t>(bytes));
  const std::int64_t available = meter.bucket.available(meter.now, meter.limit);
  return {delay, static_cast<std::size_t>(std::max<std::int64_t>(available, 0))};
}

void BrokerQuotas::mute(Caller& caller, Duration delay) const {
  if (delay <= Duration()) return;
  Throttle& throttle = caller.throttle;
  const Time until = after(env_.clock.now(), delay);
  const bool is_muted = throttle.muted_until && throttle.muted_as_of == image_.quotas_as_of();
  throttle.muted_until = is_muted ? std::max(until, *throttle.muted_until) : until;
  throttle.muted_as_of = image_.quotas_as_of();
}

// A disconnected peer should not hold a connection slot for its whole delay. But a producer with
// acks=0 may close its connection while records are still in the socket. So the broker keeps
// reading such a peer's requests, one per `mute_check_interval`.
Result<> BrokerQuotas::wait_unmuted(Caller& caller) const {
  Throttle& throttle = caller.throttle;
  while (throttle.muted_until && env_.clock.now() < *throttle.muted_until &&
         throttle.muted_as_of == image_.quotas_as_of()) {
    TRY(sleep_until(std::min(*throttle.muted_until, after(env_.clock.now(), mute_check_interval))));
    if (caller.stream.peer_has_ended()) break;
  }
  throttle.muted_until.reset();
  return {};
}

std::int32_t BrokerQuotas::finish_request(Caller& caller, std::string_view client_id) {
  Throttle& throttle = caller.throttle;
  const Duration run_time =
      std::exchange(throttle.run_time, {}) + Fiber::current()->take_run_time();
  if (const std::optional<Meter> time = meter(caller, client_id, QuotaKind::request_percentage))
    mute(caller, time->charge(run_time.count()));
  if (!throttle.muted_until || throttle.muted_as_of != image_.quotas_as_of()) return 0;
  const Duration left = std::max(*throttle.muted_until - env_.clock.now(), Duration());
  return static_cast<std::int32_t>(std::chrono::ceil<std::chrono::milliseconds>(left).count());
}

std::optional<BrokerQuotas::Meter> meter_for(const Caller& caller, std::string_view client_id,
                                             QuotaKind kind) {
  if (caller.throttle.quotas == nullptr) return std::nullopt;
  return caller.throttle.quotas->meter(caller, client_id, kind);
}

void charge_produced(Caller& caller, const protocol::RequestHeader& header, std::size_t bytes) {
  if (const auto meter = meter_for(caller, client_id_of(header), QuotaKind::producer_byte_rate))
    caller.throttle.quotas->mute(caller, meter->charge(static_cast<std::int64_t>(bytes)));
}

std::int32_t throttle_time_ms(Caller& caller, const protocol::RequestHeader& header) {
  return caller.throttle.quotas == nullptr
             ? 0
             : caller.throttle.quotas->finish_request(caller, client_id_of(header));
}

}  // namespace faultline
