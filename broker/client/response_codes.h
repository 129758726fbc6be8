// Finds the error codes in the responses that a client's observer is told of. It works on any
// response of the right shape, so including this header compiles no message.
#pragma once

#include "broker/client/observed_call.h"

namespace faultline::client {

/// Returns whether `api` is a consumer's request to the broker of a partition.
constexpr bool is_partition_read(protocol::ApiKey api) {
  using enum protocol::ApiKey;
  return api == fetch || api == list_offsets || api == offset_for_leader_epoch ||
         api == share_fetch || api == share_acknowledge;
}

/// Returns whether a coordinator responds to `api` with a code for each partition or member.
constexpr bool has_codes_of_parts(protocol::ApiKey api) {
  using enum protocol::ApiKey;
  return api == offset_commit || api == txn_offset_commit || api == offset_fetch ||
         api == leave_group;
}

/// Calls `visit` for each partition or member in `whole`, at any depth.
template <class Whole, class Visit>
void for_each_part(const Whole& whole, const Visit& visit) {
  if constexpr (requires { whole.groups; }) {
    for (const auto& group : whole.groups) for_each_part(group, visit);
  }
  if constexpr (requires { whole.responses; }) {
    for (const auto& topic : whole.responses) for_each_part(topic, visit);
  } else if constexpr (requires { whole.topics; }) {
    for (const auto& topic : whole.topics) for_each_part(topic, visit);
  } else if constexpr (requires { whole.members; }) {
    for (const auto& member : whole.members) visit(member);
  } else {
    for (const auto& partition : whole.partitions) visit(partition);
  }
}

/// Calls `report` with an ObservedCall for each error code in the response to a partition read. The
/// Java client ignores the partitions after an error of the whole request, which they may repeat.
template <class Response, class Report>
void report_read_errors(const Response& response, const Report& report) {
  constexpr protocol::ApiKey api = Response::api_key;
  const auto report_error = [&](ErrorField field, protocol::ErrorCode code) {
    if (code != protocol::ErrorCode::none)
      report(ObservedCall{.api = api, .code = code, .field = field});
  };
  if constexpr (requires { response.error_code; }) {
    if (response.error_code != protocol::ErrorCode::none)
      return report_error(ErrorField::session, response.error_code);
  }
  for_each_part(response, [&](const auto& partition) {
    constexpr bool acknowledges = api == protocol::ApiKey::share_acknowledge;
    report_error(acknowledges ? ErrorField::acknowledgement : ErrorField::usual,
                 partition.error_code);
    if constexpr (requires { partition.acknowledge_error_code; })
      report_error(ErrorField::acknowledgement, partition.acknowledge_error_code);
  });
}

}  // namespace faultline::client
