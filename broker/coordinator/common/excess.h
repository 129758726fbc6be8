// Excess: counts the memory that the large keys of a coordinator (groups, transactional ids) use
// beyond the size of an ordinary key.
//
// Clients have no credentials, so a coordinator cannot divide its budget by client. It divides it
// by key size: the excess of all keys together may use at most half of the budget. Using up the
// other half takes thousands of requests, because each request adds only one ordinary key. Near the
// limit, each key gets a shrinking share of what is left, so that a few huge keys leave memory for
// many moderately large ones.
// Source: Choudhury and Hahne, "Dynamic queue length thresholds for shared-memory packet switches"
// (1998).
#pragma once

#include <algorithm>
#include <cstddef>

namespace faultline::coordinator {

class Excess {
 public:
  explicit Excess(std::size_t ordinary_bytes) : ordinary_bytes_(ordinary_bytes) {}

  void add(std::size_t key_bytes) { bytes_ += left(key_bytes, ordinary_bytes_); }
  void remove(std::size_t key_bytes) { bytes_ -= left(key_bytes, ordinary_bytes_); }

  /// Returns the number of bytes by which a key of `key_bytes` may grow. A new key has size 0.
  std::size_t budget_for(std::size_t key_bytes, std::size_t total_bytes) const {
    constexpr std::size_t shares = 256;
    // Keys may grow freely until the total excess reaches 3/8 of the budget. Beyond that, a key's
    // excess is limited to one share of what remains below half of the budget.
    const std::size_t of_any_size =
        left(ordinary_bytes_, key_bytes) + left(total_bytes / 8 * 3, bytes_);
    return std::max(of_any_size,
                    left(ordinary_bytes_ + left(total_bytes / 2, bytes_) / shares, key_bytes));
  }

  /// Returns whether the excess has grown so far that the largest keys can no longer grow.
  bool is_full(std::size_t total_bytes) const {
    return left(total_bytes / 8 * 3, bytes_) < std::min(ordinary_bytes_, total_bytes / 8);
  }

 private:
  static std::size_t left(std::size_t all, std::size_t taken) { return all - std::min(all, taken); }

  std::size_t ordinary_bytes_;
  std::size_t bytes_ = 0;
};

}  // namespace faultline::coordinator
