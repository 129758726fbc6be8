// Helpers that build common test requests and extract the relevant parts of the responses.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "raw_client.h"

namespace faultline {

// The last Fetch version that uses topic names, and the first that uses topic ids.
inline constexpr Version fetch_by_name = 12;
inline constexpr Version fetch_by_id = 13;
inline constexpr Version newest_produce = 12;

// The special timestamps of ListOffsets, and the resource type for configuration requests.
inline constexpr std::int64_t latest = -1;
inline constexpr std::int64_t earliest = -2;
inline constexpr std::int8_t topic_resource = 2;

/// Returns a batch with one record for each value, all with the same timestamp.
Slice batch_of(const std::vector<std::string>& values,
               std::int64_t timestamp_ms = 1'700'000'000'000,
               const protocol::BatchOptions& options = {});

protocol::ProduceRequest produce_request(const std::string& topic, std::int32_t partition,
                                         Slice batch, std::int16_t acks = -1,
                                         std::int32_t timeout_ms = 30'000);
protocol::ProduceResponse::Topic::Partition only(const protocol::ProduceResponse& response);
/// Produces to a partition, and returns that partition's result.
protocol::ProduceResponse::Topic::Partition produce(RawClient& client, const std::string& topic,
                                                    std::int32_t partition, Slice batch,
                                                    std::int16_t acks = -1,
                                                    Version version = newest_produce);

struct FetchLimits {
  std::int32_t max_wait_ms = 0;
  std::int32_t min_bytes = 1;
  std::int32_t max_bytes = 50 << 20;
  std::int32_t partition_max_bytes = 1 << 20;
};
protocol::FetchRequest::Topic::Partition at_offset(std::int32_t partition, std::int64_t offset,
                                                   const FetchLimits& limits = {});
protocol::FetchRequest fetch_request(const std::string& topic, std::int32_t partition,
                                     std::int64_t offset, const FetchLimits& limits = {});
protocol::FetchResponse::Topic::Partition only(const protocol::FetchResponse& response);
/// Returns the records in a response's complete batches as text.
std::vector<std::string> values_of(const protocol::Records& records);
std::vector<std::string> values_of(const protocol::FetchResponse& response);

ErrorCode create_topic(RawClient& client, const std::string& topic, std::int32_t partitions = 1,
                       const std::map<std::string, std::string>& configs = {});
ErrorCode delete_topic(RawClient& client, const std::string& topic);
ErrorCode grow_topic(RawClient& client, const std::string& topic, std::int32_t partitions);
ErrorCode set_config(RawClient& client, const std::string& topic, const std::string& key,
                     const std::string& value);
std::string config_of(RawClient& client, const std::string& topic, const std::string& key);
protocol::DeleteRecordsResponse::Topic::Partition delete_records(RawClient& client,
                                                                 const std::string& topic,
                                                                 std::int64_t offset);
protocol::ListOffsetsResponse::Topic::Partition list_offset(
    RawClient& client, const std::string& topic, std::int64_t timestamp,
    std::int32_t leader_epoch = -1, Version version = 8, std::int32_t partition = 0);
protocol::MetadataResponse metadata_of(RawClient& client, const std::vector<std::string>& topics);
/// Returns everything that a client can learn about the broker's topics: partitions, settings,
/// offsets and records.
std::string describe_all(RawClient& client);

}  // namespace faultline
