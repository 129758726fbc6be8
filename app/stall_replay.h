// Replays a run to its end, and then dumps the threads of all its applications. All of them are
// dumped, because one service may stall while it waits for another.
#pragma once

#include "app/dump_replays.h"

namespace faultline::harness {

enum class DumpMethod : std::uint8_t {
  hooks,  // The code and the signals of run/thread_dumper.h.
  // Python and Go also print their threads when they die of SIGABRT. That shifts the times of the
  // run less, and works if the program takes SIGQUIT for itself.
  abort,
  // Python prints its main thread when it dies of SIGINT. Until then the replay is the run itself,
  // so this also reaches a stall that needs a race between threads.
  interrupt,
};

struct StallReplayOptions {
  DumpMethod method = DumpMethod::hooks;
  /// If positive, the dumps begin at this time of the world, and the replay has no verdict.
  std::int64_t dump_at_ns = 0;
};

struct InstanceDumps {
  std::string application;
  std::string node;
  bool has_stalled = false;
  bool keeps_exiting = false;  // It has exited more than once since its last progress.
  bool was_running = false;
  std::vector<std::vector<std::string>> dumps{};  // The lines of each.
  std::set<std::string> opened_files{};           // See CodeLeads.
};

struct StallReplay {
  std::vector<InstanceDumps> instances;  // There are none if the replay has not ended.
  /// If positive, the stall was over at the end of the run, and this is a time in its middle.
  std::int64_t earlier_stall_ns = 0;
};

/// Requires: prepare_applications() has succeeded for the scenario.
StallReplay replay_for_stall(const Scenario& sampled, std::uint64_t seed,
                             StallReplayOptions options, const ReplayPool& pool);

}  // namespace faultline::harness
