// Makes a program fail on purpose, to see where it puts the records that it cannot process. It gets
// damaged input, then a server refuses one good record, and then each server is down for a while.
// output_roles.h reads the results.
#pragma once

#include "app/init/evidence.h"
#include "app/init/output_roles.h"

namespace faultline::harness {

/// The only error of each function is cancelled.
class FailureExperiments {
 public:
  /// Requires: `runs` outlives this object.
  explicit FailureExperiments(WatchedRuns& runs) : runs_(runs) {}

  /// Requires: the attempt takes_damage().
  Result<DamagedRuns> damage(const InputAttempt& attempt);

  /// Returns the other input whose damaged records the program moves to the attempt's input, or
  /// nullptr. Requires: the attempt takes_damage().
  Result<const InputCandidate*> source_of_retries(const InputAttempt& attempt,
                                                  std::span<const InputCandidate> inputs);

  /// Returns the items of `dead_letter`. Requires: the draft has the attempt's input.
  Result<std::vector<DraftLine>> dead_letters(const InputAttempt& attempt);

 private:
  struct Experiment {
    std::string what;
    std::string channel;
    std::string input_template;
    ServerFault fault{};
  };

  static std::vector<Experiment> with_damage(const std::string& channel, const Sample& sample);
  /// The harness reads the outputs in `read`. An experiment without any is made only once.
  Result<Observation> run(const Experiment& experiment, const std::set<std::string>& read = {});
  Result<bool> leads_nowhere(const std::string& topic, const InputAttempt& attempt);

  WatchedRuns& runs_;
  std::map<std::string, Observation> known_;
};

}  // namespace faultline::harness
