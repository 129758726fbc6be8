// Cluster is one client's view of the cluster. It tracks brokers and partition leaders, and keeps
// connections to the brokers in use.
//
// The producer, the consumer and the admin client each own a Cluster. It fetches metadata when a
// needed topic is unknown, stale or old. Callers that arrive while a request is in flight share its
// response. It opens connections on first use, and replaces broken ones after a delay that grows
// with consecutive failures. Fetches have their own connection, since a long poll would delay all
// later responses.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/client/connection.h"
#include "broker/client/kept_connection.h"
#include "broker/client/metadata.h"
#include "broker/client/observed_call.h"
#include "broker/client/response_codes.h"
#include "runtime/backoff.h"
#include "runtime/sync.h"

namespace faultline::client {

/// Selects one of the connections to a broker.
enum class Lane : std::uint8_t { normal, fetch };

struct Leader {
  std::int32_t broker = -1;
  std::int32_t epoch = -1;
  Uuid topic_id;

  bool operator==(const Leader&) const = default;
};

class Cluster {
 public:
  /// Requires: config.validate() succeeds, and `env` outlives this object. `name` distinguishes the
  /// random streams of two clients on the same node.
  Cluster(const Env& env, ClusterConfig config, std::string_view name);

  const ClusterConfig& config() const { return config_; }
  const Metadata& metadata() const { return metadata_; }
  void observe(const ObservedCall& call) const {
    if (config_.observer) config_.observer(call);
  }

  /// The leader, if it is known and its metadata are not stale.
  std::optional<Leader> known_leader(const TopicPartition& partition) const;
  /// Like known_leader(), but also if the metadata are older than metadata.max.age.ms.
  std::optional<Leader> last_leader(const TopicPartition& partition) const;
  /// Returns the time at which known_leader() ceases to use the topic's present metadata.
  Time fresh_until(std::string_view topic) const;
  /// Counts the changes of metadata() that can change the result of last_leader().
  std::uint64_t metadata_changes() const { return metadata_changes_; }
  /// Returns the leader. Asks brokers until the leader is known. Suspends.
  /// Errors: the error of the last lookup, once the deadline passes or a retry cannot help.
  ClientResult<Leader> leader(const TopicPartition& partition, Time deadline);
  /// Returns the topic's partition count. Suspends. Errors: as leader().
  ClientResult<std::int32_t> partition_count(const std::string& topic, Time deadline);
  /// Asks one broker once, unless the topic's metadata are fresh. Suspends.
  ClientResult<> refresh_if_needed(const std::string& topic, Time deadline);
  /// Includes the topic in the next request for metadata, whichever topic causes that request.
  void want(const std::string& topic) { wanted_at_[topic] = clock_.now(); }
  /// Call when a broker has contradicted the cached metadata of `topic`.
  void mark_stale(std::string_view topic);
  /// Records a broker's endpoint that came in a response other than Metadata.
  void add_broker(std::int32_t id, Endpoint endpoint) {
    if (metadata_.brokers.insert_or_assign(id, std::move(endpoint)).second) ++metadata_changes_;
  }

  /// Fetches fresh metadata of `topics`, or of all topics if `topics` is absent. Does not create
  /// topics. Suspends.
  ClientResult<Metadata> describe(std::optional<std::vector<std::string>> topics, Time deadline);

  /// Returns the connection to broker `id`, and opens it if necessary. Suspends.
  ClientResult<std::shared_ptr<Connection>> connection(std::int32_t id, Lane lane, Time deadline);

