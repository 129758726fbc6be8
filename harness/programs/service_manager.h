// What every node of an unmodified program does, as systemd or Kubernetes would: it starts the program again after a delay, kills
// it some time after SIGTERM, and keeps its log.
#pragma once

#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/run.h"
#include "sim/process/machine.h"

namespace faultline::harness {

/// From SIGTERM to SIGKILL.
inline constexpr Duration grace_period = 30s;

/// One second at first. It doubles up to 16 s while the program goes on failing soon.
class RestartDelay {
 public:
  /// The delay after a process that has lived so long.
  Duration after(Duration lifetime);

 private:
  Duration next_ = 1s;
};

/// One process of a program, from its start to its end. Times are those of the world.
struct ProgramStart {
  std::string node;
  Time began{};
  std::optional<Time> terminated{};  // It has got SIGTERM then.
  std::optional<Time> ended{};
  std::optional<sim::process::Exit> exit{};  // There is none after a fault has killed it.
  bool has_hung = false;                     // It has outlived the grace period after SIGTERM.
  std::deque<std::string> last_lines{};      // These are from both outputs.
  std::set<std::string> refused_calls{};     // The supervisor has refused these up to the end of this start.

  bool has_crashed() const { return exit && !exit->succeeded() && !terminated; }
};

/// Returns: "was killed", or how it has exited.
std::string how_it_ended(const ProgramStart& start);

/// Returns: `env` with another network.
inline Env with_network(const Env& env, Network& network) {
  return {env.clock, network, env.disk, env.random, env.tasks, env.trace, env.buggify, env.secrets};
}

/// "exited with status 1", "died of signal 9 (Killed)".
std::string how_it_ended(const sim::process::Exit& exit);

/// "Faultline has refused the system calls bpf, mount".
std::string refused_calls_text(const std::set<std::string>& calls);

/// Makes a line that a program has printed part of the run's hash.
void hash_line(Env& env, std::string_view line);

/// The kind of the event of a printed line, and what its text has in front of the line.
inline constexpr std::string_view printed_event = "program.printed";
inline constexpr std::string_view printed_prefix = "printed: ";

class ProgramLog {
 public:
  /// Makes the line an event of the node, unless there are too many, and keeps it among the dozen `last_lines`.
  void add(Run& run, std::string_view line, std::deque<std::string>& last_lines, std::vector<Subject> subjects, Weight weight);

 private:
  std::size_t lines_ = 0;
};

}  // namespace faultline::harness
