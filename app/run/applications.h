// Applications runs all applications of a scenario and their dependencies, and yields a trace for
// each. A baseline and a run with faults differ only in the expectations that they are given.
#pragma once

#include <list>

#include "app/check/difference.h"
#include "app/run/application.h"
#include "app/run/check_runner.h"
#include "app/run/client_driver.h"
#include "app/run/thread_dumper.h"
#include "app/run/timer_coalescer.h"

namespace faultline::harness {

class Applications;

/// What a run starts from.
struct RunSetting {
  const ServerData& servers;
  const ScenarioInput& input;
  std::vector<Expectation> expectations;  // One for each entry of applications_of().
  bool advances_sequences = false;        // The databases' sequences skip values before the input.
  bool varies_start =
      false;  // The programs start with other process ids and random bytes than usual.
  KeptFiles kept{};
  ThreadDumper* dumper = nullptr;  // With a dumper, the run ends early and has no verdict.
  std::function<void(Run& run, Applications& applications)> on_deployed{};
  OnStatus on_status{};
  /// Receives each line that an application prints, and its trace so far.
  std::function<void(const AppTrace& trace, std::string_view line)> on_line{};
  bool ends_at_fatal_defect = false;  // See check/participation.h.
  InstanceHooks hooks{};
  /// Called when the wait for the applications is over, and they still run. It may run the world.
  std::function<void()> on_settled{};
};

/// Why a run has no traces.
struct RunFailure {
  enum class Cause : std::uint8_t {
    application,  // It cannot be started or simulated, or its input or output has failed.
    dependency,   // A server does not start.
  };

  Cause cause;
  Error error;
};

class Applications {
 public:
  using MakeBrokers = std::function<std::vector<std::unique_ptr<MessageBroker>>(Dependencies&)>;

  /// Adds the nodes. Requires: `run` and the references in `setting` outlive this object.
  Applications(Run& run, RunSetting setting, const MakeBrokers& make_brokers);
  Applications(const Applications&) = delete;
  Applications& operator=(const Applications&) = delete;

  // These are the functions of a Deployment.
  bool set_up();
  void start_workload();
  bool drive_workload();
  void stop_workload();
  void settle();
  void audit();
  void on_tick();
  /// Returns false if `node` is neither an application nor a dependency.
  bool on_fault(const FaultSpec& fault, const std::string& node);
  std::string server_with_id(std::int32_t id) const { return dependencies_.server_with_id(id); }

  /// Removes the programs, and lets the run end without a verdict.
  void cancel();

  /// Returns nullptr if no application has that instance.
  const ProgramNode* instance(const std::string& name) const;
  /// Returns nullptr if no application has reached the probe with this name.
  const Reached* last_reached(std::string_view probe) const;
  const Interception& interception() const { return context_.interception; }
  Dependencies& dependencies() { return dependencies_; }
  std::optional<RunFailure> failure() const;
  std::vector<TracedApp> traces() const;
  /// Returns why the first application that is not done keeps the run from ending.
  std::optional<Pending> awaited();

 private:
  /// The result of has_all_output(), and the sizes of the traces for which it was computed.
  struct Compared {
    std::vector<std::size_t> sizes;
    bool has_all_output = false;
  };

  /// Only a test with SystemKeys has these.
  struct SystemParts {
    SystemSetting setting;
    ClientDriver clients{setting};
    CheckRunner checks{setting};

    explicit SystemParts(SystemSetting its_setting) : setting(std::move(its_setting)) {}
  };

  void await_checks();
  ApplicationHooks hooks_for(std::size_t index);
  bool await_servers();
  Result<> await_begin(Env& env);
  bool has_all_output(std::size_t index);
  void remove_and_keep_files();
  std::set<std::optional<std::string>> servers_away(std::span<const Nemesis::InForce> faults);
  void skip_time(bool can_serve);
  bool has_recovered() const;
  void note_slowed(std::span<const Nemesis::InForce> faults);
  void coalesce_timers(std::size_t faults_in_force);
  Duration longest_rest(Time moved) const;
  void hold_timers(bool is_on);
  void dump_threads(ThreadDumper& dumper);

  Run& run_;
  const RunSetting setting_;
  Dependencies dependencies_;
  const std::vector<std::unique_ptr<MessageBroker>> brokers_;
  ApplicationContext context_;
  std::list<Application> applications_;
  std::unique_ptr<SystemParts> system_;

  Time last_tick_{};
  Duration outage_after_healing_{};
  std::optional<Error> dependency_failure_;
  std::optional<std::set<SequenceColumn>> advanced_;
  std::vector<Compared> compared_;
  std::optional<TimerCoalescer> coalescer_;
  std::vector<std::size_t> counts_at_movement_;
};

}  // namespace faultline::harness
