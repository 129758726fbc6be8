// Lets SIGINT and SIGTERM cancel one part of a client command, so that the command can still abort
// or commit afterwards.
#pragma once

#include <functional>

#include "cli/client/client_session.h"
#include "runtime/tasks.h"

namespace faultline::cli {

/// Runs `body` in a fiber and cancels it on a signal. Suspends. Returns: the result of `body`.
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
