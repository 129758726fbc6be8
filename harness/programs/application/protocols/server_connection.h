// An application's connection to a server other than a broker. It records each call, and injects
// the faults that target a call.
#pragma once

#include "harness/programs/application/protocols/interceptor.h"
#include "harness/programs/program_node.h"

namespace faultline::harness {

/// The server's end of the connection.
struct ServerEnd {
  const ProgramNode& node;
  Protocol protocol;
  std::int32_t id;  // Probes identify their subject by this id.
};

/// Requires: `interceptor` and the node outlive the stream.
std::unique_ptr<Stream> intercept_calls(Interceptor& interceptor, const ServerEnd& server,
                                        std::unique_ptr<Stream> inner);

}  // namespace faultline::harness
