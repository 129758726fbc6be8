// The size of a long random test in each tier: docs/internals/hacking.md.
#pragma once

#include <cstdlib>

namespace faultline {

/// Returns a fifth of `count` in the default tier of `./dev test`, and all of it otherwise. Use it
/// for the number of cases, and for the minimum counts that prove that the cases did real work.
template <class Integer>
Integer for_this_tier(Integer count) {
  const bool is_sample = std::getenv("FAULTLINE_TEST_SAMPLE") != nullptr;
  return is_sample ? count / 5 : count;
}

}  // namespace faultline
