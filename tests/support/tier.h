// The tiers of the tests: docs/internals/testing.md. A case with the tag [ci] or [nightly] runs
// only from that tier on.
#pragma once

#include <cstdlib>
#include <string_view>

namespace faultline {

/// Returns "quick", "ci" or "nightly".
inline std::string_view test_tier() {
  const char* const tier = std::getenv("FAULTLINE_TIER");
  return tier != nullptr ? tier : "quick";
}

/// Returns all of `count` in the nightly tier, and a fifth of it otherwise. Use it for the number
/// of cases, and for the minimum counts that prove that the cases did real work.
template <class Integer>
Integer for_this_tier(Integer count) {
  return test_tier() == "nightly" ? count : count / 5;
}

/// Returns a fifth of `count` in the quick tier, and all of it otherwise. Use it like
/// for_this_tier(), for a test that would keep a contributor waiting for seconds.
template <class Integer>
Integer fewer_if_quick(Integer count) {
  return test_tier() == "quick" ? count / 5 : count;
}

/// Reports that the current case lacks something on this machine. The case then returns. From the
/// tier ci on, and in all of .ci/run, that is a failure.
void skip_test(std::string_view reason);

}  // namespace faultline
