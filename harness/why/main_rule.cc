#include "harness/why/main_rule.h"

#include <algorithm>
#include <tuple>

#include "base/check.h"
#include "checkers/rules.h"

namespace faultline::harness {

std::string main_rule(std::span<const std::string> broken, const Expect& expect) {
  using namespace checkers::anomaly;
  ENSURE(!broken.empty());
  // A smaller run may break an invariant without losing data, so shrinking must preserve the loss.
  return *std::ranges::min_element(broken, {}, [&](const std::string& rule) {
    const bool has_no_verdict =
        rule == vacuous || rule == property_not_checked || rule == not_checked;
    return std::tuple(expect.names(rule), rule != expect.finding, has_no_verdict,
                      !checkers::is_loss(rule));
  });
}

}  // namespace faultline::harness
