// What the parts of a queue broker share in one run.
#pragma once

#include "app/io/message_broker.h"
#include "app/queues/client_process.h"
#include "app/queues/queue_log.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

struct QueueServer {
  Run& run;
  const Dependencies& dependencies;
  const ProgramNode& node;
  ClientProcess client;

  /// The input that the server has not confirmed yet must not reach the program. Otherwise a fault
  /// at its delivery would leave open whether the server has stored it.
  std::size_t open_publishes = 0;
  Condition has_confirmed{};
  std::set<std::string> created{};  // The names that the harness has made sure of.
  std::size_t connections = 0;

  const Program& program() const { return static_cast<const Program&>(node.program()); }
  /// Returns the names of this server's queues among `channels`.
  std::set<std::string> names_among(const Channels& channels) const;
};

/// The server as one application uses it.
struct QueueUse {
  QueueServer& server;
  const Program& program;
  InputView trace;
  QueueLog& log;
};

// queue_io.cc and queue_proxy.cc have these. Requires: `use` outlives the result.
std::unique_ptr<InputWriter> queue_writer(Env& env, const QueueUse& use);
std::unique_ptr<OutputQuery> queue_query(const QueueUse& use, std::string name);
std::unique_ptr<BrokerProxy> queue_proxy(Interceptor& interceptor, const QueueUse& use);

}  // namespace faultline::harness
