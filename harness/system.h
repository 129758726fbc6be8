// The system under test. Faults, seeds, shrinking, `why`, the hunt and the reports know a system only through this file.
//
// A System is one kind of system: "Kafka", or yours. It is constant, and reads scenarios. A Deployment is that system in one run.
// Three functions are required; each optional one adds one feature. The models are Jepsen's DB, Client and Checker, and the
// workloads of FoundationDB. docs/testing/your-own-system.md is the tutorial.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bug.h"
#include "base/probe.h"
#include "base/result.h"
#include "checkers/rules.h"
#include "harness/faults/topology.h"
#include "harness/scenario/scenario.h"
#include "reports/capture/capture.h"
#include "reports/row.h"

namespace faultline::harness {

class Explainer;
class Run;
struct DrawnScenario;
struct RunOptions;
struct RunResult;

/// The system in one run. The harness calls the functions of the phases in the order in which they stand here (run/run.h).
class Deployment {
 public:
  virtual ~Deployment() = default;

  /// May run the world until the system is ready. Returns: whether it is; if not, only check() follows.
  virtual bool set_up() { return true; }
  /// The harness is about to start the clients and the faults.
  virtual void start_workload() {}
  /// The scenario's duration is over, and the harness is about to end all faults. May run the world.
  virtual void stop_workload() {}
  /// All nodes run and no fault is in force. May run the world, for final reads.
  virtual void settle() {}
  /// A last test that is no part of the run's story, such as a power loss of all servers. May run the world.
  virtual void audit() {}
  /// Required. Judges the run, with Run::report().
  virtual void check() = 0;

  /// The nodes that have a role of the Topology now.
  virtual NodeNames resolve(std::string_view /*role*/) const { return {}; }
  /// The server that a probe names as its subject; empty if there is none.
  virtual std::string server_with_id(std::int32_t /*id*/) const { return {}; }
  /// A fault is about to end the process of `node`.
  virtual void before_end(const std::string& /*node*/) {}
  /// Carries out `stop` and the faults of programs. After `wipe`, `rename_host` and the faults of an operator, the node is
  /// down with its new disk, and the harness will start it again.
  virtual void on_fault(const FaultSpec& /*fault*/, const std::string& /*node*/) {}
  /// Called ten times a second from the start of the workload to the audit: the place for invariants.
  virtual void on_tick() {}

  /// The state in words, a row for each part of the system. `run --live` prints the rows that change.
  virtual std::vector<reports::Row> status() const { return {}; }
  /// The state as hashes, by which a hunt tells new runs. They should leave out names and counters, or every run is new.
  /// Default: the hash of the texts of status().
  virtual std::vector<std::uint64_t> abstract_states() const;
};

/// A scenario that is part of the program, so that it runs in any directory.
struct ScenarioFile {
  std::string_view path;  // "disk/power-loss.toml". "random.toml" and the files in "hunt/" are the profiles of the hunt
  std::string_view text;
};

/// What a system has names for.
struct Catalog {
  std::string_view name{};  // by which a scenario chooses it among the systems of a program: system = "zookeeper"
  std::vector<const Bug*> bugs{};
  std::vector<const Probe*> probes{};
  std::vector<checkers::Rule> rules{};  // besides the built-in ones; causes before their consequences
  std::string_view scenario_folder{};   // in front of the names of its scenarios, in a program with several systems
  std::vector<ScenarioFile> scenarios{};
  /// What people call a setting, by its "key=value".
  std::vector<std::pair<std::string_view, std::string_view>> setting_names{};

  /// nullptr if there is none of that name.
  const Bug* find_bug(std::string_view name) const;
  const Probe* find_probe(std::string_view name) const;
};

/// One way to take a drawn scenario apart, for the shrinker.
struct Division {
  std::string_view name;  // of the parts. "clients" must have those of the Topology, in its order
  std::size_t (*count)(const Scenario& scenario);
  /// The scenario without the parts whose place in `out` is true. Requires: out.size() == count(scenario).
  Scenario (*without)(Scenario scenario, const std::vector<bool>& out);
};

/// Removes the items whose place in `out` is true.
template <class T>
void erase_marked(std::vector<T>& items, const std::vector<bool>& out) {
  for (std::size_t i = out.size(); i-- > 0;) {
    if (out[i]) items.erase(items.begin() + static_cast<std::ptrdiff_t>(i));
  }
}

/// A program of this machine that the runs of a scenario start. A user sees it before a page may run it.
struct ExternalProgram {
  std::string description;  // all that decides what it does: its command, directory, variables and files
  bool is_isolated = true;  // from the network and the files of this machine

  bool operator==(const ExternalProgram&) const = default;
};

class System {
 public:
  explicit System(Catalog catalog = {});
  virtual ~System() = default;
  System(const System&) = delete;
  System& operator=(const System&) = delete;

  const Catalog& catalog() const { return catalog_; }

