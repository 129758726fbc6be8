// The history of a run: what its clients saw, and all that is needed to check it.
//
// check_history() is the one verdict on clients. `run`, `hunt`, `run --real`, `verify` and `check`
// call it, and history_file.h saves all of its input. So a saved history gets the findings of its
// run, in whichever world it was recorded. docs/reference/history-format.md is the reference.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "checkers/coordination/history.h"
#include "checkers/linearizability/result.h"
#include "checkers/log/bounds.h"
#include "checkers/log/check_log.h"

namespace faultline::checkers {

/// The command of a [[property]]. It is not pure, so check_history() leaves it to its caller.
struct PropertyCommand {
  std::string name{};
  std::vector<std::string> words{};
  std::string directory{};
  Duration timeout{};
};

/// What was asked of the run.
struct Guarantees {
  std::vector<std::string> tolerated{};  // Replaces LogPromises::tolerated.
  std::optional<LogPromises> log{};      // Set if the clients send and poll records.
  std::vector<MeasureBound> bounds{};
  std::vector<PropertyCommand> commands{};
  /// If not empty, why the clients were promised nothing. No rule is applied then.
  std::string waived{};
  /// If not empty, why the history cannot be called valid even without a finding.
  std::string incomplete{};
};

/// One event of an operation, as a JSON object.
struct EventLine {
  Time at{};
  std::string json{};
  std::uint64_t number = 0;  // The line in the file that it was read from, or 0.
};

/// As ObjectHistory::model: sends and polls in the syntax of Jepsen's Kafka workload.
inline constexpr std::string_view printed_log_checker = "log";

/// Returns whether the checker that ObjectHistory::model names can find a violation of `rule`.
bool can_find(std::string_view model, const Rule& rule);

/// The operations for one model or checker of `check --model`, in that checker's syntax.
struct ObjectHistory {
  std::string model{};    // Empty if only the test program knows how to check the operations.
  std::string initial{};  // In the syntax of `check --initial`.
  std::vector<EventLine> events{};
  /// For each invocation in `events`, its number among all operations of the run.
  std::vector<std::uint32_t> operations{};
};

/// Refers to the parts of a history, which a RunResult or a HistoryFile owns.
struct RunHistory {
  const Guarantees& guarantees;
  const LogHistory& log;  // It has the faults and the names of the clients for any system.
  std::span<const ObjectHistory> objects{};
  const coordination::History* sessions = nullptr;
};

/// Checks the history against its own guarantees. `search` limits the checks of linearizability.
/// Returns: `unknown`, with the reason, if nothing has failed but some part could not be checked.
/// Errors: malformed or invalid_argument, if the events of an object do not fit its model.
Result<Verdict> check_history(const RunHistory& history, linearizability::Options search = {});

/// Returns whether check_history() applies `rule` to `history`.
bool can_find(const RunHistory& history, const Rule& rule);

}  // namespace faultline::checkers
