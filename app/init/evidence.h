// Decides whether a run has shown that a test can decide. That is one of these:
//
// - the ids of the input in an output,
// - an aggregate that has changed with the input,
// - the records of a producer, which has no input,
// - a check that has run after a successful request.
#pragma once

#include "app/init/api_documents.h"
#include "app/init/watched_runs.h"

namespace faultline::harness {

/// The records that are tried if the project has none.
inline constexpr const char* plain_records[] = {R"({"id": "{{id}}"})", R"({"id": {{number}}})"};

/// What the user has said. It needs less evidence than a guess.
struct Stated {
  std::vector<std::string> inputs;
  std::vector<std::string> outputs;
  std::vector<Sample> samples;
};

/// A run with input.
struct InputAttempt {
  InputCandidate input;
  Sample sample;
  Observation seen;
  std::set<std::string> proven{};
  std::string evidence{};  // Empty if the run has shown none.
  bool is_aggregate = false;
  bool has_complaint = false;
  std::optional<std::string> corrected{};  // The template that the complaint asks for.
  bool takes_anything = false;             // Damaged records reach all of `proven` too.
  std::string doubt{};  // The question for the user, if the outputs may have dead letters.

  /// A request gets its own response, and the command of `enqueue` needs a sound record.
  bool takes_damage() const {
    return !input.channel.empty() && input.enqueue.empty() && seen.responses.empty();
  }
  bool is_accepted() const;
  /// Returns the keys that are left out of `proven`. To check a cache may give a false alarm, and
  /// to ignore a result may hide a loss. No run tells them apart: both may be read, or expire.
  std::set<std::string> unclear_outputs() const;
  auto rank() const { return std::tuple(!evidence.empty(), is_accepted(), seen.outputs.size()); }
};

bool is_made_up(const Sample& sample, const Stated& stated);

// Both may make further runs. `idle` is a run without input.

/// Sets `proven`, `evidence` and `is_aggregate`. Errors: cancelled.
Result<> find_evidence(InputAttempt& attempt, const Observation& idle, const Stated& stated,
                       WatchedRuns& runs);

/// Returns nothing unless the program is a producer.
Result<std::optional<InputAttempt>> look_for_producer(const Observation& idle, const Stated& stated,
                                                      WatchedRuns& runs);

}  // namespace faultline::harness
