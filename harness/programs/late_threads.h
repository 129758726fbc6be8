// Carries out the fault `late_thread` on one program (sim/process/lateness.h).
//
// A fault that names no thread draws from those that have been at work. A server has dozens, and a
// race needs the one that handles the request in question. So each time the program reaches a probe
// that such a fault waits for, the threads that run next are noted. Those that nearly always do are
// the likely draw.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "harness/programs/program_node.h"

namespace faultline::harness {

class LateThreads {
 public:
  /// Offers the fault for the node. Requires: both arguments outlive this object.
  LateThreads(Run& run, const ProgramNode& node);
  LateThreads(const LateThreads&) = delete;
  LateThreads& operator=(const LateThreads&) = delete;

  void on_probe(std::string_view probe);

 private:
  /// The threads that have run after a probe.
  struct Followers {
    std::uint64_t samples = 0;
    std::map<std::string, std::uint64_t> times;  // In how many samples, by key_of().
    Time next_sample{};
  };

  /// Returns: the threads' name for a report, or an empty string if there is no such thread.
  std::string begin(const FaultSpec& fault, std::function<void()> on_delay);
  std::uint64_t weight_of(const std::string& key, const std::string& probe) const;

  Run& run_;
  const ProgramNode& node_;
  std::map<std::string, Followers, std::less<>> followers_;  // By probe.
};

}  // namespace faultline::harness
