// Request: what an operation on an object asked for, kept until its response arrives.
//
// A response about another key or value means that the recorder has mixed up its operations.
// Checkers differ in which of the two events they trust, so either verdict would be a guess.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"
#include "checkers/formats/read/event_reader.h"

namespace faultline::formats {

class Request {
 public:
  /// `argument` is what the operation writes, or nullptr if the response is a result that does not
  /// repeat the argument.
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
