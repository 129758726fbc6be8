// Modifies the responses that a program receives, to add an error code, a throttle time or an
// unavailable partition. Pure.
//
// Each function accepts the kinds of request listed in request_probes.h. `api` gives the type of
// the messages.
#pragma once

#include <cstdint>
#include <string>

#include "app/servers/kafka/wire_log.h"
#include "broker/protocol/record.h"
#include "harness/faults/fault_kind.h"

namespace faultline::harness {

/// The list ends before the first batch that cannot be read.
std::vector<protocol::BatchView> batches_in(const codec::Records& records);

/// Returns the first error code in a response, or ErrorCode::none.
protocol::ErrorCode first_error(protocol::ApiKey api, const WireLog::Message& response);

/// Turns `response` into the response that a broker would send with this error code. For a write
/// request, the caller may pass a default-constructed response.
void give_error(protocol::ApiKey api, protocol::Version version, const WireLog::Message& request,
                const WireLog::Message& response, protocol::ErrorCode code);

void give_throttle_time(protocol::ApiKey api, const WireLog::Message& response, Duration time);

/// One partition, or its whole topic, that programs cannot use for a while.
struct UnavailablePartition {
  /// The kind is no_leader, missing_topic or missing_partition.
  FaultKind kind = FaultKind::no_leader;
  std::string topic;
  std::int32_t index = 0;

  /// `partition` is a name such as "orders-0".
  bool covers(const std::string& partition) const;
};

/// Marks the partition as unavailable in Metadata, and fails each read of it with
/// NOT_LEADER_OR_FOLLOWER. `wire` provides the topic ids.
/// Returns: whether the response had the partition.
bool hide_partition(protocol::ApiKey api, const WireLog::Message& response,
                    const UnavailablePartition& unavailable, const WireLog& wire);

}  // namespace faultline::harness
