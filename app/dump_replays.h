// What all replays for thread dumps share: their processes, and the reading of their dumps.
#pragma once

#include "app/explain/thread_dump.h"
#include "harness/campaign/project_files.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

struct ReplayPool {
  unsigned jobs = 1;
  std::function<bool()> is_interrupted;

  /// Calls `replay` with each index below `count`, in other processes. A result is empty if its
  /// process has crashed, or after an interrupt.
  std::vector<std::string> run(std::uint64_t count,
                               const std::function<std::string(std::uint64_t)>& replay) const;
};

/// Returns the scenario without its faults and its turns.
Scenario as_baseline_replay(Scenario sampled);

/// Reads a dump, and quotes the user's lines. For `opened_files`, see CodeLeads.
ThreadDump read_with_sources(std::span<const std::string> lines, const SourceFinder& sources,
                             const std::set<std::string>& opened_files);

}  // namespace faultline::harness
