// A password, a token or a key. It has no conversion to text and no formatter, so a message, a log
// line or a JSON document that includes one does not compile. Code that needs the value calls
// reveal(), and a search for that name finds every such place.
#pragma once

#include <string>
#include <utility>

namespace faultline {

class Secret {
 public:
  Secret() = default;
  explicit Secret(std::string value) : value_(std::move(value)) {}

  /// Returns the value, for a login, a key store or a file of mode 600. Never put it in a message.
  const std::string& reveal() const { return value_; }
  bool empty() const { return value_.empty(); }

  /// Does not take constant time, so do not check a client's password with it.
  bool operator==(const Secret&) const = default;

 private:
  std::string value_;
};

}  // namespace faultline
