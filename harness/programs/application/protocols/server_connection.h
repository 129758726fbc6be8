// An application's connection to a server that is no broker. It notes each call, and carries out the faults that aim at one.
#pragma once

#include "harness/programs/application/protocols/interceptor.h"
#include "harness/programs/program_node.h"

namespace faultline::harness {

/// The other end of such a connection.
struct ServerEnd {
  const ProgramNode& node;
  Protocol protocol;
  std::int32_t id;  // Probes name their subject by it.
};

/// Requires: `interceptor` and the node outlive the stream.
std::unique_ptr<Stream> intercept_calls(Interceptor& interceptor, const ServerEnd& server, std::unique_ptr<Stream> inner);

}  // namespace faultline::harness
