// PassedEnvironment: the variables that a scenario only names, and whose values it takes from the environment of this process.
// They may be passwords, so no scenario or report has the values. systemd's PassEnvironment= is the model.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline::harness {

class PassedEnvironment {
 public:
  PassedEnvironment() = default;
  /// Errors: not_found, with the remedy, if one of the variables is not set.
  static Result<PassedEnvironment> of(const std::vector<std::string>& names);

  /// Each is NAME=VALUE.
  const std::vector<std::string>& assignments() const { return assignments_; }

  /// Returns the line with each value replaced by `***`. Values of fewer than eight characters are
  /// kept, because they also occur by chance. Each line of a multi-line value is masked separately.
  std::string masked(std::string_view line) const;

 private:
  std::vector<std::string> assignments_;
  std::vector<std::string> secrets_;  // The longest comes first, because it may contain another one.
};

}  // namespace faultline::harness
