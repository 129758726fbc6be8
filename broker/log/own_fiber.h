// on_own_fiber(): runs work that must not stop half-way when its caller is cancelled. A cancelled
// disk operation may still happen later, and would then change files that other work is using by
// then.
#pragma once

#include <memory>
#include <string_view>
#include <type_traits>
#include <utility>

#include "base/result.h"
#include "runtime/sync.h"
#include "runtime/tasks.h"

namespace faultline {

/// Runs `work`, which returns a Result, on a fiber of `tasks` and waits for it. Suspends.
/// Errors: as `work`; cancelled (the caller was cancelled, and the work continues).
template <class Work>
std::invoke_result_t<Work> on_own_fiber(TaskGroup& tasks, std::string_view name, Work work) {
  struct Running {
    std::invoke_result_t<Work> result = Error(Errc::cancelled);
    Event done;
  };
  /// This state is shared with the fiber, which may outlive the call.
  const auto running = std::make_shared<Running>();
  tasks.spawn(name, [running, work = std::move(work)] {
    running->result = work();
    running->done.set();
  });
  TRY(running->done.wait());
  return std::move(running->result);
}

}  // namespace faultline
