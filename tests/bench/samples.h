// What a benchmark makes of many measurements of one thing.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <vector>

namespace faultline::bench {

using Samples = std::vector<double>;

/// The smallest sample that at least `share` of them (0 to 1) do not exceed: the nearest rank. Requires: a sample.
inline double percentile(Samples samples, double share) {
  std::sort(samples.begin(), samples.end());
  const auto rank = static_cast<std::size_t>(std::ceil(share * static_cast<double>(samples.size())));
  return samples[std::max<std::size_t>(rank, 1) - 1];
}

}  // namespace faultline::bench
