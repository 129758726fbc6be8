// An application's connection to a server other than Kafka. It records each call, and injects
// the faults that target a call.
#pragma once

#include "app/model/queue_event.h"
#include "app/protocols/interceptor.h"
#include "harness/programs/program_node.h"

namespace faultline::harness {

/// The server's end of the connection.
struct ServerEnd {
  const ProgramNode& node;
  const ServerKind& kind;
  std::int32_t id;  // Probes identify their subject by this id.
};

/// Follows one connection to a server that has queues. It is destroyed with the connection.
class QueueWatcher {
 public:
  virtual ~QueueWatcher() = default;

  /// Called before a request with this event leaves. Suspends. Errors: cancelled.
  virtual Result<> prepare(const QueueEvent& event) = 0;
  /// Returns when the program may see the bytes that have arrived. Suspends. Errors: cancelled.
  virtual Result<> await_input() = 0;
  /// `call` is an index into WireTrace::calls. Returns: whether the event delivers a message that
  /// the program has itself sent back.
  virtual bool take(const QueueEvent& event, std::optional<std::size_t> call) = 0;
  virtual void on_end() = 0;
};

/// Requires: `interceptor` and the node outlive the stream.
std::unique_ptr<Stream> intercept_calls(Interceptor& interceptor, const ServerEnd& server,
                                        std::unique_ptr<Stream> inner,
                                        std::unique_ptr<QueueWatcher> watcher = nullptr);

}  // namespace faultline::harness
