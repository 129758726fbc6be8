#include "checkers/examined.h"

#include <algorithm>

namespace faultline::checkers {

Examined examined(const RuleSet& set, std::uint64_t count) {
  return {std::string(set.noun),
          count,
          {set.rules.begin(), std::ranges::find(set.rules, std::string_view())}};
}

}  // namespace faultline::checkers
