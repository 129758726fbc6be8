// Violation: a finding, with all that a causal chain needs to choose the events that explain it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/run/event_log.h"

namespace faultline::harness {

/// Events about `subject` may be part of the chain if they have at least this weight.
struct Interest {
  Subject subject;
  Weight least = Weight::routine;
};

/// What happened to `subject` in this time belongs to the witness: the steps of a transaction, the messages of a client.
struct WitnessSpan {
  Subject subject;
  Time from{};
  Time until{};
};

/// The subject that a late request or a lost response has besides those of its content: the node that opened the connection.
inline Subject client_subject(std::string node) { return {"client", std::move(node)}; }

struct Violation {
  std::string rule{};
  std::vector<Subject> subjects{};
  std::string text{};
  Time from{};                        // its witness begins
  Time at{};                          // it was seen
  std::vector<Time> witness_times{};  // when the operations of its witness ended
  std::optional<RunEvent> root{};     // the first rule that broke before it on the same subject
  // The system under test may add the following.
  std::string remedy{};                  // the usual one, if the finding looks like a known mistake
  std::optional<std::int64_t> offset{};  // of the item that it is about; the chain follows the steps of that item
  std::vector<RunEvent> witness{};       // operations of clients, which the chain tells in any case
  std::vector<WitnessSpan> spans{};
  std::vector<Interest> interests{};  // none: its subjects, or all events if it has no subject either
};

/// `witness_times`: when the operations of the finding's witness ended. `end`: of the run; a finding that names no time is dated
/// then.
Violation plain_violation(const checkers::Finding& finding, const checkers::Names& names, std::vector<Time> witness_times,
                          Time end);

/// Gives `violation` its root, and the subjects of the root if it has none. `earlier`: of the rules that come before its own.
void find_root(Violation& violation, std::span<const Violation> earlier);

}  // namespace faultline::harness
