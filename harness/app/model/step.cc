#include "harness/app/model/step.h"

#include <fmt/format.h>

namespace faultline::harness {

std::pair<Step::Outcome, std::string> outcome_of(bool has_left, bool has_response,
                                                 std::string_view error) {
  using enum Step::Outcome;
  if (has_response && error.empty()) return {succeeded, ""};
  if (has_response) return {refused, fmt::format(", and received {}", error)};
  if (has_left) return {unknown, ", without a response"};
  return {not_sent, " (not sent)"};
}

}  // namespace faultline::harness
