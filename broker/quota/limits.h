// Converts the value of a quota, which is a floating-point number in Kafka's unit, to the integers
// of its token bucket.
//
//   kind                        a unit is
//   the two byte rates          a byte
//   request_percentage          a nanosecond of the broker's thread
//   controller_mutation_rate    a millionth of a partition
//   connection_creation_rate    a connection
#pragma once

#include <cstdint>

#include "broker/metadata/client_quotas.h"
#include "broker/quota/token_bucket.h"

namespace faultline::quota {

inline constexpr std::int64_t units_per_partition = 1'000'000;

/// The settings quota.window.num and quota.window.size.seconds, or their controller.quota
/// equivalents.
struct Windows {
  std::int32_t count = 11;
  Duration size = 1s;
};

/// Requires: `value` is finite and above 0.
Limit limit_of(metadata::QuotaKind kind, double value, const Windows& windows);

}  // namespace faultline::quota
