// Metadata is a value type that holds a client's knowledge of brokers, topics and leaders. Cluster
// (broker/client/cluster.h) keeps it up to date.
//
// A lagging broker may send a stale response at any time, so two rules protect the metadata. First,
// a partition's leader epoch never decreases while the topic is the same. Second, a topic that was
// deleted and created again is recognised by its id.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "base/uuid.h"
#include "broker/client/record.h"
#include "broker/protocol/error_code.h"
#include "broker/protocol/messages/metadata.h"
#include "runtime/network.h"

namespace faultline::client {

struct PartitionMetadata {
  std::int32_t leader = -1;  // The leader's broker id, or -1 if there is currently no leader.
  std::int32_t leader_epoch = -1;
  std::vector<std::int32_t> replicas;
  std::vector<std::int32_t> isr;
  std::vector<std::int32_t> offline;
  protocol::ErrorCode error = protocol::ErrorCode::none;
};

struct TopicMetadata {
  Uuid id;
  bool is_internal = false;
  /// Whether a broker has contradicted this entry. A stale entry must be refreshed before use.
  bool is_stale = false;
  Time fetched_at{};
  protocol::ErrorCode error = protocol::ErrorCode::none;
  std::map<std::int32_t, PartitionMetadata> partitions;
};

struct Metadata {
  std::map<std::int32_t, Endpoint> brokers;
  std::int32_t controller = -1;
  std::optional<std::string> cluster_id;
  std::map<std::string, TopicMetadata, std::less<>> topics;

  const TopicMetadata* topic(std::string_view name) const;
  const PartitionMetadata* partition(const TopicPartition& partition) const;

  /// Merges the contents of `response`. Topics that it does not mention are unchanged.
  void merge(const protocol::MetadataResponse& response, Time now);
};

}  // namespace faultline::client
