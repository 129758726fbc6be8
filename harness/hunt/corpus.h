// The corpus of a profile: the runs that were the first to reach a state. Those whose states are seldom reached again are the
// most promising to go on from (Böhme et al., "Coverage-based Greybox Fuzzing as Markov Chain", CCS 2016).
//
// On disk an entry is a scenario file, named after its content, whose first line has its seed and its states. So corpora are
// merged by copying files, and shards can share a folder.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <vector>

#include "base/result.h"
#include "harness/hunt/coverage.h"
#include "harness/hunt/strategies.h"

namespace faultline::harness {

class Corpus {
 public:
  /// Reads what `root` has of this very profile: a profile that was edited may not allow the old entries. Files that cannot be
  /// read are passed over. An empty `root`: nothing is kept on disk.
  Corpus(const std::filesystem::path& root, const harness::Scenario& profile);

  /// Counts the states of a run, and keeps the run if one is new. Errors: io_error.
  Result<> offer(const Attempt& attempt, const States& states);

  struct Lead {
    Attempt attempt;
    Duration at{};  // when it reaches a rare state
  };
  /// Requires: !empty().
  Lead pick(RandomStream& random);

  bool empty() const { return entries_.empty(); }
  std::size_t size() const { return entries_.size(); }
  const std::vector<State>& states() const { return states_; }

 private:
  struct Discovery {
    std::size_t entry = 0;
    Duration at{};
    std::uint64_t visits = 0;  // runs that reached it or set out from it
  };
  /// Returns: those of `states` that are new.
  States take(const Attempt& attempt, const States& states);
  void load(const std::filesystem::path& file, const harness::Scenario& profile);

  std::filesystem::path folder_;
  std::vector<Attempt> entries_;
  std::map<State, Discovery> discoveries_;
  std::vector<State> states_;  // the keys of discoveries_, to draw from
};

}  // namespace faultline::harness
