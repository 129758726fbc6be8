// ClientDriver waits until the services are ready, runs `prepare`, and then the clients in three
// rounds, like the three parts of any input (trace/input_schedule.h):
//
//   before the faults   all of them. The faults hit the requests that they cause
//   during the faults   one process of each
//   after the faults    one process of each, until the services respond again
#pragma once

#include "app/run/system_setting.h"

namespace faultline::harness {

class ClientDriver {
 public:
  /// Adds the node, and makes the machine of `setting`. Requires: that outlives this object.
  explicit ClientDriver(SystemSetting& setting);
  ClientDriver(const ClientDriver&) = delete;
  ClientDriver& operator=(const ClientDriver&) = delete;

  void start() { run_.world.restart(node_, Duration{}); }
  bool is_done() const { return is_done_; }
  /// Adds what the commands have asserted to the owner's trace. Requires: none is running.
  void take_assertions();

 private:
  Result<> make_machine();
  Result<> drive(Env& env);
  Result<> await_services(Env& env);
  Result<> await_end_of_faults(Env& env);
  Result<> prepare(Env& env);
  Result<std::string> run_prepare(Env& env);
  void run_round(Env& env, bool is_first);
  Result<> await_turn(Env& env, const ClientCommand& client, std::int64_t index);
  Result<> run_last_round(Env& env);
  Result<> run_client(Env& env, const ClientCommand& client);

  SystemSetting& setting_;
  Run& run_ = setting_.context.run;
  SystemTrace& trace_ = setting_.trace();
  const SystemKeys& keys_ = setting_.program().system;
  const sim::NodeId node_;
  bool is_done_ = false;
};

}  // namespace faultline::harness
