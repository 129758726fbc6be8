// Refuses a scenario whose sizes are each within their limits, but whose product would exhaust the
// memory. A run keeps its history, its servers and their disks in one process.
//
// The limit is fixed, so that a file is accepted on every machine or on none.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>

#include "base/time.h"
#include "harness/scenario/problems.h"
#include "harness/scenario/range.h"

namespace faultline::harness {

inline constexpr std::int64_t run_memory_gib_max = 8;

/// Returns the product of numbers that are not negative, or INT64_MAX if it is higher.
std::int64_t capped_product(std::initializer_list<std::int64_t> factors);

/// Returns the mean of a pause that is drawn from `range`, up to a year.
Duration mean_pause(const Range<Duration>& range);
/// The same for a latency of the network or a disk, which tends towards its lower end.
Duration mean_latency(const Range<Duration>& range);

class MemoryEstimate {
 public:
  /// Counts `bytes` for the table at `path`. `what` names them, and `fix` names the keys.
  void add(std::int64_t bytes, std::string path, std::string what, std::string fix);
  /// Reports the largest part if the sum is above the limit.
  void check(Problems& problems) const;

 private:
  struct Part {
    std::int64_t bytes = 0;
    std::string path{};
    std::string what{};
    std::string fix{};
  };

  std::int64_t total_ = 0;
  Part largest_;
};

}  // namespace faultline::harness
