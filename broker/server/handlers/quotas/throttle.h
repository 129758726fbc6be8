// Throttle: the quota state of one connection (KIP-219). The broker does the work, charges it, and
// responds at once with the time that the client should wait. For that time the connection is
// *muted*: the broker reads no request from it.
#pragma once

#include <cstdint>
#include <optional>

#include "base/time.h"

namespace faultline {

class BrokerQuotas;
namespace protocol {
struct RequestHeader;
}  // namespace protocol

struct Throttle {
  /// Null before the first request, and for a peer that is exempt: a node of the cluster, or any
  /// peer of a controller's listener.
  BrokerQuotas* quotas = nullptr;
  bool was_admitted = false;
  /// The request whose response is being built, which gives the client id. A connection builds one
  /// response at a time.
  const protocol::RequestHeader* responding = nullptr;
  /// The run time of the connection's fibers that has not yet been charged to a request.
  Duration run_time{};
  std::optional<Time> muted_until;
  /// The value of ClusterImage::quotas_as_of() when the connection was muted. A quota change
  /// unmutes the connection.
  std::int64_t muted_as_of = 0;
  /// The time when the delay of the last Fetch ends.
  Time next_fetch_at = no_deadline;
};

}  // namespace faultline
