// Request: the key and argument of an invocation, kept for comparison with its completion.
//
// A completion with a different key or value means that the recorder has mixed up its operations.
// Such a history is rejected, because checkers disagree on which of the two events to trust.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"
#include "checkers/formats/read/event_reader.h"

namespace faultline::formats {

class Request {
 public:
  /// `argument` is the value that the operation writes. Pass nullptr if the completion is not
  /// expected to repeat it.
  Request(const Value& key, const Value* argument);

  /// Compares an ok completion with the request. The completion may omit the key, and may just
  /// acknowledge the argument with nil, true or "ok".
  /// Errors: malformed, with the position.
  Result<> check_result(const Value& key, const Value& result, const EventReader& reader) const;

 private:
  enum class ArgumentKind : std::uint8_t { none, name, map, other };

  bool only_acknowledges(const Value& result) const;

  std::string key_;
  std::string argument_;
  ArgumentKind argument_kind_ = ArgumentKind::none;
};

}  // namespace faultline::formats
