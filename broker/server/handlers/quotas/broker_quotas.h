// BrokerQuotas holds the budgets of all clients of one broker, and implements the request steps
// that use those budgets. Each broker counts independently. If no quota of the relevant kind is
// set, a step only checks an empty table. It reads no clock and allocates nothing.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "broker/config/broker_config.h"
#include "broker/metadata/image.h"
#include "broker/protocol/frame.h"
#include "broker/quota/budgets.h"
#include "broker/server/handlers/caller.h"
#include "broker/share/payer.h"
#include "runtime/env.h"

namespace faultline {

class BrokerQuotas {
 public:
  /// A client's current budget. It is valid until the fiber suspends or asks for another Meter.
  struct Meter {
    quota::TokenBucket& bucket;
    quota::Limit limit;
    Time now;

    Duration charge(std::int64_t units) const { return bucket.charge(now, units, limit); }
    Duration delay() const { return bucket.delay(now, limit); }
  };

  /// All arguments outlive this object, which sees later changes to them.
  BrokerQuotas(Env& env, const BrokerConfig& config, const metadata::ClusterImage& image)
      : env_(env), config_(config), image_(image) {}

  /// Call this from the reading fiber before each request. If new connections arrive too fast, a
  /// connection's first request waits for up to a second (KIP-612). Errors: timed_out (they arrive
  /// even faster, so the connection must be closed), cancelled.
  Result<> admit(Caller& caller);

  /// Returns nothing if the caller has no such quota.
  std::optional<Meter> meter(const Caller& caller, std::string_view client_id,
                             metadata::QuotaKind kind);
  /// See share::ChargeLetters.
  share::Allowance charge_letters(const share::Payer& payer, std::size_t bytes);
  /// Stops reading the caller's requests for `delay`. If there are several delays, the longest
  /// applies.
  void mute(Caller& caller, Duration delay) const;
  /// Suspends while the connection is muted. Errors: cancelled.
  Result<> wait_unmuted(Caller& caller) const;

  /// Charges the connection's processing time (KIP-124). Call this when the response is ready.
  /// Returns the response's throttle_time_ms, which is how long the connection remains muted.
  std::int32_t finish_request(Caller& caller, std::string_view client_id);

 private:
  Meter meter_of(metadata::QuotaKind kind, const quota::Rule& rule);
  Result<> admit_connection(const Caller& caller);

  // These members never change.
  Env& env_;
  const BrokerConfig& config_;
  const metadata::ClusterImage& image_;
  // These members change, and exist only in memory.
  std::array<quota::Budgets, metadata::quota_kind_count> budgets_;
  quota::TokenBucket all_connections_;
};

inline std::string_view client_id_of(const protocol::RequestHeader& header) {
  return header.client_id ? std::string_view(*header.client_id) : std::string_view();
}

/// Like BrokerQuotas::meter(), but returns nothing for an exempt caller.
std::optional<BrokerQuotas::Meter> meter_for(const Caller& caller, std::string_view client_id,
                                             metadata::QuotaKind kind);

/// Charges a Produce request (KIP-13). Call it before the connection's next request is read.
void charge_produced(Caller& caller, const protocol::RequestHeader& header, std::size_t bytes);

/// Like BrokerQuotas::finish_request(), but returns 0 for an exempt caller.
std::int32_t throttle_time_ms(Caller& caller, const protocol::RequestHeader& header);

}  // namespace faultline
