#include "app/init/watched_runs.h"

#include "app/init/task_queues.h"

namespace faultline::harness {

Result<Observation> WatchedRuns::run(std::int64_t records, const std::string& what,
                                     const std::function<void(Draft&)>& change,
                                     const RefusableWrite& refused) {
  while (true) {
    Draft watched = draft_;
    if (change) change(watched);
    Observation seen = TRY(runner_.watch(needs_.for_watching(watched), records, what, refused));
    std::erase_if(seen.outputs, is_state_of_framework);
    std::erase_if(seen.other_outputs, is_state_of_framework);
    if (!needs_.supply(seen, records > 0) || !has_runs_left()) return seen;
  }
}

Result<Observation> WatchedRuns::read(const std::set<std::string>& outputs, std::int64_t records) {
  return run(records, "reading what it writes", [&](Draft& draft) {
    for (const std::string& output : outputs) draft.add("writes", {output});
  });
}

}  // namespace faultline::harness
