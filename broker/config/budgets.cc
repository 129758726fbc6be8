#include "broker/config/budgets.h"

#include <algorithm>

namespace faultline {
namespace {

constexpr std::int64_t kibibyte = 1024;
constexpr std::int64_t mebibyte = 1024 * kibibyte;

std::int64_t sum_of(const PoolSizes& pools) {
  return pools.requests + pools.appends + pools.responses + pools.records;
}

void lower(std::int32_t& limit, std::int64_t to) {
  limit = static_cast<std::int32_t>(std::clamp<std::int64_t>(to, 1, limit));
}

}  // namespace

PoolSizes client_pool_sizes(const BrokerConfig& config) {
  const std::int64_t bytes = config.queued_max_request_bytes;
  return {.requests = bytes,
          .appends = bytes / 4,
          .responses = bytes,
          .records = std::max<std::int64_t>(bytes, config.fetch_max_bytes)};
}

std::int64_t consumer_sessions_bytes_max(const BrokerConfig& config) {
  return config.queued_max_request_bytes / 2;
}

// The limit is enough for a broker that leads all of its partitions, each with four followers.
std::int64_t follower_sessions_bytes_max(const BrokerConfig& config) {
  return 4 * fetch_session_bytes_per_partition * config.max_partitions_per_broker;
}

std::int64_t unwritten_bytes_max(const BrokerConfig& config) {
  return config.queued_max_request_bytes + 64 * mebibyte;
}

MemoryBudget memory_budget(const BrokerConfig& config) {
  // One batch check and one search may decompress at the same time, each with its own codec window.
  constexpr std::int64_t decompression = 2 * (128 * mebibyte);
  constexpr std::int64_t program_and_metadata = 128 * mebibyte;
  // A connection has two stacks and its own share of each pool.
  constexpr std::int64_t connection = 128 * kibibyte;
  constexpr std::int64_t partition = 48 * kibibyte;

  // A compaction pass may hold both a decompressed batch and the records that it keeps.
  const std::int64_t cleaner =
      config.log_cleaner_dedupe_buffer_size + config.log_cleaner_threads * (192 * mebibyte);
  const std::int64_t nodes =
      config.is_alone() ? 0 : sum_of(node_pool_sizes) + follower_sessions_bytes_max(config);
  // The memory that aborted transactions take at the limit that `LogCommons` sets.
  constexpr std::int64_t aborted_transactions = 112 * mebibyte;
  const std::int64_t coordinators = config.group_coordinator_max_bytes +
                                    config.transaction_coordinator_max_bytes +
                                    config.share_leader_max_bytes;

  return {.traffic = sum_of(client_pool_sizes(config)) + nodes + unwritten_bytes_max(config) +
                     config.log_cache_bytes + decompression + cleaner +
                     consumer_sessions_bytes_max(config),
          .state = program_and_metadata + connection * config.max_connections +
                   partition * config.max_partitions_per_broker +
                   kibibyte * config.max_segments_per_broker +
                   kibibyte * config.max_producers_per_broker + aborted_transactions +
                   coordinators};
}

void fit_to_descriptors(BrokerConfig& config, std::int64_t descriptors) {
  // These descriptors are for the reactor, the listeners and the quorum's files.
  constexpr std::int64_t for_the_process = 32;
  lower(config.spare_descriptors, descriptors / 32);
  // These descriptors are for the metrics listener and its connections.
  const std::int64_t for_monitoring = config.metrics_listener.empty() ? 0 : 18;
  const std::int64_t shared =
      descriptors - for_the_process - for_monitoring - 4 * std::int64_t{config.spare_descriptors};

  // Connections may use three fifths of the shared descriptors, or more if the partitions need
  // fewer.
  const std::int64_t for_connections =
      std::max(shared * 3 / 5, shared - config.max_partitions_per_broker);
  if (for_connections < config.max_connections) {
    lower(config.max_connections, for_connections);
    lower(config.max_connections_per_ip, for_connections * 3 / 4);
  }
  lower(config.max_partitions_per_broker, shared - config.max_connections);
  lower(config.connection_descriptors, shared - config.max_partitions_per_broker);
}

}  // namespace faultline
