#include "runtime/backoff.h"

#include <string>

namespace faultline {

Result<> BackoffConfig::validate(std::string_view name) const {
  if (min > 0ns && max >= min) return {};
  return Error(Errc::invalid_argument, std::string(name) + ".backoff: expected 0 < min <= max");
}

}  // namespace faultline