  /// Required. Of a scenario that is not drawn: as many nodes as there can be.
  virtual Topology topology(const Scenario& scenario) const = 0;
  /// Required. Adds the nodes of the topology to the run's world. None of them has run when this returns.
  virtual std::unique_ptr<Deployment> deploy(Run& run) const = 0;

  // --- tables of its own in the scenario's file ---

  /// Their values if the file says nothing. The shrinker tries these defaults in place of each setting.
  virtual Spec default_spec() const { return {}; }
  /// Reports what is wrong with them.
  virtual void check(const Scenario& /*scenario*/, Problems& /*problems*/) const {}
  /// Turns their ranges into the values of one seed.
  virtual void draw(DrawnScenario& /*drawn*/) const {}

  /// Whether any node of the scenario has this probe of the catalog in its code.
  virtual bool can_reach(const Probe& /*probe*/, const Scenario& /*scenario*/) const { return true; }
  /// Called once before the runs of a command, whose processes inherit what it has computed. Errors: a message for the user.
  virtual Result<> prepare(const Scenario& /*scenario*/) const { return {}; }
  /// A system whose scenarios can start programs has to name them here, or a page could run them without consent.
  virtual std::vector<ExternalProgram> external_programs(const Scenario& /*scenario*/) const { return {}; }
  /// Whether fork() copies a whole run. If not, each branch of a run is run from the start.
  virtual bool is_forkable(const Scenario& /*scenario*/) const { return true; }
  /// The requests that a fault can hold back. None if the system's bytes do not show them.
  virtual std::vector<std::string_view> request_names(const Scenario& /*scenario*/) const { return {}; }
  /// Which of them begins with these bytes; empty if none does.
  virtual std::string_view request_in(Bytes /*head*/) const { return {}; }

  // --- shrinking ---

  /// What the shrinker may remove besides faults, settings and branches, in the order in which that is worth trying.
  virtual std::vector<Division> divisions() const { return {}; }
  /// Those parts of a drawn scenario, in words: "3 brokers".
  virtual std::vector<std::string> needs(const Scenario& /*drawn*/) const { return {}; }
  /// Whether a failure of `smaller` by `rule` can be the same failure as that of `scenario`.
  virtual bool may_shrink_to(const Scenario& /*smaller*/, const Scenario& /*scenario*/, std::string_view /*rule*/) const {
    return true;
  }
  /// Removes what the scenario demands only so that a run tests enough.
  virtual void drop_requirements(Scenario& /*scenario*/) const {}
  /// The system makes every loss of data a failure, even if the loss breaks no promise. The events of a run do not change.
  virtual void forbid_loss(Scenario& /*scenario*/) const {}

  // --- hunting ---

  /// Whether the scenario bounds a time or a rate. That holds for its stated faults only, so a hunt adds none.
  virtual bool promises_timing(const Scenario& /*scenario*/) const { return false; }
  /// How many usual events one event of this scenario costs. A hunt gives each profile the same share of that cost.
  virtual std::uint64_t event_cost(const Scenario& /*scenario*/) const { return 1; }
  /// The profiles that a built-in file stands for. Their names begin with that of the file.
  virtual std::vector<Scenario> variants_of(const Scenario& profile) const { return {profile}; }
  /// A program that a built-in profile runs, and that is not installed; empty if there is none.
  virtual std::string missing_program(const Scenario& /*profile*/) const { return {}; }
  /// Gives a scenario without faults those that the system should survive. Default: crashes, pauses and partitions.
  virtual void add_usual_faults(Scenario& scenario) const;

  // --- reports ---

  /// Reads the system's messages from the bytes of its connections, for the page.
  virtual reports::Decoder decoder() const { return reports::decode_as_bytes; }
  /// The settings of a drawn scenario: "brokers=3". Default: the plain values of its own tables that are not the default.
  virtual std::vector<std::string> settings_in_words(const Scenario& drawn) const;
  /// What a reader has to know before trusting the figures of a run: whose behaviour it shows, and which timeouts are shorter
  /// than in production. Every report has these rows.
  virtual std::vector<reports::Row> conditions(const Scenario& /*scenario*/) const { return {}; }
  /// What else `run --verbose` says of a drawn scenario, besides its nodes and settings.
  virtual std::vector<reports::Row> setup_rows(const Scenario& /*drawn*/) const { return {}; }
  /// For causal chains and pages that know more of the system than its events (why/explainer.h); nullptr: the general one.
  virtual const Explainer* explainer() const { return nullptr; }

  /// One run. Only an adapter for code that builds its own world overrides this.
  virtual RunResult run(const DrawnScenario& drawn, const RunOptions& options) const;

 private:
  const Catalog catalog_;
};

/// A scenario that was read from the folder of a hunt may start only what the user's own scenario starts.
bool starts_same_programs(const Scenario& one, const Scenario& other);

}  // namespace faultline::harness
