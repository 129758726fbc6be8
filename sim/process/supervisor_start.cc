// The start of a program that has a `start_seed`: all that it does before it first uses the
// network.
//
// Until then nothing in the world can concern the program. So it runs ahead of the world, and its
// result depends only on what start_key() lists. The world then catches up, and gets each printed
// line at its time. A copy replaces only the running ahead, and so cannot change the run.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/process/supervisor.h"
#include "sim/process/tracing/watchdog.h"

namespace faultline::sim::process {
namespace {

// A program that is not on the network after this time goes on in step with the world.
constexpr Duration start_length_max = 2s;
// A node's first fiber may run a little after the time for which it was scheduled.
constexpr Duration start_lateness_max = 1ms;
constexpr int stops_until_rest_max = 10'000;

void add_notes(MachineNotes& to, const MachineNotes& notes) {
  to.refused_calls.insert(notes.refused_calls.begin(), notes.refused_calls.end());
  to.was_preempted = to.was_preempted || notes.was_preempted;
  to.start_calls = std::max(to.start_calls, notes.start_calls);
  to.unknown_hosts.insert(notes.unknown_hosts.begin(), notes.unknown_hosts.end());
  to.read_paths.insert(notes.read_paths.begin(), notes.read_paths.end());
}

}  // namespace

Result<> Supervisor::start_ahead() {
  const Time begin = next_start_time(env_.clock.now() - start_lateness_max);
  TRY(sleep_until(begin));
  if (scheduler_.end) return {};
  const bool is_shared = container_.options().shares_restarts && start_ > 1;
  if (is_shared) container_.skipped_time = Time{} - begin;
  scheduler_.read_clocks();
  scheduler_.clocks().monotonic -= (env_.clock.now() - begin).count();
  if (is_shared) scheduler_.round_wall_clock_down(1h);

  const pid_t last_id = start_ == 1 ? 1 : TRY(container_.skip_to_round_id());
  const Result<ChangedFiles> files = container_.options().traces_calls
                                         ? not_copied("its calls are traced")
                                         : ChangedFiles::of(container_);
  const StartCache::Key key = files ? start_key(last_id, *files) : 0;
  StartCache& cache = StartCache::get();
  const Result<> copied = files ? start_from_copy(key) : files.error();
  ++(copied ? cache.counts.copied : cache.counts.cold[copied.error().detail]);

  if (!copied) {
    MachineNotes earlier =
        std::exchange(container_.notes, {.was_preempted = container_.notes.was_preempted});
    TRY(start_cold());
    if (files && !scheduler_.end &&
        cache.wants(key, processor_time_of(scheduler_.threads.front().process->id),
                    container_.options().copied_start_min, files->is_empty()))
      cache.put(key, save_start());
    add_notes(earlier, container_.notes);
    container_.notes = std::move(earlier);
  }

  use_random(env_.random);
  scheduler_.number_threads_anew();
  const std::vector<EarlyLine> lines = *std::exchange(early_lines_, std::nullopt);
  for (const EarlyLine& line : lines) {
    TRY(sleep_until(scheduler_.on_node_clock(line.at)));
    on_line_(line.output, line.text);
  }
  return await_world();
}

StartCache::Key Supervisor::start_key(pid_t last_id, const ChangedFiles& files) const {
  const MachineOptions& options = container_.options();
  return hash_text(
      fmt::format("{} {} {} {} {} {} {} {} {} {} {} {}", options.command.arguments,
                  options.command.environment, options.command.directory, options.hosts,
                  options.own_host, options.files, options.user, *options.start_seed, start_,
                  last_id, scheduler_.monotonic().count(), scheduler_.wall().count()),
      files.hash());
}

Result<> Supervisor::start_cold() {
  const MachineOptions& options = container_.options();
  use_random(RandomSource(*options.start_seed).child(options.hosts.at(options.own_host)));
  early_lines_.emplace();
  TRY(handlers_.processes.start(nullptr));

  const Time limit = scheduler_.now() + start_length_max;
  is_ahead_ = true;
  while (is_ahead_ && !scheduler_.end && scheduler_.now() < limit) {
    wake_threads(true);
    if (Thread* thread = scheduler_.choose_thread()) {
      run_turn(*thread);
      continue;
    }

    scheduler_.cost().reset();
    const Time next = std::min(scheduler_.next_deadline(), handlers_.timers.next_deadline());
    if (next >= limit) break;
    scheduler_.clocks().monotonic += std::max(next - scheduler_.now(), Duration{}).count();
  }
  is_ahead_ = false;
  come_to_rest();

  const auto is_of_first = [this](const Thread& one) {
    return one.process == scheduler_.threads.front().process;
  };
  if (std::ranges::all_of(scheduler_.threads, is_of_first)) container_.notes.start_calls = calls_;
  return {};
}

// An image can hold only a thread that has stopped at a system call, and no borrowed descriptor. A
// thread that is woken without a reason does not notice that.
void Supervisor::come_to_rest() {
  const auto is_between_calls = [](const Thread& thread) {
    return thread.state == Thread::State::ready && !thread.call;
  };
  for (int stops = 0; stops < stops_until_rest_max && !scheduler_.end; ++stops) {
    const auto thread = std::ranges::find_if(scheduler_.threads, is_between_calls);
    if (thread == scheduler_.threads.end()) break;
    run_to_next_stop(*thread);
  }

  scheduler_.threads.remove_if([](const Thread& one) { return one.state == Thread::State::ended; });
  for (Thread& thread : scheduler_.threads) {
    if (!thread.wait.files.empty()) Scheduler::wake(thread);
  }
}

Result<std::shared_ptr<const SavedStart>> Supervisor::save_start() {
  return std::make_shared<const SavedStart>(SavedStart{
      TRY(ProcessImage::take(handlers_)), scheduler_.clocks(), *early_lines_, container_.notes});
}

Result<> Supervisor::start_from_copy(StartCache::Key key) {
  const std::shared_ptr<const SavedStart> saved = TRY(StartCache::get().find(key));
  const Vdso::Data clocks = scheduler_.clocks();
  const auto restore = [&]() -> Result<FileIds> {
    const Command executable{{saved->process.executable()}};
    TRY(handlers_.processes.start(&executable));
    Thread& thread = scheduler_.threads.front();
    while (!scheduler_.end && thread.process->vdso == 0) run_to_next_stop(thread);
    if (scheduler_.end) return not_copied("its executable cannot be started again");
    return saved->process.restore(handlers_);
  };

  Result<FileIds> ids = restore();
  if (!ids) {
    handlers_.processes.kill_all();
    scheduler_.end.reset();
    scheduler_.clocks() = clocks;
    StartCache::get().put(key, ids.error());
    StartCache::get().has_any_copy_failed = true;
    return ids.error();
  }

  original_ids_ = *std::move(ids);
  scheduler_.clocks() = saved->clocks;
  early_lines_ = saved->lines;
  add_notes(container_.notes, saved->notes);
  return {};
}

}  // namespace faultline::sim::process
