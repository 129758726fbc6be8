#include "app/init/watched_runs.h"

#include "app/init/output_roles.h"
#include "app/init/task_queues.h"

namespace faultline::harness {

Result<Observation> WatchedRuns::run(std::int64_t records, const std::string& what,
                                     const std::function<void(Draft&)>& change,
                                     const ServerFault& fault) {
  while (true) {
    Draft watched = draft_;
    if (change) change(watched);
    Observation seen = TRY(runner_.watch(needs_.for_watching(watched), records, what, fault));
    if (fault.kind == ServerFault::Kind::outage) seen = without_effects_of_outage(std::move(seen));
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
