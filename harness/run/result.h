// RunResult: what came of one run. All its times count from the start of the workload, as those of the scenario's faults do; if
// the workload never began, from the start of the run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/examined.h"
#include "checkers/history.h"
#include "checkers/service.h"
#include "checkers/verdict.h"
#include "harness/scenario/scenario.h"
#include "reports/page/diagram.h"
#include "sim/trace_log.h"

namespace faultline::harness {

struct FaultCount {
  std::string kind;
  std::uint64_t count = 0;
};

/// Something that a system has counted to show how much a run has tested. The figures of many seeds are added up.
struct Figure {
  std::string id;    // its key in JSON: "broker_starts"
  std::string noun;  // follows the number: "starts of brokers"
  std::uint64_t count = 0;
};

/// "30 starts of brokers, 2 checks of logs".
std::string figures_text(const std::vector<Figure>& figures);

/// A check that was not made of `subject`, and why.
struct Exemption {
  std::string subject;
  std::string reason;
};

/// The subject of the Exemption of a run that went beyond the fault model.
inline constexpr std::string_view data_and_service = "data and service";

struct RunResult {
  /// vacuous: nothing was found wrong, but too little was done for that to mean anything.
  enum class Outcome : std::uint8_t { valid, safety, liveness, internal, vacuous };

  // The harness fills in these.
  std::uint64_t seed = 0;
  Outcome outcome = Outcome::valid;
  std::vector<checkers::Finding> findings;     // all that are failures, causes before their consequences
  std::vector<checkers::AnomalyCount> counts;  // of every anomaly that occurred, tolerated ones too
  Scenario drawn;                              // the explicit scenario of this run
  std::vector<std::string> mask;               // what was drawn for this seed, in words
  std::vector<FaultCount> ordered;             // what the scenario's faults did, by kind
  std::vector<FaultCount> faults;              // what came of it in the world, by the simulator's kinds
  std::vector<checkers::FaultInterval> fault_times;
  std::uint64_t hash = 0;
  std::uint64_t events = 0;
  Duration simulated{};  // with the set-up
  Duration set_up_time{};
  sim::RunLog trace;

  // Deployment::check() fills in those that it has. The witness of a finding is a list of places in `operations`, or in
  // `history`.
  std::vector<reports::Operation> operations;
  bool is_log = false;  // the clients send and poll records: the next two are filled, and `operations` is not
  checkers::LogHistory history;
  checkers::Verdict log;                        // of the history
  std::vector<reports::MissingRecord> missing;  // the first ones that a program has not written
  std::vector<Figure> figures;
  std::vector<Exemption> exemptions;
  std::vector<checkers::Examined> examined;  // how often the rules were applied
  std::optional<checkers::Service> service;  // if check() leaves it empty, the harness measures it from `operations`

  /// nullptr unless `is_log`.
  const checkers::LogHistory* log_history() const { return is_log ? &history : nullptr; }
  /// The findings that say that records are gone, and are no failures.
  std::vector<checkers::Finding> tolerated_losses() const;
  /// 0 if there is no such figure.
  std::uint64_t figure(std::string_view id) const;
};

std::string_view to_string(RunResult::Outcome outcome);

}  // namespace faultline::harness
