// ControllerChannel: sends a broker's requests to the active controller. If the controller is in
// the same process, the channel calls the service directly. Otherwise it uses a persistent
// connection to the quorum's leader.
//
// Leaders change, and the nodes learn of it at different times. So if an attempt finds no leader,
// the wrong leader or a broken connection, the channel retries until the deadline: at once if
// another node leads now, otherwise after a pause. An attempt also ends when another node leads,
// because a controller whose process is paused does not close its connections.
//
// A request that got no response may still be executed at any later time: the network may deliver
// it after its controller has been reelected. So a request is resent only if a late copy has no
// effect (`may_be_repeated`). For other requests, the client is told that the outcome is unknown.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

#include "base/result.h"
#include "broker/client/kept_connection.h"
#include "broker/controller/service/controller_service.h"
#include "broker/controller/service/envelope.h"
#include "quorum/node/node.h"
#include "runtime/backoff.h"
#include "runtime/env.h"
#include "runtime/sync.h"
#include "runtime/tasks.h"

namespace faultline::control {

/// Returns whether the response reports NOT_CONTROLLER. If there is no top-level error code, it is
/// enough that one entry reports the error.
template <class Response>
bool is_not_controller(const Response& response) {
  const auto says_it = [](const auto& part) {
    return part.error_code == ErrorCode::not_controller;
  };
  const auto some_say_it = [&](const auto& parts) {
    return std::any_of(parts.begin(), parts.end(), says_it);
  };
  if constexpr (requires { response.error_code; }) {
    return says_it(response);
  } else if constexpr (requires { response.topics; }) {
    return some_say_it(response.topics);
  } else if constexpr (requires { response.filter_results; }) {
    return some_say_it(response.filter_results);
  } else if constexpr (requires { response.responses; }) {
    return some_say_it(response.responses);
  } else if constexpr (requires { response.entries; }) {
    return some_say_it(response.entries);
  } else {
    return some_say_it(response.results);
  }
}

template <class T, class... Types>
inline constexpr bool is_any_of = (std::is_same_v<T, Types> || ...);

/// Whether a late copy of the request changes nothing. This is true for queries, and for a broker's
/// own requests, which carry its epoch. But a late settings change would undo a newer change, and a
/// late deletion by name would delete the next topic with that name.
template <class Request>
inline constexpr bool may_be_repeated =
    is_any_of<Request, protocol::AllocateProducerIdsRequest, protocol::AlterPartitionRequest,
              protocol::BrokerHeartbeatRequest, protocol::BrokerRegistrationRequest,
              protocol::DescribeClusterRequest, protocol::DescribeQuorumRequest,
              protocol::ListPartitionReassignmentsRequest>;

/// Whether the controller may delay the response for a long time. Responses arrive in request
/// order, so such a request needs its own connection.
template <class Request>
inline constexpr bool is_held_back =
    is_any_of<Request, protocol::AddRaftVoterRequest, protocol::RemoveRaftVoterRequest>;

class ControllerChannel {
 public:
  /// `node` applies its log to `log`. `local` is this process's service, if it has one. All of them
  /// outlive this.
  ControllerChannel(Env& env, quorum::Node& node, MetadataLog& log, ControllerService* local,
                    client::ConnectionConfig config);
  ControllerChannel(const ControllerChannel&) = delete;
  ControllerChannel& operator=(const ControllerChannel&) = delete;

  /// Suspends. Returns: the controller's response, or the NOT_CONTROLLER response of the last node
  /// asked. `repeated` is set if there was more than one attempt. A copy of the request may then
  /// still be carried out, whatever the response says.
  /// Errors: timed_out (the detail gives the last failure), closed, cancelled; unsupported (the
  /// controller does not support the request). After any other error, the request may have been
  /// carried out, or may be carried out later.
  template <class Request>
  Result<client::ResponseTo<Request>> call(const Request& request, Time deadline,
                                           bool* repeated = nullptr) {
    return call_as(ThisBroker(), request, deadline, repeated);
  }
  /// Like call(), but on behalf of `client`. The controller serves only the parts of the request
  /// that its ACLs allow for that client.
  template <class Request>
  Result<client::ResponseTo<Request>> call_for(const acl::Requester& client, const Request& request,
                                               Time deadline) {
    return call_as(client, request, deadline, nullptr);
  }

  /// Ends every call with `closed`.
  void close();

 private:
  /// The `Sender` of the broker's own requests, which need no envelope.
  struct ThisBroker {};

