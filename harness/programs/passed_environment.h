// PassedEnvironment holds the variables that a scenario lists only by name. Their values come from
// the environment of this process. The values may be passwords, so they never appear in a scenario
// or report. The design follows systemd's PassEnvironment=.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline::harness {

/// Shorter values are not masked, because they also occur by chance.
inline constexpr std::size_t secret_length_min = 8;

class PassedEnvironment {
 public:
  PassedEnvironment() = default;
  /// Errors: not_found, with the fix, if one of the variables is not set.
  static Result<PassedEnvironment> of(const std::vector<std::string>& names);

  /// Each element has the form NAME=VALUE.
  const std::vector<std::string>& assignments() const { return assignments_; }

  /// Returns the line with each value replaced by `***`. Each line of a multi-line value is masked
  /// separately. A value is also found if it is escaped for JSON or for a URL.
  std::string masked(std::string_view line) const;

 private:
  std::vector<std::string> assignments_;
  /// The secrets, longest first, because one secret may contain another.
  std::vector<std::string> secrets_;
};

}  // namespace faultline::harness
