// A trial: one run of a scenario under one seed, from an empty disk to a verdict.
//
//   set up   the brokers start, the topics are created, nothing goes wrong
//   trial    clients work, faults strike
//   core     if asked for: a majority is well again, the rest is frozen; the majority must make progress (core.h)
//   heal     faults end, nodes that are down start, clients finish what they were doing
//   prove    every partition takes a write and is read from its beginning to its end, all within the liveness bound
//   audit    one last power loss, and a look into the logs that are recovered
//
// A pure function of (scenario, seed): run it twice and every byte is the same.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/probe.h"
#include "checkers/history.h"
#include "checkers/verdict.h"
#include "harness/run/event_log.h"
#include "harness/run/property_bounds.h"
#include "harness/scenario/scenario.h"
#include "sim/trace_log.h"

namespace faultline {
class Broker;
namespace sim {
class World;
}
}  // namespace faultline

namespace faultline::harness {

/// The process on a node; nullptr if the node is a client, or its process is not there to be looked at.
using BrokerOn = std::function<Broker*(sim::NodeId node)>;

struct Snapshot;

struct FaultCount {
  std::string kind;
  std::uint64_t count = 0;
};

/// How much a core that was cut to a majority had to prove.
struct CoreReport {
  std::uint64_t frozen = 0;            // servers it had to manage without
  std::uint64_t partitions = 0;        // of the scenario
  std::uint64_t demanded = 0;          // of them those that owed it progress
  std::vector<std::string> excused{};  // why each of the others did not, in a sentence
};

struct RunOptions {
  bool keep_trace = false;  // every event, for first_divergence()
  /// The nodes exist and none has run: an observer can tap the world (sim/tap.h). Both arguments last as long as the run.
  std::function<void(sim::World& world, BrokerOn broker_on)> on_built{};
  /// Gets the phases of the run, and what the system adds to its EventLog.
  EventListener on_event{};
  /// The trial begins, so long after the start of the run.
  std::function<void(Duration set_up_time)> on_begin{};
  /// A fault of the drawn scenario has struck `node`.
  std::function<void(const FaultSpec& fault, const std::string& node)> on_strike{};
  /// Told of each probe that a server reaches from the start of the trial to the audit; `at` counts from the former.
  std::function<void(Duration at, const Probe& probe, const std::string& server)> on_probe{};
  /// Shown the cluster ten times a second, in the same span (harness/systems/kafka/monitors/snapshot.h).
  std::function<void(const Snapshot&)> on_snapshot{};
  /// Told at the end what was measured for each [[property]].
  OnSamples on_samples{};
  /// At each of these instants of the trial, `on_branch_point` is asked with its place in the list whether the run takes that
  /// branch. RunResult::drawn has those that were taken. harness/campaign/branching.h forks there.
  std::vector<Branch> branch_points{};
  std::function<bool(std::size_t place)> on_branch_point{};
};

struct RunResult {
  /// vacuous: nothing was found wrong, but too little was done for that to mean anything.
  enum class Outcome : std::uint8_t { valid, safety, liveness, internal, vacuous };

  std::uint64_t seed = 0;
  Outcome outcome = Outcome::valid;
  checkers::Verdict log;                       // of the history
  std::vector<checkers::Finding> findings;     // all that are failures, causes before their consequences
  std::vector<checkers::AnomalyCount> counts;  // of every anomaly that occurred, tolerated ones too
  std::vector<std::string> mask;               // what the swarm and the knobs did
  std::vector<FaultCount> ordered;             // what the scenario's faults did, by kind
  std::vector<FaultCount> faults;              // what came of it in the world, by the simulator's kinds
  std::uint64_t hash = 0;
  std::uint64_t events = 0;
  Duration simulated{};
  std::uint64_t broker_starts = 0;
  std::uint64_t monitor_checks = 0;
  std::uint64_t records_looked_up = 0;  // acknowledged records found again in recovered logs
  std::optional<CoreReport> core;       // if there was one

  /// How long the set-up took. All times of the result count from its end, the start of the trial, as those of the scenario's
  /// faults do; if the trial never began, from the start of the run.
  Duration set_up_time{};

  Scenario drawn;  // the explicit scenario of this run
  checkers::LogHistory history;
  sim::RunLog trace;
};

std::string_view to_string(RunResult::Outcome outcome);

/// The network, disks and scheduling that a drawn scenario asks for.
sim::Options world_options_of(const Scenario& drawn, std::uint64_t seed);

/// Runs `scenario` under `seed`. Requires: problems_of(scenario) is empty.
RunResult run_scenario(const Scenario& scenario, std::uint64_t seed, const RunOptions& options = {});

}  // namespace faultline::harness
