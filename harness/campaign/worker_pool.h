// Runs many seeds in many processes. Each worker is a fork that takes the next seed and sends back
// its result.
//
// Workers are processes rather than threads: a run is single-threaded by design, and a seed that
// crashes its process (a failed assertion, a signal) affects no other seed. The worker is replaced,
// and the seed is reported with the cause of the crash.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace faultline::harness {

struct SeedRange {
  std::uint64_t first = 1;
  std::uint64_t last = 1;  // The range includes this seed.

  std::uint64_t size() const { return last - first + 1; }
};

struct PoolEvents {
  /// Receives the result of one seed. Results arrive in any order.
  std::function<void(std::uint64_t seed, std::string result)> on_result;
  /// The pool calls this when a worker dies on a seed. `how` is a text such as "killed by signal 6
  /// (Aborted)".
  std::function<void(std::uint64_t seed, std::string how)> on_crash;
  /// The pool calls this several times a second.
  std::function<void()> on_tick;
  /// Called as often as on_tick. Returns true if no more results are wanted, and the workers are
  /// then killed.
  std::function<bool()> enough = [] { return false; };
  /// If true, the workers' stderr is captured instead of printed. When a worker dies, the first
  /// line captured for its seed is appended to the cause of death.
  bool quiet = false;
  /// If `quiet` is set, this is called before `on_crash` with the tail of the worker's stderr for
  /// the crashed seed.
  std::function<void(std::string words)> on_last_words{};
  /// If a signal has killed the worker, this is called before `on_crash` with its number.
  std::function<void(std::uint64_t seed, int signal)> on_signal{};
  /// Receives what the work on a seed passes to tell_pool().
  std::function<void(std::uint64_t seed, std::string message)> on_message{};
  /// The parent does this while the workers run, and calls `poll` to receive their events. Once it
  /// returns, no further seed is begun.
  std::function<void(const std::function<void()>& poll)> meanwhile{};
};

/// Sends a message to PoolEvents::on_message at once. Requires: it is called by a worker's `work`.
void tell_pool(const std::string& message);

/// Runs `work` for every seed, in `jobs` processes. Returns: false if no process could be started.
bool run_in_workers(SeedRange seeds, unsigned jobs,
                    const std::function<std::string(std::uint64_t seed)>& work,
                    const PoolEvents& events);

/// Describes how a process died, in the form that `on_crash` receives. `status` comes from
/// waitpid(). `words` is the descriptor of the file that captured its stderr, or -1.
std::string cause_of_death(int status, int words);

}  // namespace faultline::harness