  /// Sends the request once to broker `id`. Errors: as Connection::call, and the errors of opening
  /// a connection (definite).
  template <class Request>
  ClientResult<ResponseTo<Request>> call(std::int32_t id, const Request& request,
                                         const CallOptions& options, Lane lane = Lane::normal) {
    const std::shared_ptr<Connection> connection =
        TRY(this->connection(id, lane, options.deadline));
    ClientResult<ResponseTo<Request>> response = connection->call(request, options);
    if constexpr (requires { response->throttle_time_ms; }) {
      if (response) note_throttle(id, response->throttle_time_ms);
    }
    if constexpr (is_partition_read(Request::api_key)) {
      if (response && config_.observer) report_read_errors(*response, config_.observer);
    }
    return response;
  }
  /// Sends the request once to any broker.
  template <class Request>
  ClientResult<ResponseTo<Request>> call_any(const Request& request, const CallOptions& options) {
    const std::int32_t id = TRY(any_broker(options.deadline));
    return call(id, request, options);
  }
  /// Sends the request once to a broker other than `last`, if one can be reached. Sets `last` to
  /// the broker that was asked, so that repeated calls try all brokers.
  template <class Request>
  ClientResult<ResponseTo<Request>> call_next(std::optional<std::int32_t>& last,
                                              const Request& request, const CallOptions& options) {
    const std::int32_t id = TRY(next_broker(last, options.deadline));
    return call(id, request, options);
  }
  /// Sends the request once to the controller. If the controller is unknown or does not respond,
  /// uses any broker, since brokers forward such requests.
  template <class Request>
  ClientResult<ResponseTo<Request>> call_controller(const Request& request,
                                                    const CallOptions& options) {
    const std::int32_t id = TRY(controller(options.deadline));
    ClientResult<ResponseTo<Request>> response = call(id, request, options);
    if (!response) avoid_controller();
    return response;
  }
  /// Makes the next attempt go to another broker. Call when the presumed controller is not the
  /// controller, or cannot be reached.
  void avoid_controller() {
    if (metadata_.controller >= 0) avoided_controller_ = metadata_.controller;
  }
  template <class Request>
  ClientResult<> send_only(std::int32_t id, const Request& request, const CallOptions& options) {
    const std::shared_ptr<Connection> connection =
        TRY(this->connection(id, Lane::normal, options.deadline));
    return connection->send_only(request, options);
  }

  /// Calls `attempt()` until it succeeds, fails with a permanent error, or runs out of time.
  /// `passes` returns true for transient errors. If any attempt may have taken effect, the returned
  /// error is indefinite. Suspends.
  template <class Attempt>
  auto retrying(
      Time deadline, Attempt&& attempt,
      bool (*passes)(const ClientError&) = [](const ClientError& error) {
        return error.retriable();
      }) -> decltype(attempt()) {
    bool maybe_done = false;
    for (std::uint32_t failures = 1;; ++failures) {
      auto result = attempt();
      if (result) return result;
      ClientError error = std::move(result).error();
      if (!error.definite) maybe_done = true;
      const Time again = after(clock_.now(), retry_.delay(failures));
      if (!passes(error) || again >= deadline) return std::move(error).indefinite_if(maybe_done);
      if (Result<> slept = sleep_until(again); !slept)
        return ClientError(slept.error()).indefinite_if(maybe_done);
    }
  }

  Clock& clock() const { return clock_; }
  Duration retry_delay(std::uint32_t failures) { return retry_.delay(failures); }

 private:
  ClientResult<Endpoint> endpoint_of(std::int32_t id) const;
  std::vector<std::int32_t> candidates(std::optional<std::int32_t> avoided) const;
  /// Any broker but `avoided`, if there is another one.
  ClientResult<std::int32_t> any_broker(Time deadline,
                                        std::optional<std::int32_t> avoided = std::nullopt);
  ClientResult<std::int32_t> next_broker(std::optional<std::int32_t>& last, Time deadline);
  ClientResult<std::int32_t> controller(Time deadline);
  ClientResult<protocol::MetadataResponse> ask_metadata(const protocol::MetadataRequest& request,
                                                        Time deadline);
  ClientResult<> refresh(Time deadline);
  Time expiry_of(const TopicMetadata& topic) const;
  bool is_fresh(const TopicMetadata& topic) const;
  void note_throttle(std::int32_t id, std::int32_t throttle_time_ms);

  // These members never change.
  const Env env_;
  Clock& clock_;
  const ClusterConfig config_;
  // These members change, and exist only in memory.
  Metadata metadata_;
  std::uint64_t metadata_changes_ = 0;
  /// The topics in use, each with the time when its metadata was last requested.
  std::map<std::string, Time> wanted_at_;
  std::uint64_t refreshes_ = 0;
  Mutex refreshing_;
  /// The connections by broker id and lane. Entry i of the bootstrap list has the id -1 - i.
  std::map<std::pair<std::int32_t, Lane>, KeptConnection> connections_;
  std::uint32_t next_candidate_ = 0;
  std::optional<std::int32_t> informant_;  // The broker that was last asked for metadata.
  /// A controller that the client avoids until a different controller is reported.
  std::optional<std::int32_t> avoided_controller_;
  Backoff retry_;
  Backoff reconnect_;
  TaskGroup tasks_;  // The fibers of all connections.
};

}  // namespace faultline::client
