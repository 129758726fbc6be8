// A drill is one run of `faultline verify` against a cluster. This file runs the steps of a
// `Verification` and the fault command, handles Ctrl-C, and shows progress.
//
// Each Ctrl-C ends only the current step: first the load, then the wait for the command and the
// final read, then the removal of the topics.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/service.h"
#include "checkers/verdict.h"
#include "cli/verify/fault_command.h"
#include "cli/verify/verify.h"
#include "harness/systems/kafka/verify/verification.h"

namespace faultline::cli {

/// What happened on the cluster. All times use the history's clock.
struct Drill {
  enum class Ending : std::uint8_t { as_planned, interrupted, memory_limit };

  harness::verify::Plan plan;
  Ending ending = Ending::as_planned;
  std::optional<std::string> not_started;  // The reason why the load did not start.
  std::size_t brokers = 0;
  /// The settings that the user gave, and the settings that affect data loss.
  std::map<std::string, std::string> topic_settings;
  checkers::LogHistory history;
  // What the other clients have done and experienced.
  checkers::Vacuity tested;
  checkers::Service service;
  Time load_end{};
  /// The number of sends by the writer. It is lower than planned if the writer could not keep up
  /// its rate.
  std::uint64_t sends = 0;
  std::optional<FaultCommand> fault;
  /// The errors, failed sends and changes of partitions since the fault command began.
  std::uint64_t disturbances = 0;
  bool was_given_up = false;  // A signal has ended the waits after the load, or the final read.
  std::vector<harness::verify::LeaderChange> leader_changes;
  std::map<std::string, std::uint64_t> errors;
  std::optional<std::string> backlog;  // A message that says which group has not caught up.
  harness::verify::FinalRead final_read;
  std::vector<harness::verify::Resource> left;  // The resources that remain on the cluster.
};

/// Suspends. Prints progress to stderr, and also the reason if the load could not start.
Drill run_drill(const VerifyOptions& options, const harness::verify::Plan& plan,
                const harness::EvidenceFolder& folder, ClientSession& session, Env& env);

}  // namespace faultline::cli
