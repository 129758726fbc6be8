#include "harness/systems/kafka/workloads/old_versions.h"

#include <array>

#include "broker/protocol/api.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;

// The oldest version that has all that the workloads rely on. JoinGroup is missing: before version 9 a static leader that
// restarts is not told that it leads (KIP-814), and a cooperative rebalance that it had begun is never finished.
constexpr auto oldest_versions = std::to_array<std::pair<ApiKey, protocol::Version>>({
    {ApiKey::fetch, 10},        // zstd
    {ApiKey::list_offsets, 4},  // leader epochs
    {ApiKey::metadata, 10},     // topic ids
    {ApiKey::sync_group, 3},    // static members, as the next one
    {ApiKey::heartbeat, 3},
    {ApiKey::leave_group, 0},
    {ApiKey::find_coordinator, 1},  // of transactions
    {ApiKey::offset_fetch, 7},      // require_stable
    {ApiKey::init_producer_id, 3},  // KIP-360
    {ApiKey::add_partitions_to_txn, 0},
    {ApiKey::add_offsets_to_txn, 0},
});

}  // namespace

void draw_versions(client::ConnectionConfig& config, RandomStream random) {
  for (const auto& [api, oldest] : oldest_versions) {
    const std::int64_t version = random.between(std::int64_t{oldest}, std::int64_t{protocol::api_info(api).max_version});
    config.versions_max[static_cast<std::int16_t>(api)] = static_cast<std::int16_t>(version);
  }
}

}  // namespace faultline::harness
