// Retries follows the attempts of a program that have achieved nothing, such as a refused write.
//
// A program may give up after a number of attempts, so coalesced timers (check/coalescing.h) must
// not slow them down. A program that waits for its next attempt in many short sleeps would be
// slowed down many times over. No system call shows that, but the intervals do: the first one is
// measured with exact timers, and later ones are compared with it.
#pragma once

#include <cstddef>

#include "base/time.h"

namespace faultline::harness {

class Retries {
 public:
  /// Adds an attempt to write or read data, or to connect to a server of --with.
  void add_attempt(Time now);
  /// Adds another failed request, such as one for metadata. Returns false if there have been so
  /// many that it ignores them.
  bool add_lookup(Time now);
  /// The attempt has succeeded, or its process has ended.
  void end_attempts() { attempts_ = {}; }
  void note_rest() { attempts_.has_rested = true; }

  /// Returns whether the timers may rest now.
  bool allows_rest(Time now) const;

 private:
  struct Series {
    Time last{};
    Duration interval = Duration::max();  // Between the last two that did not come together.

    /// Returns whether a new interval has ended.
    bool add(Time now);
    bool is_quick(Time now) const;
  };

  struct Attempts : Series {
    Duration exact_interval{};  // The longest one without a rest.
    bool has_rested = false;    // Since the last attempt.
    bool was_late = false;      // The last interval had a rest, and was longer than expected.
    bool is_slowed_by_rests = false;

    Duration longest_expected() const;
  };

  Attempts attempts_;
  Series lookups_;
  std::size_t lookup_count_ = 0;
};

}  // namespace faultline::harness
