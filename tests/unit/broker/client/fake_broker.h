// Fake brokers for client tests in the simulator. They respond from memory and misbehave on
// request.
//
// All brokers of a test share one FakeCluster. They serve a request as Kafka would, unless `script`
// says otherwise.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "broker/client/record.h"
#include "broker/protocol/frame.h"
#include "broker/protocol/messages.h"
#include "runtime/env.h"
#include "runtime/sync.h"

namespace faultline::client {

struct Reaction {
  enum class Kind {
    serve,
    close,              // Closes the connection without handling the request.
    serve_and_close,    // The broker carries out the request but sends no response.
    never_respond,      // Handles the request, and then hangs.
    wrong_correlation,  // Responds with the wrong correlation id.
    garbage,            // Sends a frame that is not a response.
    endless_length,     // Sends a frame that claims two gigabytes.
    cut_response,       // Sends half of the response, and then closes.
    refuse,             // Returns `code` without handling the request.
    serve_and_refuse,   // Handles the request but returns `code`.
  };
  Kind kind = Kind::serve;
  protocol::ErrorCode code = protocol::ErrorCode::none;
  Duration delay{};
};

struct FakePartition {
  std::int32_t leader = 1;
  std::int32_t near = -1;  // The preferred read replica for clients that send a rack.
  std::int32_t epoch = 0;
  std::int64_t start = 0;
  std::vector<Slice> batches;

  std::int64_t end() const;
};

struct FakeTopic {
  Uuid id;
  std::vector<FakePartition> partitions;
};

struct FakeCluster {
  using Handler = std::function<Slice(std::int32_t broker, const protocol::RequestHeader& request,
                                      const Slice& body)>;
  using Script =
      std::function<Reaction(std::int32_t broker, const protocol::RequestHeader& request, int nth)>;

  std::map<std::int32_t, Endpoint> brokers;
  std::map<std::string, FakeTopic> topics;
  /// The stale topic metadata that each isolated broker still reports.
  std::map<std::int32_t, std::map<std::string, FakeTopic>> old_news;
  std::set<std::string> last_described;  // the topics of the last request for metadata
  Script script = [](std::int32_t, const protocol::RequestHeader&, int) { return Reaction{}; };
  std::map<protocol::ApiKey, protocol::Version> version_max;  // Imitates an old broker.
  std::map<protocol::ApiKey, int> seen;  // The request counts over all brokers.
  std::map<protocol::ApiKey, protocol::Version> last_version;
  int resets = 0;  // The number of connections that were reset between two requests.
  bool grants_sessions = false;
  /// The partitions of each fetch session, and the epoch of its next request.
  std::map<std::int32_t, protocol::FetchRequest> sessions;
  std::int32_t last_session_id = 0;
  std::size_t listed_partitions = 0;  // The sum over all fetch requests.
  Condition appended;
  std::int64_t next_producer_id = 1000;
  /// The handlers for requests that the fake brokers do not implement.
  std::map<protocol::ApiKey, Handler> handlers;

  /// Lets `serve(broker, request)` handle a request that these brokers do not serve by themselves.
  template <class Request, class Serve>
  void respond(Serve serve) {
    handlers[Request::api_key] = [serve](std::int32_t broker, const protocol::RequestHeader& header,
                                         const Slice& body) {
      const Result<Request> request = protocol::decode<Request>(body, header.api_version);
      return concatenate(protocol::response_frame(header.correlation_id, header.api_version,
                                                  serve(broker, request.value())));
    };
  }
  void add_topic(const std::string& name, std::size_t partitions, std::int32_t leader = 1);
  FakePartition& at(const TopicPartition& partition) {
    return topics.at(partition.topic).partitions.at(static_cast<std::size_t>(partition.partition));
  }
  /// Returns the values of all records in a partition, in order. Each value appears as one
  /// character or in full.
  std::string values(const TopicPartition& partition);
  /// Returns a script that applies reaction n to the n-th request of this kind, counting from 0.
  /// Later requests are served normally.
  static Script on(protocol::ApiKey key, std::vector<Reaction> reactions);
};

/// Listens on the port of broker `id` and serves until cancelled.
void run_fake_broker(Env& env, FakeCluster& cluster, std::int32_t id);

}  // namespace faultline::client
