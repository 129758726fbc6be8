// Coordinator is a client's view of the broker that manages one consumer group or one transactional
// id.
//
// The coordinator is the leader of a partition of an internal topic, so it changes with that
// leadership. This class looks up the broker (FindCoordinator) and caches its id. The id is dropped
// when the broker is unreachable or reports that it is no longer the coordinator.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "broker/client/cluster.h"

namespace faultline::client {

/// The values are the numbers used on the wire.
enum class CoordinatorKind : std::int8_t { group = 0, transaction = 1 };

/// Converts a timeout to milliseconds for a request field, rounding up.
inline std::int32_t wire_milliseconds(Duration time) {
  return static_cast<std::int32_t>(std::min<std::int64_t>(
      std::chrono::ceil<std::chrono::milliseconds>(time).count(), INT32_MAX));
}

/// Returns the error of a response that has a single error code for the whole request.
struct TopLevelError {
  template <class Response>
  protocol::ErrorCode operator()(const Response& response) const {
    return response.error_code;
  }
};

/// Returns the first error of a response that has an error code for each partition of its `topics`.
struct FirstPartitionError {
  template <class Response>
  protocol::ErrorCode operator()(const Response& response) const {
    for (const auto& topic : response.topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code != protocol::ErrorCode::none) return partition.error_code;
      }
    }
    return protocol::ErrorCode::none;
  }
};

class Coordinator {
 public:
  /// `key` is the group id or the transactional id. Requires: `cluster` outlives this.
  Coordinator(Cluster& cluster, CoordinatorKind kind, std::string key)
      : cluster_(cluster), kind_(kind), key_(std::move(key)) {}

  const std::string& key() const { return key_; }
  bool is_known() const { return broker_.has_value(); }
  /// Returns the coordinator's broker id. If the id is unknown, asks one broker once, and suspends.
  /// All errors are definite.
  ClientResult<std::int32_t> find(Time deadline);

  /// Sends the request once. `error_of(response)` extracts the response's error code. Any code
  /// except NONE becomes the error of the call. Suspends.
  /// Errors: indefinite if the coordinator may have written the request's records before it failed.
  template <class Request, class ErrorOf = TopLevelError>
  ClientResult<ResponseTo<Request>> call(const Request& request, CallOptions options,
                                         ErrorOf error_of = {}) {
    // This client identifies the topics of offsets by name, not by id.
    if constexpr (requires { Request::last_version_by_name; })
      options.version_max = std::min(options.version_max, Request::last_version_by_name);
    const std::int32_t broker = TRY(find(options.deadline));
    reach_probe_of(Request::api_key, broker);
    // A response that the coordinator holds back, such as JoinGroup's, must not delay other
    // responses.
    const Lane lane = options.broker_may_wait > Duration{} ? Lane::fetch : Lane::normal;
    ObservedCall observed = observed_call(request, options);
    cluster_.observe(observed);
    ClientResult<ResponseTo<Request>> response = cluster_.call(broker, request, options, lane);
    if (!response) {
      observed.is_withdrawn = response.error().definite;
      if (observed.is_withdrawn) cluster_.observe(observed);
      broker_.reset();
      return response;
    }
    const protocol::ErrorCode code = error_of(*response);
    if constexpr (has_codes_of_parts(Request::api_key)) observe_parts(*response, observed, code);
    observed.code = code;
    cluster_.observe(observed);
    if (code != protocol::ErrorCode::none) return refused(Request::api_key, code);
    return response;
  }

  /// Like call(), but retries after transient errors until the deadline in `options`.
  template <class Request, class ErrorOf = TopLevelError>
  ClientResult<ResponseTo<Request>> ask(const Request& request, const CallOptions& options,
                                        ErrorOf error_of = {}) {
    return cluster_.retrying(options.deadline, [&] { return call(request, options, error_of); });
  }

 private:
  template <class Request>
  static ObservedCall observed_call(const Request& request, const CallOptions& options) {
    using protocol::ApiKey;
    constexpr ApiKey api = Request::api_key;
    ObservedCall call{api};
    if constexpr (api == ApiKey::join_group) call.joins = request.member_id.empty();
    if constexpr (api == ApiKey::consumer_group_heartbeat || api == ApiKey::share_group_heartbeat) {
      call.joins = request.member_epoch == 0;
      call.leaves = request.member_epoch < 0;
    }
    if constexpr (api == ApiKey::end_txn) {
      constexpr protocol::Version raises_epoch_since = 5;
      call.aborts = !request.committed;
      call.transaction_version = options.version_max < raises_epoch_since ? 1 : 2;
    }
    if constexpr (requires { request.producer_epoch; }) {
      call.producer_id = request.producer_id;
      call.producer_epoch = request.producer_epoch;
    }
    return call;
  }

  template <class Response>
  void observe_parts(const Response& response, ObservedCall call, protocol::ErrorCode result) {
    call.is_additional = true;
    for_each_part(response, [&](const auto& part) {
      call.code = part.error_code;
      if (call.code != protocol::ErrorCode::none && call.code != result) cluster_.observe(call);
    });
  }

  static void reach_probe_of(protocol::ApiKey api, std::int32_t broker);
  ClientError refused(protocol::ApiKey api, protocol::ErrorCode code);

  // These members never change.
  Cluster& cluster_;
  const CoordinatorKind kind_;
  const std::string key_;
  // These members change, and exist only in memory.
  std::optional<std::int32_t> broker_;
  std::optional<std::int32_t> informant_;  // The broker that was last asked for the coordinator.
};

}  // namespace faultline::client
