// The system under test. Faults, seeds, shrinking, `why`, the hunt and the reports know a system
// only through this file.
//
// A System describes one kind of system, such as Kafka or your own. It is immutable, and interprets
// scenarios. A Deployment is an instance of that system in one run. Three functions are required:
// topology(), deploy() and Deployment::check(). A system that has more to say also derives from
// some of optional_interfaces.h. The design follows Jepsen's DB, Client and Checker, and
// FoundationDB's workloads.
// docs/guides/testing/your-own-system.md is the tutorial.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bug.h"
#include "base/probe.h"
#include "checkers/rules.h"
#include "harness/faults/topology.h"
#include "harness/optional_interfaces.h"
#include "harness/scenario/built_in_file.h"
#include "harness/scenario/scenario.h"
#include "reports/row.h"

namespace faultline::harness {

class Run;
struct SampledScenario;
struct RunOptions;
struct RunResult;
struct StepKind;
class StepPerformer;

/// The system in one run. The harness calls the phase functions in the order in which they are
/// declared here (run/run.h).
class Deployment {
 public:
  virtual ~Deployment() = default;

  /// May run the world until the system is ready. Returns: whether the system is ready. If not,
  /// only check() is called afterwards.
  virtual bool set_up() { return true; }
  /// The harness is about to start the clients and the faults.
  virtual void start_workload() {}
  /// May run the world itself, for at most the scenario's duration. Returns: whether it has.
  virtual bool drive_workload() { return false; }
  /// Returns what performs the steps of System::step_kinds() (steps/performer.h), if any.
  virtual StepPerformer* step_performer() { return nullptr; }
  /// With [episodes], this is called before the first one and after each, when no fault is in
  /// force. It runs the world until the system serves its clients again. Returns: false if it does
  /// not, or if something has gone wrong. The workload then ends, and check() gives the verdict as
  /// always.
  virtual bool check_episode() { return true; }
  /// The scenario's duration is over, and the harness is about to end all faults. May run the
  /// world.
  virtual void stop_workload() {}
  /// All nodes run and no fault is in force. May run the world, for final reads.
  virtual void settle() {}
  /// A final test that is not part of the run's timeline, such as a power loss of all servers. May
  /// run the world.
  virtual void audit() {}
  /// Required. Checks the run, and reports findings with Run::report().
  virtual void check() = 0;

  /// Returns the nodes that currently have this role of the Topology.
  virtual NodeNames resolve(std::string_view /*role*/) const { return {}; }
  /// Returns the name of the server with the id that a probe reported, or an empty string if there
  /// is none.
  virtual std::string server_with_id(std::int32_t /*id*/) const { return {}; }
  /// Returns the name of the request that is at `probe` right now, if requests have names.
  virtual std::string request_at(const Probe& /*probe*/) const { return {}; }
  /// A fault is about to end the process of `node`.
  virtual void before_end(const std::string& /*node*/) {}
  /// Carries out `stop` and the faults of programs. After `wipe`, `rename_host` and the faults of
  /// an operator, the node is down with its new disk, and the harness will start it again.
  virtual void on_fault(const FaultSpec& /*fault*/, const std::string& /*node*/) {}
  /// A fault has paused `node`, or has let it resume.
  virtual void on_pause(const std::string& /*node*/, bool /*is_paused*/) {}
  /// Called ten times a second from the start of the workload to the audit. Check invariants here.
  virtual void on_tick() {}

  /// Describes the current state, with one row for each part of the system. `run --live` prints the
  /// rows that change.
  virtual std::vector<reports::Row> status() const { return {}; }
  /// Returns the state as hashes, which a hunt uses to recognise new runs. The hashes should leave
  /// out names and counters, or else every run looks new.
  /// Default: the hash of the texts of status().
  virtual std::vector<std::uint64_t> abstract_states() const;

