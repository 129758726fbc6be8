// A `Violation` is a finding plus the data for building its causal chain: the events that explain
// it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/verdict.h"
#include "harness/run/event_log.h"
#include "harness/run/program_evidence.h"
#include "reports/subject.h"

namespace faultline::harness {

/// Events about `subject` may be part of the chain if they have at least this weight.
struct Interest {
  Subject subject;
  Weight least = Weight::routine;
};

/// The events of `subject` in this period belong to the witness. Examples are the steps of a
/// transaction and the messages of a client.
struct WitnessSpan {
  Subject subject;
  Time from{};
  Time until{};
};

/// Returns the subject for the node that opened a connection. A late request or a lost response has
/// this subject in addition to the subjects of its content.
inline Subject client_subject(std::string node) { return {"client", std::move(node)}; }

bool is_client(const Subject& subject);
/// Returns whether both `event` and `subjects` name clients, and have none in common.
bool is_about_other_client(const RunEvent& event, std::span<const Subject> subjects);

inline Subject file_subject(std::string path) { return {"file", std::move(path)}; }

/// An event that has lost acknowledged records, or has made that inevitable.
struct LossStep {
  RunEvent event{};
  std::uint64_t records = 0;
  Time since{};              // When the first of them was sent.
  bool has_subject = false;  // Whether it concerns the record of the violation.
};

struct Violation {
  std::string rule{};
  std::vector<Subject> subjects{};  // All that the finding names.
  std::string text{};
  Time from{};                        // The time at which the witness begins.
  Time at{};                          // The time at which the violation was detected.
  std::vector<Time> witness_times{};  // The times at which the witness's operations ended.
  std::optional<RunEvent> root{};     // The first earlier violation that has the same subject.
  // The system under test may set the following fields.
  reports::ReportSubject subject{};  // The chain follows the steps of the item at its offset.
  std::string fix{};                 // The usual fix, if the finding looks like a known mistake.
  std::vector<reports::Sequence> sequences{};
  std::vector<reports::CauseGroup> groups{};
  std::vector<CodeLeads> leads{};  // One for each group.
  /// When the impact was complete, if that is known. The violation may be detected much later, but
  /// nothing in between is a cause.
  std::optional<Time> complete_at{};
  std::vector<RunEvent> witness{};  // The client operations that the chain always includes.
  std::vector<WitnessSpan> spans{};
  /// If empty, the chain uses events about `subjects`, or all events if there are no subjects
  /// either.
  std::vector<Interest> interests{};
  std::vector<LossStep> losses{};  // The chain shows all of these.
};

/// `witness_times` says when the operations of the finding's witness ended. `end` is the end of the
/// run, which is used for a finding that names no time.
Violation plain_violation(const checkers::Finding& finding, const checkers::Names& names,
                          std::vector<Time> witness_times, Time end);

/// Sets `violation.root` to the first violation in `earlier` that could have caused it. If
/// `violation` has no subjects, it inherits those of the root. `earlier` holds the violations of
/// the rules that rank before its rule.
void find_root(Violation& violation, std::span<const Violation> earlier);

}  // namespace faultline::harness
