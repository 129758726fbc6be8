// Runs a draft. Each run has a process of its own, so that a limit on the real time and
// Ctrl-C can end it whatever the program does.
#pragma once

#include <functional>
#include <memory>

#include "app/dependencies/setup.h"
#include "app/init/observation.h"
#include "app/project/draft.h"

namespace faultline::harness {

struct DraftHooks {
  /// Returns the test that a draft describes, as `app` reads it from the file.
  std::function<Result<Scenario>(const Draft& draft)> scenario_of;
  std::function<void(const std::string& what)> on_run;
  OnStatus on_status;
  std::function<bool()> is_interrupted;
  Duration time_limit{};  // Of one run, in real time.
};

/// Errors of both functions: cancelled after Ctrl-C, timed_out, and any other if the draft, a
/// server or the program cannot be started.
class DraftRunner {
 public:
  explicit DraftRunner(DraftHooks hooks) : hooks_(std::move(hooks)) {}

  /// Makes one run with so many records for each input, and checks nothing. It ends early once the
  /// program has shown that it cannot work. `what` describes it in the progress.
  Result<Observation> watch(const Draft& draft, std::int64_t records, const std::string& what,
                            const ServerFault& fault);

  /// Makes the baselines of `app`, and succeeds if they give or allow a verdict. Returns: what the
  /// last one has shown, or nothing if they fail the test already.
  Result<std::optional<Observation>> prove(const Draft& draft);

  int runs() const { return runs_; }

 private:
  Result<std::string> in_worker(const std::function<Result<std::string>()>& work,
                                Duration limit) const;
  Result<> set_up_servers(const Scenario& scenario);

  const DraftHooks hooks_;
  int runs_ = 0;
  std::vector<Program> prepared_for_;
  std::shared_ptr<const ServerData> servers_;
};

}  // namespace faultline::harness
