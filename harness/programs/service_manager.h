// Every node manages its unmodified program as systemd or Kubernetes would. The node restarts the
// program after a delay, kills the program some time after SIGTERM, and keeps the program's log.
#pragma once

#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/run.h"
#include "sim/process/machine.h"

namespace faultline::harness {

/// The time between SIGTERM and SIGKILL.
inline constexpr Duration grace_period = 30s;

/// The delay starts at one second. It doubles up to 16 s while the program keeps failing soon after
/// it starts.
class RestartDelay {
 public:
  /// Returns the delay after a process that ran for `lifetime`.
  Duration after(Duration lifetime);

 private:
  Duration next_ = 1s;
};

/// One process of a program, from its start to its end. Times use the world's clock.
struct ProgramStart {
  std::string node;
  Time began{};
  std::optional<Time> terminated{};  // When the process received SIGTERM.
  std::optional<Time> ended{};
  std::optional<sim::process::Exit> exit{};  // Unset if a fault killed the process.
  bool has_hung = false;                     // The process outlived the grace period after SIGTERM.
  std::deque<std::string> last_lines{};      // The last lines from both stdout and stderr.
  /// The system calls that the supervisor had refused by the end of this start.
  std::set<std::string> refused_calls{};

  bool has_crashed() const { return exit && !exit->succeeded() && !terminated; }
};

/// Returns "was killed", or a description of how the program exited.
std::string how_it_ended(const ProgramStart& start);

/// Returns: `env` with another network.
inline Env with_network(const Env& env, Network& network) {
  return {env.clock, network,     env.disk,    env.random, env.tasks,
          env.trace, env.buggify, env.secrets, env.jobs};
}

/// Returns text such as "exited with status 1" or "died of signal 9 (Killed)".
std::string how_it_ended(const sim::process::Exit& exit);

/// Returns text such as "Faultline has refused the system calls bpf, mount".
std::string refused_calls_text(const std::set<std::string>& calls);

/// Adds a program's printed line to the run's hash.
void hash_line(Env& env, std::string_view line);

/// The event kind for a printed line, and the prefix before the line in the event's text.
inline constexpr std::string_view printed_event = "program.printed";
inline constexpr std::string_view printed_prefix = "printed: ";

class ProgramLog {
 public:
  /// Adds the line to the log of a run that keeps its trace. The beginning of the line also becomes
  /// an event, unless there are too many, and one of the process's last twelve lines.
  void add(Run& run, std::string_view line, ProgramStart& start, std::vector<Subject> subjects,
           Weight weight);

 private:
  std::size_t lines_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace faultline::harness
