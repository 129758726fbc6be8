// The calls of HTTP/2 without TLS, and of gRPC on top of it. A call is a stream, so no .proto file
// is needed. Of a streaming call, only its first message and its end are moments for faults.
#pragma once

#include "app/protocols/wire_protocol.h"

namespace faultline::harness {

/// The reader takes the bytes after the preface.
std::unique_ptr<WireProtocol> make_http2_reader();

}  // namespace faultline::harness
