// What a System (system.h) may say beyond its nodes and its scenario tables. As with Jepsen's
// protocols, a system derives from the interfaces that it needs, and overrides only some functions:
//
//   class Register : public System, public Reporting { ... decoder() ... };
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/probe.h"
#include "base/random.h"
#include "base/result.h"
#include "harness/scenario/scenario.h"
#include "reports/capture/capture.h"
#include "reports/row.h"

namespace faultline::harness {

class Explainer;

/// One way for the shrinker to divide a sampled scenario into parts.
struct Division {
  /// The name of the parts. The division "clients" must have the clients of the Topology, in the
  /// same order.
  std::string_view name;
  std::size_t (*count)(const Scenario& scenario);
  /// Returns the scenario without the parts whose entry in `out` is true. Requires: out.size() ==
  /// count(scenario).
  Scenario (*without)(Scenario scenario, const std::vector<bool>& out);
};

/// Removes the items whose entry in `out` is true.
template <class T>
void erase_marked(std::vector<T>& items, const std::vector<bool>& out) {
  for (std::size_t i = out.size(); i-- > 0;) {
    if (out[i]) items.erase(items.begin() + static_cast<std::ptrdiff_t>(i));
  }
}

/// A program on this machine that a scenario starts. It is shown to the user before a scenario from
/// a report may run it.
struct ExternalProgram {
  /// Everything that determines the program's behaviour: its command, directory, variables and
  /// files.
  std::string description;
  /// False if the scenario switches off the isolation that such a program otherwise has from this
  /// machine's network and files.
  bool is_isolated = true;
  /// The names of the variables that it takes from the shell. No report stores their values.
  std::vector<std::string> inherited_variables{};
  /// What the scenario names but does not contain, such as "the program python3 server.py".
  std::vector<std::string> needs{};

  bool operator==(const ExternalProgram&) const = default;
};

/// The moments and the messages that a fault can target.
class Targeting {
 public:
  virtual ~Targeting() = default;

  /// Whether any node of the scenario has this probe of the catalog in its code.
  virtual bool can_reach(const Probe& probe, const Scenario& scenario) const {
    return probe.on_client || !scenario.real;
  }
  /// Returns the requests that a fault can hold back. The list is empty if requests cannot be
  /// recognised in the system's traffic.
  virtual std::vector<std::string_view> request_names(const Scenario& /*scenario*/) const {
    return {};
  }
  /// Returns the name of the request that begins with these bytes, or an empty string if none does.
  virtual std::string_view request_in(Bytes /*head*/) const { return {}; }
  /// Returns a saved failure with its faults at other occurrences of their requests, for seed 1.
  /// Requires: Hosting::prepare() has succeeded.
  virtual std::vector<Scenario> retargeted(const Scenario& /*saved*/) const { return {}; }
};

/// The processes that a scenario starts on this machine: unmodified programs, and real servers.
class Hosting {
 public:
  virtual ~Hosting() = default;

  /// Writes into the system's tables what their programs would take from this process, such as PATH
  /// and the working directory. So a report has that too.
  virtual void record_environment(Scenario& /*scenario*/, bool /*is_from_report*/) const {}
  /// Called once before the runs of a command. Their processes inherit what this function computes.
  /// Errors: a message for the user.
  virtual Result<> prepare(const Scenario& /*scenario*/) const { return {}; }
  /// Returns the programs that the scenario starts. They must all be listed, or a scenario from a
  /// report could run them without the user's consent.
  virtual std::vector<ExternalProgram> external_programs(const Scenario& /*scenario*/) const {
    return {};
  }
  /// Returns whether fork() copies a whole run. If not, each branch of a run is run from the start.
  virtual bool is_forkable(const Scenario& /*scenario*/) const { return true; }
  /// Removes from the system's own tables what only the simulator can do, for `run --real`.
  /// Returns: the names of those parts. Errors: unsupported, if what is left would not be the same
  /// test. The detail is a message for the user.
  /// By default nothing is removed, and each server's function runs in a process of its own.
  virtual Result<std::vector<std::string>> fit_to_real_servers(Scenario& scenario) const;
  /// Gives a scenario the programs of `cluster` before it is checked, because it may need their
  /// nodes, probes, actions and settings.
  virtual void borrow_programs(Scenario& /*scenario*/, const Scenario& /*cluster*/) const {}
  /// Gives `scenario` the servers of `cluster`, for `--cluster`. Returns: what they cannot have or
  /// do not promise to survive, and is left out. Errors: as above.
  virtual Result<std::vector<std::string>> fit_to_cluster(Scenario& /*scenario*/,
                                                          const Scenario& /*cluster*/) const {
    return Error(Errc::unsupported, "only a scenario of Kafka can have other servers");
  }
};

/// What the shrinker may take out of the system's own tables.
class Shrinking {
 public:
  virtual ~Shrinking() = default;

