#include "broker/config/budgets.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "broker/protocol/record.h"

namespace faultline {
namespace {

constexpr std::int64_t kibibyte = 1024;
constexpr std::int64_t mebibyte = 1024 * kibibyte;

// A connection has two stacks and its own share of each pool.
constexpr std::int64_t connection_bytes = 128 * kibibyte;
constexpr std::int64_t partition_bytes = 48 * kibibyte;
constexpr std::int64_t aborted_transaction_bytes = 112;
constexpr std::int64_t usual_aborted_transactions = 1'000'000;

// The memory of a broker that serves nothing, and the lowest limit in which one can work.
constexpr std::int64_t idle_bytes = 24 * mebibyte;
constexpr std::int64_t memory_limit_bytes_min = 64 * mebibyte;

/// Returns `wanted` bytes, or one of `parts` equal shares of the memory limit if that is less.
std::int64_t within_share(const BrokerConfig& config, std::int64_t wanted, std::int64_t parts) {
  if (!config.memory_limit_bytes) return wanted;
  return std::min(wanted, (*config.memory_limit_bytes - idle_bytes) / parts);
}

/// Returns the size from which the pools of clients are derived. Under a memory limit it may be
/// less than the largest request, which a pool grants when nothing else is in it.
std::int64_t client_pool_bytes(const BrokerConfig& config) {
  if (config.stated_keys.contains("queued.max.request.bytes"))
    return config.queued_max_request_bytes;
  return within_share(config, config.queued_max_request_bytes, 20);
}

std::int64_t sum_of(const PoolSizes& pools) {
  return pools.requests + pools.appends + pools.responses + pools.records;
}

void lower(std::int32_t& limit, std::int64_t to) {
  limit = static_cast<std::int32_t>(std::clamp<std::int64_t>(to, 1, limit));
}

}  // namespace

PoolSizes client_pool_sizes(const BrokerConfig& config) {
  const std::int64_t bytes = client_pool_bytes(config);
  return {.requests = bytes,
          .appends = bytes / 4,
          .responses = bytes,
          .records = std::max<std::int64_t>(bytes, config.fetch_max_bytes)};
}

PoolSizes node_pool_sizes(const BrokerConfig& config) {
  const std::int64_t bytes = within_share(config, 128 * mebibyte, 24);
  return {.requests = bytes / 2, .appends = 0, .responses = bytes, .records = bytes};
}

std::int64_t consumer_sessions_bytes_max(const BrokerConfig& config) {
  return client_pool_bytes(config) / 2;
}

// The limit is enough for a broker that leads all of its partitions, each with four followers.
std::int64_t follower_sessions_bytes_max(const BrokerConfig& config) {
  return 4 * fetch_session_bytes_per_partition * config.max_partitions_per_broker;
}

// The limit is above what requests may hold, so that a client waits for the pool before any of its
// appends is refused.
std::int64_t unwritten_bytes_max(const BrokerConfig& config) {
  return config.queued_max_request_bytes + within_share(config, 64 * mebibyte, 10);
}

std::int64_t decompressed_bytes_max(const BrokerConfig& config) {
  constexpr auto usual = static_cast<std::int64_t>(protocol::decompressed_bytes_max_default);
  // Compression must not make a batch of message.max.bytes unacceptable.
  return std::min(usual, std::max<std::int64_t>(within_share(config, usual, 14),
                                                config.topic_defaults.max_message_bytes));
}

std::int64_t aborted_transactions_max(const BrokerConfig& config) {
  const std::int64_t bytes = usual_aborted_transactions * aborted_transaction_bytes;
  return within_share(config, bytes, 32) / aborted_transaction_bytes;
}

MemoryBudget memory_budget(const BrokerConfig& config) {
  // One batch check and one search may decompress at the same time, each with its own codec window.
  const std::int64_t decompression = 2 * (2 * decompressed_bytes_max(config));
  constexpr std::int64_t program_and_metadata = 128 * mebibyte;

  // A compaction pass may hold both a decompressed batch and the records that it keeps.
  const std::int64_t cleaner = config.log_cleaner_dedupe_buffer_size +
                               config.log_cleaner_threads * (3 * decompressed_bytes_max(config));
  const std::int64_t nodes =
      config.is_alone() ? 0 : sum_of(node_pool_sizes(config)) + follower_sessions_bytes_max(config);
  const std::int64_t aborted_transactions = within_share(config, 112 * mebibyte, 32);
  const std::int64_t coordinators = config.group_coordinator_max_bytes +
                                    config.transaction_coordinator_max_bytes +
                                    config.share_leader_max_bytes;

  return {.traffic = sum_of(client_pool_sizes(config)) + nodes + unwritten_bytes_max(config) +
                     config.log_cache_bytes + decompression + cleaner +
                     consumer_sessions_bytes_max(config),
          .state = program_and_metadata + connection_bytes * config.max_connections +
                   partition_bytes * config.max_partitions_per_broker +
                   kibibyte * config.max_segments_per_broker +
                   kibibyte * config.max_producers_per_broker + aborted_transactions +
                   coordinators};
}

// The shares add up to more than the limit. Each bounds the worst case of one use, and shares that
// fitted all worst cases at once would refuse ordinary loads in a container that is mostly empty.
Result<> fit_to_memory(BrokerConfig& config, std::int64_t limit_bytes) {
  if (const MemoryBudget all = memory_budget(config); all.traffic + all.state <= limit_bytes)
    return {};
  if (limit_bytes < memory_limit_bytes_min) {
    return Error(Errc::invalid_argument,
                 fmt::format("this broker may use {} MiB of memory, but needs {} MiB. Raise the "
                             "memory limit of its container or service",
                             limit_bytes / mebibyte, memory_limit_bytes_min / mebibyte));
  }

  config.memory_limit_bytes = limit_bytes;
  const auto share = [&](std::int64_t parts) { return within_share(config, INT64_MAX, parts); };
  const auto fit = [&]<class Number>(std::string_view key, Number& value, std::int64_t to) {
    if (!config.stated_keys.contains(key))
      value = static_cast<Number>(std::min<std::int64_t>(value, to));
  };

  const std::int64_t one_message =
      std::max<std::int64_t>(config.topic_defaults.max_message_bytes,
                             config.controller_quorum_fetch_max_bytes) +
      mebibyte;
  fit("socket.request.max.bytes", config.socket_request_max_bytes, std::max(share(4), one_message));
  fit("queued.max.request.bytes", config.queued_max_request_bytes,
      std::max<std::int64_t>(client_pool_bytes(config), config.socket_request_max_bytes));
  fit("fetch.max.bytes", config.fetch_max_bytes, client_pool_bytes(config) / 2);
  fit("replica.fetch.response.max.bytes", config.replica_fetch_response_max_bytes, share(64));
  fit("log.cache.bytes", config.log_cache_bytes, share(16));
  fit("log.cleaner.dedupe.buffer.size", config.log_cleaner_dedupe_buffer_size, share(32));
  fit("metadata.log.max.record.bytes.between.snapshots",
      config.metadata_log_max_record_bytes_between_snapshots, share(32));

  fit("max.connections", config.max_connections, share(2) / connection_bytes);
  // The controller enforces its own value for all brokers. A dedicated one does not know their
  // memory, and a broker with a lower value would not create the replicas that it is given.
  if (config.has_broker_role() && config.has_controller_role())
    fit("max.partitions.per.broker", config.max_partitions_per_broker, share(3) / partition_bytes);
  fit("max.segments.per.broker", config.max_segments_per_broker, share(16) / kibibyte);
  fit("max.producers.per.broker", config.max_producers_per_broker, share(8) / kibibyte);
  fit("group.coordinator.max.bytes", config.group_coordinator_max_bytes, share(12));
  fit("transaction.coordinator.max.bytes", config.transaction_coordinator_max_bytes, share(24));
  fit("share.leader.max.bytes", config.share_leader_max_bytes, share(24));
  return {};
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
