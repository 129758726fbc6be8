// Request: what an operation on an object asked for, kept until its response arrives.
//
// A response about another key or value means that the recorder has mixed up its operations.
// Checkers differ in which of the two events they trust, so either verdict would be a guess.
#pragma once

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
  Result<> check_answer(const Value& key, const Value& answer, const EventReader& reader) const;

 private:
  bool only_acknowledges(const Value& answer) const;

  std::string key_;
  std::string argument_;
  bool has_argument_ = false;
  bool is_name_ = false;  // the argument is a name
  bool is_map_ = false;
};

}  // namespace faultline::formats
