// The start of a program is the same in many runs, and may cost more than all the rest. So the
// supervisor keeps an image of the started program, and begins an equal start from a copy of it.
//
// The images are only a cache: a run has the same hash with and without them. They belong to this
// process and its later forks. MachineOptions::start_seed selects the machines that use them.
// docs/internals/supervisor.md has the design.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace faultline::sim::process {

/// Copies are on at first. Returns: the earlier setting.
bool use_copies(bool is_on);
bool uses_copies();

/// Returns whether a copy has failed since use_copies(). The attempt has used up process ids and
/// may have written files, so that run was not the cold one.
bool has_any_copy_failed();

struct StartCounts {
  std::uint64_t copied = 0;
  /// Each key completes the sentence "The program started cold, because ...".
  std::map<std::string, std::uint64_t> cold{};

  void add(const StartCounts& more) {
    copied += more.copied;
    for (const auto& [reason, count] : more.cold) cold[reason] += count;
  }
  bool operator==(const StartCounts&) const = default;
};

/// Returns the starts of this process since the last call.
StartCounts take_start_counts();

}  // namespace faultline::sim::process