  /// Returns what the shrinker may remove besides faults, settings and branches, the most promising
  /// first.
  virtual std::vector<Division> divisions() const { return {}; }
  /// Describes the system's own parts of a sampled scenario in words: "3 brokers".
  virtual std::vector<std::string> needs(const Scenario& /*drawn*/) const { return {}; }
  /// Returns whether a violation of `rule` in `smaller` can be the same failure as in `scenario`.
  virtual bool may_shrink_to(const Scenario& /*smaller*/, const Scenario& /*scenario*/,
                             std::string_view /*rule*/) const {
    return true;
  }
  /// `copy` was written and read back. Gives it what no scenario file has, such as passwords.
  virtual void copy_unwritten(const Scenario& /*original*/, Scenario& /*copy*/) const {}
  /// Removes the requirements that only check whether a run has tested enough.
  virtual void drop_requirements(Scenario& /*scenario*/) const {}
  /// Changes the scenario so that any data loss is a failure, even if it breaks no promise. The
  /// events of a run do not change.
  virtual void forbid_loss(Scenario& /*scenario*/) const {}
};

/// How a hunt may vary the system's scenarios.
class Hunting {
 public:
  virtual ~Hunting() = default;

  /// Returns whether the scenario sets a bound on a time or a rate. Such a bound holds only for the
  /// stated faults, so a hunt adds no faults.
  virtual bool promises_timing(const Scenario& /*scenario*/) const { return false; }
  /// Returns the cost of one event of this scenario, relative to an ordinary event. A hunt gives
  /// each profile the same share of the total cost.
  virtual std::uint64_t event_cost(const Scenario& /*scenario*/) const { return 1; }
  /// Changes the rates of clients, the actions of admins or the settings of `sampled`, which is a
  /// sample of `profile`.
  virtual void vary_workload(const Scenario& /*profile*/, Scenario& /*sampled*/,
                             RandomStream& /*random*/) const {}
  /// Returns the profiles that a built-in file expands to. Their names begin with the name of the
  /// file.
  virtual std::vector<Scenario> variants_of(const Scenario& profile) const { return {profile}; }
  /// Returns the name of a program that the built-in profile needs but that is not installed, or an
  /// empty string.
  virtual std::string missing_program(const Scenario& /*profile*/) const { return {}; }
  /// Adds the faults that the system should survive to a scenario that has no faults. Default:
  /// crashes, pauses and partitions.
  virtual void add_usual_faults(Scenario& scenario) const;
};

/// The system's own words in results and reports.
class Reporting {
 public:
  virtual ~Reporting() = default;

  /// Reads the system's messages from the bytes of its connections, for the page.
  virtual reports::Decoder decoder() const { return reports::decode_as_bytes; }
  /// Describes the settings of a sampled scenario: "brokers=3". By default, lists the plain values
  /// in the system's own tables that differ from their defaults.
  virtual std::vector<std::string> settings_in_words(const Scenario& sampled) const;
  /// Returns what a reader must know before trusting the metrics of a run: whose behaviour the run
  /// shows, and which timeouts are shorter than in production. Every report has these rows.
  virtual std::vector<reports::Row> conditions(const Scenario& scenario) const;
  /// Returns the rows that `run --verbose` prints for a sampled scenario, in addition to its nodes
  /// and settings.
  virtual std::vector<reports::Row> setup_rows(const Scenario& /*drawn*/) const { return {}; }
  /// Returns an explainer for causal chains and pages that need more than the system's events
  /// (why/explainer.h). nullptr selects the general explainer.
  virtual const Explainer* explainer() const { return nullptr; }
};

}  // namespace faultline::harness
