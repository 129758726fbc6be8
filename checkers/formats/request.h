// Request: what an operation on an object asked for, kept until its answer comes.
//
// An answer about another key or another value means that the recorder has mixed up its operations. Checkers differ in which of
// the two events they believe, so either verdict would be a guess.
#pragma once

#include <string>

#include "base/result.h"
#include "checkers/formats/read/event_reader.h"

namespace faultline::formats {

class Request {
 public:
  /// `argument`: what the operation writes; nullptr if its answer is a result that does not repeat anything.
  Request(const Value& key, const Value* argument);

  /// Compares an ok completion. It may leave the key out, and may just acknowledge the argument: nil, true, "ok".
  /// Errors: malformed, with its place.
  Result<> check_answer(const Value& key, const Value& answer, const EventReader& reader) const;

 private:
  bool only_acknowledges(const Value& answer) const;

  std::string key_;
  std::string argument_;
  bool has_argument_ = false;
  bool is_name_ = false;  // the argument
  bool is_map_ = false;
};

}  // namespace faultline::formats
