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
  RecordedClient(Env& env, RunState& state, const ClientSpec& spec,
                 std::vector<zookeeper::Id> credentials, RandomStream random);

  ~RecordedClient();
  RecordedClient(const RecordedClient&) = delete;
  RecordedClient& operator=(const RecordedClient&) = delete;

  zookeeper::Client& client() { return client_; }
  /// Returns the index of the last listed operation that has got its response.
  std::uint32_t last_operation() const { return last_operation_; }
  /// Returns the number of events received.
  std::int64_t event_count() const { return event_count_; }
  /// Attributes the following requests to `operation` in the linearizability history, instead of
  /// listing them separately. Pass nullopt to stop.
  void count_as(std::optional<std::size_t> operation) { whole_ = operation; }
  /// Records an operation that begins and ends now, and returns its index.
  std::uint32_t add_operation(std::string text, const std::string& path, checkers::Outcome outcome);

 private:
  zookeeper::ClientConfig config(std::vector<zookeeper::Id> credentials);
  void connected(const Endpoint& server);
  void sent(const zookeeper::Request& request);
  void on_response(const zookeeper::Request& request, const zookeeper::Response& response);

  RunState& state_;
  const ClientSpec& spec_;
  coordination::SessionHistory& history_;
  /// For each request under way, whether it is listed as a separate operation. These requests are
  /// the last ones in `history_.unanswered`.
  std::deque<bool> under_way_;
  std::optional<std::size_t> whole_;
  std::int64_t event_count_ = 0;
  std::uint32_t last_operation_ = 0;
  Time connecting_since_{};
  bool has_sent_close_ = false;
  zookeeper::Client client_;  // This member is declared last, because it calls the functions above.
};

}  // namespace faultline::harness::zk
