// Lets SIGINT and SIGTERM end one part of a client command, so that the command can still abort or
// commit after it.
#pragma once

#include <functional>

#include "cli/client/client_session.h"
#include "runtime/tasks.h"

namespace faultline::cli {

/// Runs `body` as a fiber, which a signal cancels. Suspends. Returns: what it returned.
inline ExitCode run_interruptibly(ClientSession& session, Env& env,
                                  const std::function<ExitCode()>& body) {
  ExitCode code = ExitCode::ok;
  TaskGroup work(env.tasks);
  TaskGroup signals(env.tasks);
  signals.spawn("command.signals", [&] {
    if (session.world().wait_signal()) work.cancel();
  });
  work.spawn("command.work", [&] { code = body(); });
  work.join();
  return code;
}

}  // namespace faultline::cli
