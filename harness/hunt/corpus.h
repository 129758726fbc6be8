// The corpus of a profile holds the runs that were the first to reach a state. Runs whose states
// are rarely reached again are the most promising starting points (Böhme et al., "Coverage-based
// Greybox Fuzzing as Markov Chain", CCS 2016).
//
// On disk, an entry is a scenario file that is named after its content. Its first line holds its
// seed and its states. So corpora are merged by copying files, and shards can share a folder.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <vector>

#include "base/result.h"
#include "harness/hunt/strategies.h"
#include "harness/run/coverage.h"

namespace faultline::harness {

class Corpus {
 public:
  /// Loads the entries in `root` for exactly this profile, because an edited profile may not allow
  /// the old entries. Skips files that cannot be read. If `root` is empty, nothing is kept on disk.
  Corpus(const std::filesystem::path& root, const harness::Scenario& profile);

  /// Counts the states of a run, and keeps the run if any state is new. Errors: io_error.
  Result<> offer(const Attempt& attempt, const States& states);

  struct Lead {
    Attempt attempt;
    Duration at{};  // The time at which the attempt reaches a rare state.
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
    std::uint64_t visits = 0;  // The number of runs that reached the state or started from it.
  };
  /// Returns: the new states among `states`.
  States take(const Attempt& attempt, const States& states);
  void load(const std::filesystem::path& file, const harness::Scenario& profile);

  std::filesystem::path folder_;
  std::vector<Attempt> entries_;
  std::map<State, Discovery> discoveries_;
  std::vector<State> states_;  // The keys of discoveries_, for random sampling.
};

}  // namespace faultline::harness
