// Workload: what a history is about, and so which checker judges it; told from the history itself where it is unambiguous.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/formats/read/event_reader.h"
#include "checkers/formats/to_operations.h"
#include "checkers/messaging/check.h"

namespace faultline::formats {

enum class WorkloadKind : std::uint8_t {
  log,          // sends and polls: the log checker
  model,        // operations on a sequential object: linearizability
  list_append,  // transactions over lists
  rw_register,  // transactions over registers
  messaging,    // queues, sets, counters, ids and banks, as Jepsen judges them
};

struct Workload {
  WorkloadKind kind = WorkloadKind::log;
  Model model = Model::register_;                                // of WorkloadKind::model
  messaging::Checker checker = messaging::Checker::total_queue;  // of WorkloadKind::messaging

  bool operator==(const Workload&) const = default;
};

constexpr Workload messaging_workload(messaging::Checker checker) {
  return {.kind = WorkloadKind::messaging, .checker = checker};
}

/// The two workloads that go by the name "set".
inline constexpr Workload jepsen_set = messaging_workload(messaging::Checker::set);
inline constexpr Workload linearizable_set{WorkloadKind::model, Model::set};

/// "log", the name of the model or checker, "elle-list-append", "elle-register".
std::string_view to_string(const Workload& workload);
/// By these names. With "model:" before it, a name is that of a model.
std::optional<Workload> parse_workload(std::string_view name);

/// What `--model` calls `name`. Errors: invalid_argument, "NAME: ..." with the names that there are.
Result<Workload> workload_of_model(std::string_view name);

struct Guess {
  std::optional<Workload> workload;
  std::string reason;              // "operations append, get, put"; without a workload: what was seen, and why it does not tell
  std::string_view unsupported{};  // the name of its workload, if no checker here judges that: "echo"
  bool tentative = false;          // it has only reads or only adds: another file of the run, or the user, may know better
};

/// What the history that begins with `sample` is about. `whole`: the sample is all of it.
Guess guess_workload(Format format, std::string_view sample, bool whole);

/// Whether the history needs the linearizable model when "set" is asked for: Jepsen's checker knows no removal and no look-up.
inline bool is_linearizable_set(const Guess& guess) { return guess.workload == linearizable_set && !guess.tentative; }

}  // namespace faultline::formats
