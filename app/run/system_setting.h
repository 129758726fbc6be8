// What the clients and the checks of one run share.
#pragma once

#include <list>

#include "app/check/invariants.h"
#include "app/run/application.h"

namespace faultline::harness {

struct SystemSetting {
  ApplicationContext& context;
  std::list<Application>& applications;
  Application& owner;  // See system_owner().
  QuietLimits limits;
  std::function<bool()> has_recovered;  // See TurnHooks.
  /// All commands run here, so they share their files.
  std::unique_ptr<sim::process::Machine> machine{};

  const Program& program() const { return owner.expectation().program; }
  SystemTrace& trace() const { return *context.system; }
  Time now() const { return context.run.world.now(); }
  /// Ends the run without a verdict if a command cannot be simulated.
  void note(const Result<>& done) const {
    if (!done && done.error() != Errc::cancelled) owner.trace().failure = done.error();
  }
};

/// The fibers of a system look at the run this often.
inline Result<> sleep_a_moment(Env& env) { return sleep_until(env.clock.now() + 100ms); }

}  // namespace faultline::harness
