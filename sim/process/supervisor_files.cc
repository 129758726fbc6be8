// Holds a program before and after the changes of files that its FileWatcher chooses.
//
// The supervisor's own fiber waits, so no other thread of the program runs meanwhile.
#include "sim/process/files/file_changes.h"
#include "sim/process/supervisor.h"

namespace faultline::sim::process {

Outcome Supervisor::dispatch_watched(Thread& thread) {
  // A debugger that runs the program alone has stopped the world.
  if (file_watcher_ == nullptr || is_alone_) return dispatch(thread);
  const std::optional<FileChange> change = file_change_of(thread, container_);
  if (!change || !file_watcher_->holds(*change)) return dispatch(thread);

  // What the program has sent before this call leaves the machine meanwhile.
  poll_files();
  container_.is_at_file_change = true;
  Result<Outcome> outcome = hold_around(thread, *change);
  container_.is_at_file_change = false;
  read_clocks();

  if (outcome) return *std::move(outcome);
  scheduler_.end = outcome.error();
  return Finished{};
}

Result<Outcome> Supervisor::hold_around(Thread& thread, const FileChange& change) {
  if (thread.held_until <= scheduler_.now()) {
    const Duration wait = TRY(file_watcher_->before(change));
    thread.held_until = scheduler_.now() + wait;
  }
  if (thread.held_until > scheduler_.now())
    return Outcome(Wait{.deadline = thread.held_until, .on_signal = restart_always});

  Outcome outcome = dispatch(thread);
  if (std::holds_alternative<Native>(outcome)) outcome = thread.tracee.carry_out();
  ENSURE(std::holds_alternative<long>(outcome));
  TRY(file_watcher_->after(std::get<long>(outcome) >= 0));
  return outcome;
}

// Without a watcher, a series of changes takes no time. So a command must not find a file locked or
// half written only because of the holds. The limit is for a program that never stops writing.
Result<> Supervisor::await_file_changes() {
  constexpr Duration interval = 50us;
  constexpr Duration total_max = 1s;
  for (; container_.is_at_file_change && waited_for_files_ < total_max;
       waited_for_files_ += interval)
    TRY(sleep_until(env_.clock.now() + interval));
  return {};
}

}  // namespace faultline::sim::process
