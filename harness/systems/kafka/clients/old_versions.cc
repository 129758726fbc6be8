#include "harness/systems/kafka/clients/old_versions.h"

#include <array>

#include "broker/protocol/api.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;

// The oldest version of each API that has all features that the workloads need. JoinGroup is not
// listed. Before version 9, a restarted static leader is not told that it leads (KIP-814), so it
// never finishes a cooperative rebalance that it had begun.
constexpr auto oldest_versions = std::to_array<std::pair<ApiKey, protocol::Version>>({
    {ApiKey::fetch, 10},        // zstd
    {ApiKey::list_offsets, 4},  // leader epochs
    {ApiKey::metadata, 10},     // topic ids
    {ApiKey::sync_group, 3},    // static members (also for Heartbeat)
    {ApiKey::heartbeat, 3},
    {ApiKey::leave_group, 0},
    {ApiKey::find_coordinator, 1},  // transaction coordinators
    {ApiKey::offset_fetch, 7},      // require_stable
    {ApiKey::init_producer_id, 3},  // KIP-360
    {ApiKey::add_partitions_to_txn, 0},
    {ApiKey::add_offsets_to_txn, 0},
});

}  // namespace

void sample_versions(client::ConnectionConfig& config, RandomStream random) {
  for (const auto& [api, oldest] : oldest_versions) {
    const std::int64_t version =
        random.between(std::int64_t{oldest}, std::int64_t{protocol::api_info(api).max_version});
    config.versions_max[static_cast<std::int16_t>(api)] = static_cast<std::int16_t>(version);
  }
}

}  // namespace faultline::harness
