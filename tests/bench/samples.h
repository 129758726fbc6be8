// Statistics over repeated measurements of one quantity.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <vector>

namespace faultline::bench {

using Samples = std::vector<double>;

/// Returns the nearest-rank percentile, which is the smallest sample that at least `share` (0 to 1)
/// of the samples do not exceed. Requires: there is at least one sample.
inline double percentile(Samples samples, double share) {
  std::sort(samples.begin(), samples.end());
  const auto rank =
      static_cast<std::size_t>(std::ceil(share * static_cast<double>(samples.size())));
  return samples[std::max<std::size_t>(rank, 1) - 1];
}

}  // namespace faultline::bench
