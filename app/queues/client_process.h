// ClientProcess runs `faultline queue-client` for one server, on a node that no fault targets.
//
// The process starts with the first request, and anew after each start of the server. So it needs
// no code for reconnecting, and never waits for a server that has lost power.
#pragma once

#include "app/dependencies/dependencies.h"
#include "app/model/queue_client.h"
#include "runtime/sync.h"

namespace faultline::harness {

class ClientProcess {
 public:
  /// Adds the node, and runs `beside` in a fiber of it. Requires: the arguments outlive the world's
  /// run.
  ClientProcess(Run& run, const Dependencies& dependencies, const ProgramNode& server,
                std::function<void(Env&)> beside);
  ClientProcess(const ClientProcess&) = delete;
  ClientProcess& operator=(const ClientProcess&) = delete;

  /// A fiber of any node may call this. A failure is a reply with an error. Suspends. Errors:
  /// cancelled.
  Result<QueueReply> ask(QueueRequest request);

 private:
  /// The node of the caller may be killed meanwhile, so the two share this.
  struct Asked {
    QueueRequest request;
    bool has_left = false;
    QueueReply reply{};
    Event replied{};
  };

  void serve(Env& env);
  Result<> serve_with_one_process(Env& env, Listener& listener);
  Result<> exchange(Env& env, Stream& stream, const std::function<Result<>()>& check);
  void reply(QueueReply reply);

  Run& run_;
  const Dependencies& dependencies_;
  const ProgramNode& server_;
  std::unique_ptr<sim::process::Machine> machine_;
  std::deque<std::shared_ptr<Asked>> asked_;
  Condition has_work_;
  bool has_reported_ = false;
};

}  // namespace faultline::harness
