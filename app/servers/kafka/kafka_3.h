// With like = "kafka-3", a program's clients are offered only what Apache Kafka 3.9 offers. So they
// send that release's request versions, and get the error codes that belong to those versions.
//
// Versions that Kafka 4.0 has removed (KIP-896) stay unavailable. Interference names such a
// request.
#pragma once

#include "broker/protocol/frame.h"

namespace faultline::harness {

/// `frame` is the response to the ApiVersions request `asked`. A frame that cannot be read, such as
/// the refusal of a newer request, is returned unchanged.
Slice with_versions_of_kafka_3(const Slice& frame, const protocol::RequestHeader& asked);

}  // namespace faultline::harness
