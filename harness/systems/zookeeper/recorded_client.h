// RecordedClient: one session of a workload. Everything that it sends and gets is written into the
// run's history.
#pragma once

#include <deque>
#include <optional>

#include "harness/systems/zookeeper/run_state.h"
#include "zookeeper/client/client.h"

namespace faultline::harness::zk {

class RecordedClient {
 public:
  /// `state` and `spec` must outlive the client.
  RecordedClient(Env& env, RunState& state, const ClientSpec& spec, RandomStream random);

  zookeeper::Client& client() { return client_; }
  /// Returns the number of events received.
  std::int64_t event_count() const { return event_count_; }
  /// Attributes the following requests to `operation` in the linearizability history, instead of
  /// listing them separately. Pass nullopt to stop.
  void count_as(std::optional<std::size_t> operation) { whole_ = operation; }
  /// Records an operation that begins and ends now, and returns its index.
  std::uint32_t add_operation(std::string text, const std::string& path, checkers::Outcome outcome);

 private:
  struct Sent {
    Time at;
    std::optional<std::uint32_t> operation;
    bool is_listed = false;  // Whether the request is listed as a separate operation.
  };

  zookeeper::ClientConfig config();
  void connected(const Endpoint& server);
  void sent(const zookeeper::Request& request);
  void on_response(const zookeeper::Request& request, const zookeeper::Response& response);

  RunState& state_;
  const ClientSpec& spec_;
  coordination::SessionHistory& history_;
  std::deque<Sent> sent_;
  std::optional<std::size_t> whole_;
  std::int64_t event_count_ = 0;
  zookeeper::Client client_;  // This member is declared last, because it calls the functions above.
};

}  // namespace faultline::harness::zk