  template <class Sender, class Request>
  Result<client::ResponseTo<Request>> call_as(const Sender& sender, const Request& request,
                                              Time deadline, bool* repeated) {
    for (std::uint32_t failures = 1;; ++failures) {
      if (failures > 1 && repeated != nullptr) *repeated = true;
      const Addressee asked = addressee();
      client::ClientResult<client::ResponseTo<Request>> response =
          attempt(sender, request, deadline);
      if (response && !is_not_controller(*response)) return *std::move(response);
      if (!response) {
        const bool is_safe_to_repeat = response.error().definite || may_be_repeated<Request>;
        if (!may_pass(response.error().transport) || !is_safe_to_repeat)
          return response.error().transport;
      }

      asked_.reset();
      const Result<> paused = pause(asked, failures, deadline);
      if (paused) continue;
      if (paused.error() != Errc::timed_out) return paused.error();
      if (!response) return Error(Errc::timed_out, "no controller: " + to_string(response.error()));
      return *std::move(response);
    }
  }

  /// How long to wait for a response after another controller was elected. If the old controller is
  /// alive, it learns of the election at the same time, and then responds to its requests.
  static constexpr Duration last_words = 50ms;

  /// The controller that a call should go to, as far as this node knows.
  struct Addressee {
    std::optional<raft::NodeId> leader;
    bool local = false;  // Whether this process has taken over the controller's role.
    bool operator==(const Addressee&) const = default;
  };

  /// Sends the request once. If another controller is elected meanwhile, waits at most `last_words`
  /// longer for the response.
  template <class Sender, class Request>
  client::ClientResult<client::ResponseTo<Request>> attempt(const Sender& sender,
                                                            const Request& request, Time deadline) {
    if (closed_) return Error(Errc::closed, "the channel to the controller");
    if (local_ != nullptr && local_->active()) {
      if constexpr (std::is_same_v<Sender, ThisBroker>) {
        return local_->handle(request);
      } else {
        return call_in_envelope(
            request, protocol::api_info(Request::api_key).max_version, sender,
            [&](const protocol::EnvelopeRequest& envelope) { return local_->handle(envelope); });
      }
    }

    const std::optional<raft::NodeId> asked = controller();
    std::optional<client::ClientResult<client::ResponseTo<Request>>> response;
    TaskGroup asking(env_.tasks);
    asking.spawn("controller call", [&] {
      response = ask(asked, sender, request, deadline);
      news_.notify_all();
    });

    TRY(news_.wait_until([&] { return response || (controller() && controller() != asked); }));
    const Result<> heard =
        news_.wait_until([&] { return response.has_value(); }, after(env_.clock.now(), last_words));
    if (heard) return *std::move(response);
    if (heard.error() == Errc::cancelled) return heard.error();

    asking.cancel();
    asking.join();
    const bool maybe_done = !response || response->has_value() || !response->error().definite;
    return client::ClientError(Error(Errc::closed, "another controller was elected"))
        .indefinite_if(maybe_done);
  }

  template <class Sender, class Request>
  client::ClientResult<client::ResponseTo<Request>> ask(std::optional<raft::NodeId> leader,
                                                        const Sender& sender,
                                                        const Request& request, Time deadline) {
    const std::shared_ptr<client::Connection> connection =
        TRY(connection_to(leader, is_held_back<Request>, deadline));
    const Duration held_back = is_held_back<Request> ? deadline - env_.clock.now() : Duration();
    const client::CallOptions options{.deadline = deadline, .broker_may_wait = held_back};
    if constexpr (std::is_same_v<Sender, ThisBroker>) {
      return connection->call(request, options);
    } else {
      const protocol::Version version = TRY(connection->version_of(Request::api_key));
      return call_in_envelope(request, version, sender,
                              [&](const protocol::EnvelopeRequest& envelope) {
                                return connection->call(envelope, options);
                              });
    }
  }

  Addressee addressee() const;
  /// The controller's node, if it is not this process.
  std::optional<raft::NodeId> controller() const;
  client::ClientResult<std::shared_ptr<client::Connection>> connection_to(
      std::optional<raft::NodeId> leader, bool is_held_back, Time deadline);
  /// Returns whether another attempt may succeed.
  bool may_pass(const Error& error) const;
  /// Ends early when a controller other than `asked` is known.
  /// Errors: timed_out (there is no time for another attempt), closed, cancelled.
  Result<> pause(const Addressee& asked, std::uint32_t failures, Time deadline);

  // These members never change.
  Env& env_;
  quorum::Node& node_;
  MetadataLog& log_;
  ControllerService* const local_;
  const client::ConnectionConfig config_;

  // These members change, and exist only in memory.
  Backoff retry_;
  Backoff reconnect_;
  bool closed_ = false;
  /// The node that was asked last. A failed attempt clears this field.
  std::optional<raft::NodeId> asked_;
  std::map<std::pair<raft::NodeId, bool>, client::KeptConnection>
      connections_;  // The key is the node and `is_held_back`.
  /// This condition is notified when a call gets its response, the log changes, or the leader
  /// changes.
  Condition news_;
  TaskGroup tasks_;  // The fibers of the connections. This member must be declared last.
};

}  // namespace faultline::control
