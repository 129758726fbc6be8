// Derives a broker's memory and descriptor budgets from its settings
// (docs/guides/servers/limits.md).
#pragma once

#include <cstdint>

#include "broker/config/broker_config.h"

namespace faultline {

/// The size in bytes of each pool in broker/server/handlers/peer_memory.h.
struct PoolSizes {
  std::int64_t requests = 0;
  std::int64_t appends = 0;
  std::int64_t responses = 0;
  std::int64_t records = 0;
};
PoolSizes client_pool_sizes(const BrokerConfig& config);
PoolSizes node_pool_sizes(const BrokerConfig& config);

/// The bytes that a fetch session is charged per partition: the partition's entry, and its share of
/// the request that is being served.
inline constexpr std::int64_t fetch_session_bytes_per_partition = 768;
/// The byte limits for all fetch sessions of consumers, and for all fetch sessions of followers.
std::int64_t consumer_sessions_bytes_max(const BrokerConfig& config);
std::int64_t follower_sessions_bytes_max(const BrokerConfig& config);

/// Returns the byte limit for batches that are appended but still wait for the disk.
std::int64_t unwritten_bytes_max(const BrokerConfig& config);
/// Returns the size that a producer's batch may have when it is decompressed.
std::int64_t decompressed_bytes_max(const BrokerConfig& config);
/// Returns how many aborted transactions all logs together may remember.
std::int64_t aborted_transactions_max(const BrokerConfig& config);

/// The most memory that a process needs when all of its limits are reached at once, in bytes.
struct MemoryBudget {
  std::int64_t traffic = 0;  // The memory for requests, responses and their records.
  /// The memory for connections, partitions, segments, producers and metadata.
  std::int64_t state = 0;
};
MemoryBudget memory_budget(const BrokerConfig& config);

/// Lowers each budget that is not among `config.stated_keys` to its share of `limit_bytes`. Changes
/// nothing if memory_budget() fits into that limit. Requires: `config` is valid, and it stays so.
/// Errors: invalid_argument, if a broker cannot work in the limit.
Result<> fit_to_memory(BrokerConfig& config, std::int64_t limit_bytes);

/// Lowers the limits on connections and partitions so that the process needs at most `descriptors`
/// file descriptors. Reserves `spare_descriptors` for each of four uses:
/// - connections on probation;
/// - old segments that are being read;
/// - segments that wait for their last sync;
/// - connections to other nodes, and briefly opened files.
void fit_to_descriptors(BrokerConfig& config, std::int64_t descriptors);

}  // namespace faultline
