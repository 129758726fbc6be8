#include "harness/campaign/branching.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <optional>
#include <utility>

#include "harness/campaign/shared_queue.h"

namespace faultline::harness {
namespace {

// The low bits of a message's tag hold the index of its branch. The bits above them hold the wait
// status of a process that has died, and are 0 for a result.
constexpr int branch_index_bits = 32;

// Returns true in the child process. Returns false in the parent, once the child has exited.
bool fork_branch(std::size_t index, const SharedQueue& queue) {
  if (::ftruncate(STDERR_FILENO, 0) == 0) ::lseek(STDERR_FILENO, 0, SEEK_SET);
  const pid_t pid = ::fork();
  if (pid == 0) ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (pid <= 0) return pid == 0;
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  if (status != 0)
    queue.push({index | static_cast<std::uint64_t>(status) << branch_index_bits,
                cause_of_death(status, STDERR_FILENO)});
  return false;
}

// Runs the *trunk*, which is the original run, and forks at each branch in `indexes`. Exits after
// the last fork.
[[noreturn]] void run_trunk(const harness::Scenario& scenario, std::uint64_t seed,
                            const Branching& branching, const std::vector<std::size_t>& indexes,
                            const SharedQueue& queue) {
  harness::RunOptions options = branching.options;
  for (const std::size_t index : indexes)
    options.branch_points.push_back(branching.branches[index]);

  std::optional<std::size_t> taken;
  std::size_t left = indexes.size();
  options.on_branch_point = [&](std::size_t point) {
    if (taken) return false;
    if (fork_branch(indexes[point], queue)) taken = indexes[point];
    if (!taken && --left == 0) ::_exit(0);
    return taken.has_value();
  };

  const harness::RunResult result = harness::run_scenario(scenario, seed, options);
  if (taken) queue.push({*taken, branching.summarize(*taken, result)});
  ::_exit(0);
}

/// The fallback for systems that cannot be forked: repeats the run from its start for each branch.
bool run_branches_from_start(const Scenario& scenario, std::uint64_t seed,
                             const Branching& branching, PoolEvents events) {
  const auto work = [&](std::uint64_t index) {
    RunOptions options = branching.options;
    options.branch_points = {branching.branches[index]};
    options.on_branch_point = [](std::size_t) { return true; };
    return branching.summarize(index, run_scenario(scenario, seed, options));
  };
  events.quiet = true;
  return run_in_workers({0, branching.branches.size() - 1}, branching.jobs, work, events);
}

}  // namespace

bool run_branches(const harness::Scenario& scenario, std::uint64_t seed, const Branching& branching,
                  const PoolEvents& events) {
  if (branching.branches.empty()) return true;
  if (!scenario.system->hosting().is_forkable(scenario))
    return run_branches_from_start(scenario, seed, branching, events);

  SharedQueue queue;
  if (!queue.usable()) return false;

  const std::size_t trunks = std::clamp<std::size_t>(branching.jobs, 1, branching.branches.size());
  const auto work = [&](std::uint64_t trunk) -> std::string {
    std::vector<std::size_t> indexes;
    for (std::size_t index = trunk; index < branching.branches.size(); index += trunks)
      indexes.push_back(index);
    run_trunk(scenario, seed, branching, indexes, queue);
  };

  // A trunk ends its process and returns no result of its own.
  const auto ignore_trunk = [](std::uint64_t, const std::string&) {};
  const auto tick = [&] {
    while (std::optional<SharedQueue::Message> message = queue.pop()) {
      const auto index = static_cast<std::uint32_t>(message->tag);
      const auto status = static_cast<int>(message->tag >> branch_index_bits);
      if (WIFSIGNALED(status) && events.on_signal) events.on_signal(index, WTERMSIG(status));
      (status != 0 ? events.on_crash : events.on_result)(index, std::move(message->text));
    }
    events.on_tick();
  };

  return run_in_workers({0, trunks - 1}, branching.jobs, work,
                        {.on_result = ignore_trunk,
                         .on_crash = ignore_trunk,
                         .on_tick = tick,
                         .enough = events.enough,
                         .quiet = true});
}

}  // namespace faultline::harness