  /// A deployment that adds programs to that of another system returns the other one.
  virtual Deployment& of_servers() { return *this; }
};

/// The named things that a system defines.
struct Catalog {
  std::string_view name{};  // A scenario selects the system by this name: system = "zookeeper".
  std::vector<const Bug*> bugs{};
  std::vector<const Probe*> probes{};
  /// Rules in addition to the built-in ones, with causes before their consequences.
  std::vector<checkers::Rule> rules{};
  /// The prefix of the system's scenario names, in a program with several systems.
  std::string_view scenario_folder{};
  std::vector<ScenarioFile> scenarios{};
  /// Human-readable names for settings, keyed by "key=value".
  std::vector<std::pair<std::string_view, std::string_view>> setting_names{};
  bool has_measures = false;  // Whether a [[property]] may bound a measure of a log.
  /// Returns the values of the servers' settings that are worth a test, and the defaults of the
  /// real product for other keys (key_values.h). May be null.
  std::vector<KeyValues> (*setting_values)(const Scenario& scenario) = nullptr;
  /// The installed program that has this system too. If it is empty, only the running one does.
  std::string_view program{};

  /// Each returns nullptr if the name is unknown.
  const Bug* find_bug(std::string_view name) const;
  const Probe* find_probe(std::string_view name) const;
};

class System {
 public:
  explicit System(Catalog catalog = {});
  virtual ~System() = default;
  System(const System&) = delete;
  System& operator=(const System&) = delete;

  const Catalog& catalog() const { return catalog_; }

  /// Required. For a scenario that is not sampled yet, returns the largest possible set of nodes.
  virtual Topology topology(const Scenario& scenario) const = 0;
  /// Adds the nodes of the topology to the run's world, without running them yet. Every system must
  /// implement this function.
  virtual std::unique_ptr<Deployment> deploy(Run& run) const = 0;

  // --- the system's own tables in a scenario file ---

  /// Returns the default values of the system's tables. The shrinker tries to replace each setting
  /// with its default.
  virtual Spec default_spec() const { return {}; }
  /// Reports problems in the system's tables.
  virtual void check(const Scenario& /*scenario*/, Problems& /*problems*/) const {}
  /// Returns whether a run of `scenario` can break `rule`, which is not in the catalog.
  /// `checks.tolerate` may name only such rules (checkers/rule_needs.h). Returns nothing if only
  /// the run can tell, whose result then names the rules that it has not applied.
  virtual std::optional<bool> applies_rule(const Scenario& /*scenario*/,
                                           const checkers::Rule& /*rule*/) const {
    return std::nullopt;
  }
  /// Returns the list `checks.forbid` in the system's tables, or nullptr if they have none.
  virtual std::vector<std::string>* forbidden_rules(Scenario& /*scenario*/) const {
    return nullptr;
  }
  /// Returns the operations and actions that a [[step]] may name (steps/performer.h).
  virtual std::vector<const StepKind*> step_kinds() const { return {}; }
  /// Turns the ranges in the system's tables into the values for one seed.
  virtual void sample(SampledScenario& /*drawn*/) const {}

  /// Executes one run. Only an adapter for code that builds its own world overrides this function.
  virtual RunResult run(const SampledScenario& sampled, const RunOptions& options) const;

  // Each returns the system itself if it derives from that interface, or else the defaults.
  const Targeting& targeting() const;
  const Hosting& hosting() const;
  const Shrinking& shrinking() const;
  const Hunting& hunting() const;
  const Reporting& reporting() const;

 private:
  const Catalog catalog_;
};

/// Returns the rows of Reporting::conditions() for a real run. `unchecked` names the checks that
/// need the simulator. Requires: scenario.real is set.
std::vector<reports::Row> real_conditions(const Scenario& scenario, const std::string& unchecked);

/// Makes the paths of the properties absolute. `folder` is that of the scenario's file.
void resolve_paths(Scenario& scenario, const std::string& folder);

ExternalProgram property_program(const std::vector<std::string>& words,
                                 const std::string& directory);
/// Returns the programs of the system and the commands of the properties.
std::vector<ExternalProgram> external_programs_of(const Scenario& scenario);

/// Returns whether both scenarios start the same external programs. A scenario loaded from a hunt's
/// folder may start only the programs that the user's own scenario starts.
bool starts_same_programs(const Scenario& one, const Scenario& other);

}  // namespace faultline::harness
