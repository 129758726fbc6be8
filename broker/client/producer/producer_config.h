// The settings of a producer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "broker/client/config.h"
#include "broker/protocol/compression.h"

namespace faultline::client {

struct ProducerConfig {
  ClusterConfig cluster;
  /// The replicas that must acknowledge a write (acks): 0 for none, 1 for the leader, and -1 for
  /// all in-sync replicas ("all").
  std::int16_t acks = -1;
  protocol::Codec compression = protocol::Codec::none;  // compression.type
  std::size_t batch_bytes = 16384;                      // batch.size
  Duration linger{0};                                   // linger.ms
  /// The size limit of a request, and also of a single record (max.request.size).
  std::size_t request_bytes_max = 1 << 20;
  std::size_t buffer_bytes = 32 << 20;  // buffer.memory
  Duration block_max{60s};              // max.block.ms
  Duration delivery_timeout{120s};      // delivery.timeout.ms
  std::uint32_t retries = INT32_MAX;    // retries
  /// Idempotence is on by default if acks and retries allow it (enable.idempotence).
  std::optional<bool> idempotence;
  std::uint32_t requests_in_flight_max = 5;  // max.in.flight.requests.per.connection

  /// Whether records are written once, whatever happens to requests and responses.
  bool idempotent() const { return idempotence.value_or(acks == -1 && retries > 0); }

  /// Errors: invalid_argument; the detail names the setting.
  Result<> validate() const;
};

}  // namespace faultline::client
