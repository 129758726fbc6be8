// Implements dump_stall() of stack_trace.h: it chooses the replays, and compares their dumps.
#include <algorithm>

#include "app/explain/stalled_threads.h"
#include "app/model/applications.h"
#include "app/plan/planned_run.h"
#include "app/stack_trace.h"
#include "app/stall_replay.h"

namespace faultline::harness {
namespace {

// The hooks shift the times of a run, so its faults may miss. Node has no dump without the hooks,
// and gets so many further seeds.
constexpr std::uint64_t further_stall_seeds = 4;

struct DumpedStall {
  StallReplay replay;
  DumpMethod method = DumpMethod::hooks;

  bool is_any_stalled(const auto& and_so) const {
    return std::ranges::any_of(replay.instances, [&](const InstanceDumps& one) {
      return one.has_stalled && std::invoke(and_so, one);
    });
  }
  bool has_stalled() const { return is_any_stalled(&InstanceDumps::has_stalled); }
  bool was_running() const { return is_any_stalled(&InstanceDumps::was_running); }
  bool has_dump() const {
    return is_any_stalled([](const InstanceDumps& one) { return !one.dumps.empty(); });
  }
};

DumpedStall dump_with(DumpMethod method, const Scenario& sampled, std::uint64_t seed,
                      const ReplayPool& pool) {
  const StallReplay whole = replay_for_stall(sampled, seed, {method}, pool);
  if (whole.earlier_stall_ns == 0) return {whole, method};

  StallReplay earlier = replay_for_stall(sampled, seed, {method, whole.earlier_stall_ns}, pool);
  for (std::size_t index = 0; index < earlier.instances.size(); ++index)
    earlier.instances[index].has_stalled = whole.instances.at(index).has_stalled;
  return {earlier, method};
}

DumpedStall dump_with_any_method(const Scenario& sampled, std::uint64_t seed,
                                 const ReplayPool& pool) {
  DumpedStall hooked = dump_with(DumpMethod::hooks, sampled, seed, pool);
  if (hooked.has_dump() || (hooked.has_stalled() && !hooked.was_running())) return hooked;

  DumpedStall aborted = dump_with(DumpMethod::abort, sampled, seed, pool);
  if (aborted.has_dump()) return aborted;
  for (std::uint64_t more = 1; more <= further_stall_seeds && !hooked.has_stalled(); ++more)
    hooked = dump_with(DumpMethod::hooks, sampled, seed + more, pool);
  if (hooked.has_dump()) return hooked;

  // This comes last, because it shows only one thread.
  DumpedStall interrupted = dump_with(DumpMethod::interrupt, sampled, seed, pool);
  return interrupted.has_dump() ? interrupted : hooked;
}

StallDump no_stall_dump(const std::string& reason) {
  return {{reports::StackTrace{"There is none, because " + reason + "."}}};
}

std::vector<StalledThread> threads_of_application(const Program& program,
                                                  const StallReplay& stalled,
                                                  const StallReplay& baseline) {
  const SourceFinder sources(program.directory, program.command);
  const auto dumps_of = [&](const InstanceDumps& instance) {
    std::vector<ThreadDump> dumps;
    if (instance.application != program.name) return dumps;
    for (const std::vector<std::string>& lines : instance.dumps)
      dumps.push_back(read_with_sources(lines, sources, instance.opened_files));
    return dumps;
  };

  std::vector<ThreadDump> usual;
  for (const InstanceDumps& instance : baseline.instances)
    std::ranges::move(dumps_of(instance), std::back_inserter(usual));
  std::vector<StalledThread> threads;
  for (const InstanceDumps& instance : stalled.instances)
    std::ranges::move(compare_threads(dumps_of(instance), usual), std::back_inserter(threads));
  return threads;
}

}  // namespace

StallDump dump_stall(const Scenario& sampled, std::uint64_t seed, unsigned jobs,
                     const std::function<bool()>& is_interrupted) {
  const ReplayPool pool{jobs, is_interrupted};
  const DumpedStall stall = dump_with_any_method(sampled, seed, pool);
  if (is_interrupted()) return {};
  if (!stall.has_stalled()) return no_stall_dump("the program did not stall in the extra replays");
  if (!stall.was_running()) return no_stall_dump("the program had exited");
  if (!stall.has_dump())
    return no_stall_dump("the program printed none. Python, the JVM, Go and Node can print one");

  const StallReplay baseline =
      replay_for_stall(as_baseline_replay(sampled), baseline_seed, {stall.method}, pool);
  if (is_interrupted()) return {};

  const std::vector<const Program*> programs = applications_of(sampled);
  std::vector<StalledThread> threads;
  for (const Program* program : programs) {
    for (StalledThread& thread : threads_of_application(*program, stall.replay, baseline)) {
      if (programs.size() > 1) thread.application = program->name;
      threads.push_back(std::move(thread));
    }
  }
  if (threads.empty())
    return no_stall_dump("no thread or promise was outside the standard library");

  // The dump of a crash loop shows an arbitrary moment of it.
  const bool is_crash_loop = stall.is_any_stalled(&InstanceDumps::keeps_exiting);
  return {stacks_of_stall(threads), is_crash_loop ? "" : signature_of_stall(threads)};
}

}  // namespace faultline::harness
