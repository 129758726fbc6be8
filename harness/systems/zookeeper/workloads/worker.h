// A Worker is one session of one client, as its workload uses it. The functions that return a
// Result suspend, and fail with `closed` once the session has ended, or with `cancelled`.
#pragma once

#include <initializer_list>

#include "checkers/linearizability/models.h"
#include "harness/systems/zookeeper/recorded_client.h"

namespace faultline::harness::zk {

using zookeeper::CreateMode;
using zookeeper::ErrorCode;
using zookeeper::OpCode;
using zookeeper::Operation;
using zookeeper::Response;

class Workload;

/// On average, a client that ends its own sessions does so after this many pauses.
inline constexpr std::uint32_t mean_steps_per_session = 30;

class Worker {
 public:
  /// All arguments must outlive the worker.
  Worker(Env& env, RunState& state, Workload& workload, const ClientSpec& spec,
         RandomStream& random);
  ~Worker();
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  /// Runs the workload's set-up, and then its steps until one fails.
  Result<> run();

  Env& env() const { return env_; }
  const ClientSpec& spec() const { return spec_; }
  const std::string& name() const { return spec_.name; }
  RandomStream& random() const { return random_; }
  RecordedClient& session() { return session_; }
  zookeeper::Client& client() { return session_.client(); }

  Result<> pause();
  /// Sends the request once. The outcome may be unknown.
  Result<Response> call(zookeeper::Request request);
  Result<Response> call(Operation operation) {
    return call(zookeeper::Request{.operation = std::move(operation)});
  }
  /// Sends the operation, and retries after each connection loss.
  Result<Response> retry(const Operation& operation);
  /// Creates those of the persistent znodes that are missing. Parents must come first.
  Result<> create_all(std::initializer_list<const char*> paths);
  Result<> await_event(std::int64_t seen, Time deadline = no_deadline);
  Operation next_value_for(std::string path);
  std::string any_of(std::string_view prefix);
  /// Records that the client has made progress.
  void done() { state_.step_done_at[spec_.name] = state_.now(); }

 private:
  Env& env_;
  RunState& state_;
  Workload& workload_;
  const ClientSpec& spec_;
  RandomStream& random_;
  RecordedClient session_;
};

Operation creation(std::string path, CreateMode mode = CreateMode::persistent);
/// Returns the value that next_value_for() has written.
linearizability::Value value_in(const zookeeper::Data& data);

}  // namespace faultline::harness::zk
