#include "app/init/watched_runs.h"

#include "app/init/task_queues.h"

namespace faultline::harness {

Result<Observation> WatchedRuns::run(std::int64_t records, const std::string& what,
                                     const std::function<void(Draft&)>& change) {
  while (true) {
    Draft watched = draft_;
    if (change) change(watched);
    Observation seen = TRY(runner_.watch(needs_.for_watching(watched), records, what));
    std::erase_if(seen.outputs, is_state_of_framework);
    std::erase_if(seen.other_outputs, is_state_of_framework);
    if (!needs_.supply(seen, records > 0) || !has_runs_left()) return seen;
  }
}

}  // namespace faultline::harness
