#include "app/dump_replays.h"

#include <re2/re2.h>

#include "app/model/applications.h"
#include "app/records/text.h"
#include "harness/campaign/worker_pool.h"

namespace faultline::harness {

std::vector<std::string> ReplayPool::run(
    std::uint64_t count, const std::function<std::string(std::uint64_t)>& replay) const {
  std::vector<std::string> results(count);
  if (is_interrupted()) return results;
  run_in_workers(
      {0, count - 1}, jobs, replay,
      {.on_result = [&](std::uint64_t index, const std::string& text) { results.at(index) = text; },
       .on_crash = [](std::uint64_t, const std::string&) {},
       .on_tick = [] {},
       .enough = is_interrupted,
       .quiet = true});
  return results;
}

Scenario as_baseline_replay(Scenario sampled) {
  sampled.faults.clear();
  sampled.chaos.families.clear();
  for (Program& program : programs_of(sampled)) program.input_turns = false;
  return sampled;
}

ThreadDump read_with_sources(std::span<const std::string> lines, const SourceFinder& sources,
                             const std::set<std::string>& opened_files) {
  ThreadDump dump = read_thread_dump(lines, [&](const std::string& file, std::uint32_t line) {
    constexpr std::size_t source_bytes_max = 200;
    auto found = sources.find(file, line);
    if (found) found->second = one_line(found->second, source_bytes_max);
    return found;
  });

  // The hooks of Python and Node have compared their code themselves.
  const std::vector<std::string> builds(opened_files.begin(), opened_files.end());
  disown_stale_frames(dump, [&](const std::string& file) {
    return RE2::PartialMatch(file, R"(\.(go|java|kt|scala)$)") &&
           !sources.is_built_after(file, builds);
  });
  return dump;
}

}  // namespace faultline::harness
