// Changes of the responses that a program gets: an error code, a throttle time, a partition that is unavailable. Pure.
//
// Each function takes the kinds of request of request_probes.h. `api` says which type the messages have.
#pragma once

#include <cstdint>
#include <string>

#include "harness/faults/fault_kind.h"
#include "harness/programs/application/kafka/wire_log.h"

namespace faultline::harness {

/// The first error code of a response; none if it has none.
protocol::ErrorCode first_error(protocol::ApiKey api, const WireLog::Message& response);

/// Turns `response` into a broker's response with this code. If the request writes, the caller may pass a default message.
void give_error(protocol::ApiKey api, protocol::Version version, const WireLog::Message& request,
                const WireLog::Message& response, protocol::ErrorCode code);

void give_throttle_time(protocol::ApiKey api, const WireLog::Message& response, Duration time);

/// One partition, or all of its topic, that programs cannot use for a while.
struct UnavailablePartition {
  FaultKind kind = FaultKind::no_leader;  // or missing_topic, or missing_partition
  std::string topic;
  std::int32_t index = 0;

  /// `partition`: "orders-0".
  bool covers(const std::string& partition) const;
};

/// Changes Metadata accordingly, and gives each read of the partition NOT_LEADER_OR_FOLLOWER. `wire` knows the topics' ids.
void hide_partition(protocol::ApiKey api, const WireLog::Message& response, const UnavailablePartition& unavailable,
                    const WireLog& wire);

}  // namespace faultline::harness
