// CheckRunner runs the checks of a system: those that must always hold while the clients work, and
// all of them when check/invariants.h says so.
//
// No message of a service or a client passes while a check runs. So a check that reads two
// databases sees one state of the system. Only a check that calls a service or a broker lets them
// go on.
#pragma once

#include "app/run/system_setting.h"

namespace faultline::harness {

class CheckRunner {
 public:
  /// Adds the node. Requires: `setting` outlives this object.
  explicit CheckRunner(SystemSetting& setting);
  CheckRunner(const CheckRunner&) = delete;
  CheckRunner& operator=(const CheckRunner&) = delete;

  void start() { context_.run.world.restart(node_, Duration{}); }
  /// Begins the wait for the last results, unless the services have done nothing since those.
  void conclude();
  bool is_waiting() const { return schedule_.has_value(); }
  /// Returns whether the clocks may jump ahead.
  bool allows_skip() const;

 private:
  Result<> watch(Env& env);
  bool is_sample_due();
  bool is_decided() const;
  bool can_run(const Check& check) const;
  FaultExposure exposure_of(const Check& check, std::uint64_t faults_before) const;
  Result<> run_until_violation(Env& env);
  Result<> run_check(Env& env, const Check& check, bool is_sample);
  Result<CommandOutput> execute(Env& env, const Check& check);
  bool reaches_service(const std::string& node) const;
  void thaw();
  Time last_start() const;

  SystemSetting& setting_;
  ApplicationContext& context_ = setting_.context;
  SystemTrace& trace_ = setting_.trace();
  const sim::NodeId node_;

  std::optional<CheckSchedule> schedule_;
  CheckStep step_ = CheckStep::counted;  // Of the check that runs, or that has run last.
  std::size_t failed_requests_ = 0;      // Of its last execution.
  std::map<std::string, std::set<std::string>> needs_;  // The nodes that each check has used.
  Time sampled_{};
  Duration sample_interval_{};
  std::uint64_t faults_seen_ = 0;
};

}  // namespace faultline::harness
