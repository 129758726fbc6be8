// A waitpid() with a timeout. It costs one system call, where sigtimedwait() and a waitpid() that
// does not block cost two and a signal. That saves about a tenth of a run of a Python consumer.
#pragma once

#include <sys/types.h>

#include <optional>

namespace faultline::sim::process {

/// Waits until the child `thread` stops or ends. All waits share one timer, so a wait gives up
/// after a second at the latest, and now and then much earlier. The timer's signal may also
/// interrupt another system call of this thread, as with SA_RESTART.
/// Returns: the status of waitpid(); nothing if the wait gave up or failed.
std::optional<int> wait_for_up_to_a_second(pid_t thread);

}  // namespace faultline::sim::process
