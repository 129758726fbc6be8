// A Worker runs one client's workload for the lifetime of one session. Its member functions are the
// workload steps, which fail once the session has ended.
//
// workloads.cc has the main loop and the shared helpers. The steps are in data_workloads.cc and
// recipes.cc.
#pragma once

#include "harness/systems/zookeeper/recorded_client.h"

namespace faultline::harness::zk {

using zookeeper::CreateMode;
using zookeeper::ErrorCode;
using zookeeper::OpCode;
using zookeeper::Operation;
using zookeeper::Response;

class Worker {
 public:
  /// All arguments must outlive the worker.
  Worker(Env& env, RunState& state, const ClientSpec& spec, RandomStream& random);
  ~Worker();
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  /// Errors: closed (the session has ended), cancelled.
  Result<> run();

 private:
  struct Hold {
    std::string path;
    zookeeper::Zxid token = 0;     // The czxid of the znode.
    zookeeper::Zxid acquired = 0;  // See GuardedWrite.
  };

  // workloads.cc
  Result<> step();
  Result<> pause();
  /// Sends the request once. The outcome may be unknown.
  Result<Response> call(zookeeper::Request request);
  Result<Response> call(Operation operation) {
    return call(zookeeper::Request{.operation = std::move(operation)});
  }
  /// Sends the operation, and retries after each connection loss.
  Result<Response> retry(const Operation& operation);
  Result<> await_event(std::int64_t seen, Time deadline = no_deadline);
  static Operation creation(std::string path, CreateMode mode = CreateMode::persistent);
  Operation next_value_for(std::string path);
  std::string any_of(std::string_view prefix);
  void done() { state_.step_done_at[spec_.name] = state_.now(); }

  // data_workloads.cc
  Result<> use_register();
  Result<> write_multi();
  Result<> read_multi();
  Result<> use_queue();
  Result<> read_and_watch();
  Result<> write_and_watch();
  Result<> use_secret();
  Result<> reconfigure();

  // recipes.cc
  Result<Hold> acquire(const std::string& parent);
  Result<> use_lock();
  Result<> lead();
  Result<> discover();

  Env& env_;
  RunState& state_;
  const ClientSpec& spec_;
  RandomStream& random_;
  RecordedClient session_;
  std::map<std::string, std::int32_t> versions_;  // The last seen version of each register.
};

}  // namespace faultline::harness::zk
