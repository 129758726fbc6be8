// Converts between the values of a conformance script and Kafka's messages. Fields are named as in
// the messages' tables.
#pragma once

#include "broker/protocol/any_message.h"
#include "harness/script/value.h"

namespace faultline::harness {

struct VersionRange {
  protocol::Version low = 0;
  protocol::Version high = 0;
};

/// Narrows `range` to the versions that have all fields of a request or a pattern. Errors:
/// malformed (there is no such field).
Result<> narrow_versions(VersionRange& range, const script::Value& value,
                         const codec::WireType& type);

/// Builds a request from a script value. A `records` field describes one batch, such as {keys=abc
/// producer_id=1 ...}, and its timestamps default to `now_ms`.
/// Requires: narrow_versions() has accepted `request`. Errors: malformed.
Result<protocol::AnyMessage::Object> message_of(const protocol::AnyMessage& kind,
                                                const script::Value& request, std::int64_t now_ms);

/// Converts a response to a script value. Each `records` field becomes a list of record keys. An
/// added field, `errors`, lists the distinct error codes in the response.
script::Value value_of(const protocol::AnyMessage& kind,
                       const protocol::AnyMessage::Object& response, protocol::Version version);

}  // namespace faultline::harness
