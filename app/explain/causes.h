// The table of causes. A row has the steps that must be in a record's history, the mistake that
// they show, and a sentence. The first row that matches wins. Pure.
//
// A pattern lists steps in their order, by the names of model/step.h:
//
//   committed+offset-closing   a step with that action, with one trait and without another
//   =ended                     it belongs to the same process as the step before it
//   !failed                    there is no such step between its neighbours
//   committed*                 a stack trace is taken at its request
//   ... / written+one_way      the premise: these steps must be in the baseline's history
//
// A row with a mistake matches only if a server of that history has a fix for it (model/fix.h).
#pragma once

#include <span>
#include "app/trace/server_log.h"

namespace faultline::harness {

enum class Symptom : std::uint8_t { loss, duplicate, disorder, wrong_value, stall, blocked };

struct CauseRow {
  Symptom symptom;
  std::string_view name;
  std::string_view pattern;
  Mistake mistake;
  /// {0} is the phrase of the first matched step, {s0} its server, and {n0} the number of such
  /// steps. {fate} says what became of the last one's process. {rest} is the text of the next row
  /// that matches. CauseWords has the others.
  std::string_view text;
};

std::span<const CauseRow> cause_table();

/// The fixes that hold for any server.
std::span<const Fix> general_fixes();

struct CauseWords {
  std::string it{};         // "record 5"
  std::string output{};     // "'invoices'"
  std::string missing{};    // It completes "before ...".
  std::string last_line{};  // "; its last line is ..."
};

struct FoundCause {
  const CauseRow* row = nullptr;  // Null if no row matches.
  Explanation explanation{};
};

/// Requires: the steps are in the order of time.
FoundCause find_cause(Symptom symptom, Steps run, Steps baseline, const CauseWords& words);

/// Returns the steps that a pattern describes, for tests. "=" is implied, and a step that begins
/// with "~" belongs to the next process.
Steps steps_in(std::string_view pattern);

}  // namespace faultline::harness
