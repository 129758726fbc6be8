// Helpers shared by `GroupAdmin` and `TransactionAdmin`. They query either one coordinator about
// one id, or all coordinators.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "broker/client/cluster.h"

namespace faultline::client {

/// Returns the error code of the only entry. A response about one id must have exactly one entry.
template <class Entries>
protocol::ErrorCode error_of_only(const Entries& entries) {
  return entries.size() == 1 ? entries.front().error_code
                             : protocol::ErrorCode::unknown_server_error;
}

/// The leader of each partition of an internal topic; empty if the topic has not been created yet.
/// Suspends.
/// Errors: COORDINATOR_NOT_AVAILABLE if a partition has no leader.
ClientResult<std::map<std::int32_t, Leader>> coordinators_of(Cluster& cluster,
                                                             const std::string& topic,
                                                             Time deadline);

/// Sends `request` to every broker that leads a partition of the internal `topic`, and returns the
/// responses by broker. Retries if a partition has no leader or changes its leader meanwhile,
/// because the result would silently omit that partition's groups or transactions. Suspends.
template <class Request>
ClientResult<std::map<std::int32_t, ResponseTo<Request>>> ask_all_coordinators(
    Cluster& cluster, const std::string& topic, const Request& request, Time deadline) {
  using protocol::ErrorCode;
  using Responses = std::map<std::int32_t, ResponseTo<Request>>;
  return cluster.retrying(deadline, [&]() -> ClientResult<Responses> {
    Responses responses;
    const auto before = TRY(coordinators_of(cluster, topic, deadline));
    for (const auto& [index, leader] : before) {
      if (responses.contains(leader.broker)) continue;
      auto response = TRY(cluster.call(leader.broker, request, {.deadline = deadline}));
      if (response.error_code != ErrorCode::none)
        return ClientError(response.error_code, "broker " + std::to_string(leader.broker));
      responses.emplace(leader.broker, std::move(response));
    }

    const auto afterwards = TRY(coordinators_of(cluster, topic, deadline));
    if (afterwards != before)
      return ClientError(ErrorCode::not_coordinator, "the leaders of " + topic + " keep changing");
    return responses;
  });
}

}  // namespace faultline::client
