// Compares the threads of a stalled program with those that it has without faults. Pure.
//
// A thread has no identity that lasts from one run to another. So it is known by its *place*, which
// is its frames outside the standard library, and by its *entry*, the outermost of those functions.
// A thread that polls is at several places in turn, so a process is dumped several times if it can.
#pragma once

#include "app/explain/thread_dump.h"

namespace faultline::harness {

struct StalledThread {
  enum class State : std::uint8_t {
    waits_elsewhere,  // It is at this place in most dumps, and no thread of the baseline ever is.
    has_ended,        // Its frames are those of the baseline.
    passes,           // Like waits_elsewhere, but only in some dumps.
    waits_as_usual,
  };

  State state = State::waits_elsewhere;
  /// Of the standard library, these have only the function that the innermost other one has called.
  std::vector<reports::StackFrame> frames;
  std::string name;     // Its functions, such as "consume > kafka.(*Reader).Fetch".
  bool is_own = false;  // Whether any frame is the user's.
  bool is_promise = false;
  bool has_baseline = true;
  /// Threads with the same text are one part of the signature: the places of one loop, or a thread
  /// that does not move. It is empty if the thread is not known to differ for good.
  std::string part{};
  std::string application{};  // Only a test with several applications sets it.
};

/// `stalled` has the dumps of one instance, and `usual` those of all instances without faults.
std::vector<StalledThread> compare_threads(std::span<const ThreadDump> stalled,
                                           std::span<const ThreadDump> usual);

/// Returns the threads that differ, each once and the user's first. If there is none, returns where
/// the user's threads wait.
std::vector<reports::StackTrace> stacks_of_stall(std::vector<StalledThread> threads);

/// See StallDump::stall_signature. The places of one loop are joined, as in "waits in poll | rest".
std::string signature_of_stall(std::vector<StalledThread> threads);

}  // namespace faultline::harness
