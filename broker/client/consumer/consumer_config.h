// The settings of a consumer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "broker/client/config.h"
#include "broker/client/offsets.h"

namespace faultline::client {

/// Where to continue when there is no position, or it is not in the log any more.
enum class OffsetReset : std::uint8_t { latest, earliest, none };

struct ConsumerConfig {
  ClusterConfig cluster;
  /// The consumer reads from a replica in this rack if the rack has one (client.rack, KIP-392).
  std::string rack;
  OffsetReset offset_reset = OffsetReset::latest;     // auto.offset.reset
  Isolation isolation = Isolation::read_uncommitted;  // isolation.level
  std::size_t fetch_bytes_min = 1;                    // fetch.min.bytes
  std::size_t fetch_bytes_max = 50 << 20;             // fetch.max.bytes
  std::size_t partition_bytes_max = 1 << 20;          // max.partition.fetch.bytes
  Duration fetch_wait_max{500ms};                     // fetch.max.wait.ms
  /// With at least this many assigned partitions, the consumer asks for fetch sessions (KIP-227).
  /// With fewer, listing them all costs less than keeping a session.
  std::size_t session_partitions_min = 32;
  /// The consumer refuses a batch that decompresses to more than this size.
  std::size_t decompressed_batch_bytes_max = 256 << 20;

  /// Errors: invalid_argument; the detail names the setting.
  Result<> validate() const;
};

}  // namespace faultline::client
