// Workload: the kind of test that produced a history. It selects the checker, and is inferred from
// the history where that is unambiguous.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/formats/convert/to_operations.h"
#include "checkers/formats/read/event_reader.h"
#include "checkers/messaging/check.h"

namespace faultline::formats {

enum class WorkloadKind : std::uint8_t {
  log,          // Sends and polls, which the log checker checks.
  model,        // Operations on a sequential object, which are checked for linearizability.
  list_append,  // Transactions over lists.
  rw_register,  // Transactions over registers.
  messaging,    // Queues, sets, counters, ids and banks, which are checked as in Jepsen.
};

struct Workload {
  WorkloadKind kind = WorkloadKind::log;
  Model model = Model::register_;  // Only WorkloadKind::model uses this field.
  /// Only WorkloadKind::messaging uses this field.
  messaging::Checker checker = messaging::Checker::total_queue;

  bool operator==(const Workload&) const = default;
};

constexpr Workload messaging_workload(messaging::Checker checker) {
  return {.kind = WorkloadKind::messaging, .checker = checker};
}

/// These two workloads are both called "set".
inline constexpr Workload jepsen_set = messaging_workload(messaging::Checker::set);
inline constexpr Workload linearizable_set{WorkloadKind::model, Model::set};

/// Returns "log", "elle-list-append", "elle-register", or the name of the model or checker.
std::string_view to_string(const Workload& workload);
/// Parses the names that to_string() returns. The prefix "model:" marks the name of a model.
std::optional<Workload> parse_workload(std::string_view name);

/// Returns the workload for `--model NAME`. Errors: invalid_argument, with a message that begins
/// with "NAME: " and suggests valid names.
Result<Workload> workload_of_model(std::string_view name);

struct Guess {
  std::optional<Workload> workload;
  /// The evidence for the guess, such as "operations append, get, put". If `workload` is empty,
  /// this explains why no guess was possible.
  std::string reason;
  /// The workload's name, such as "echo", if Faultline has no checker for the workload.
  std::string_view unsupported{};
  /// Whether the evidence is weak, as in a history with only reads or only adds. Another file of
  /// the run, or the user, may then override the guess.
  bool tentative = false;
};

/// Returns `sample` without its last event, which may be cut off.
std::string_view without_last_event(std::string_view sample);

/// Guesses the workload of the history that begins with `sample`. `whole` means that the sample is
/// the entire history.
Guess guess_workload(Format format, std::string_view sample, bool whole);

/// Returns whether "set" must select the linearizable model for this history. Jepsen's set checker
/// supports neither removals nor lookups.
inline bool is_linearizable_set(const Guess& guess) {
  return guess.workload == linearizable_set && !guess.tentative;
}

}  // namespace faultline::formats
