#include "app/init/evidence.h"

#include <algorithm>

#include "app/init/output_roles.h"
#include "app/init/outputs.h"

namespace faultline::harness {
namespace {

using Outputs = std::set<std::string>;

bool is_key_per_input(const std::string& output) {
  return IoChannel(output).text.starts_with("keys ");
}

/// Returns whether the input has made the program work. A check also holds on empty tables.
bool has_effect(const InputAttempt& attempt, const Observation& idle, const Stated& stated) {
  const Observation& seen = attempt.seen;
  const bool is_request = !seen.responses.empty();
  // A health check or a page for logging in accepts any request, so the user has to name the route.
  if (is_request && !stated.inputs.empty()) return true;
  if (!std::ranges::all_of(seen.outputs, is_telemetry)) return true;
  // A program may count the records that it skips.
  if (!is_request && is_made_up(attempt.sample, stated)) return false;
  return std::ranges::any_of(seen.other_outputs, [&](const std::string& one) {
    return !is_telemetry(one) && !idle.other_outputs.contains(one);
  });
}

}  // namespace

bool is_made_up(const Sample& sample, const Stated& stated) {
  return stated.samples.empty() && std::ranges::count(plain_records, sample.input_template) > 0;
}

bool InputAttempt::is_accepted() const {
  return !has_complaint && !seen.keeps_one_input && seen.crash.empty() &&
         std::ranges::none_of(seen.responses, &ObservedResponse::is_refusal) &&
         (seen.responses.empty() ||
          std::ranges::any_of(seen.responses, &ObservedResponse::is_success));
}

std::set<std::string> InputAttempt::unclear_outputs() const {
  Outputs unclear = seen.outputs;
  std::erase_if(unclear, [this](const std::string& one) {
    return !is_key_per_input(one) || is_telemetry(one) || proven.contains(one);
  });
  return unclear;
}

Result<> find_evidence(InputAttempt& attempt, const Observation& idle, const Stated& stated,
                       WatchedRuns& runs) {
  const Observation& seen = attempt.seen;
  // A record that the program refuses may be stored or passed on all the same.
  if (!attempt.is_accepted() &&
      (stated.samples.empty() || seen.keeps_one_input || !seen.crash.empty()))
    return {};
  const bool has_stated_outputs = !stated.outputs.empty();
  std::ranges::copy_if(
      has_stated_outputs ? seen.stored_outputs : seen.outputs,
      std::inserter(attempt.proven, attempt.proven.end()),
      [&](const std::string& one) { return has_stated_outputs || !is_telemetry(one); });
  // Beside another output, a key for each input may be a cache: see unclear_outputs().
  const bool has_only_keys =
      !has_stated_outputs && std::ranges::all_of(attempt.proven, is_key_per_input);
  if (!has_stated_outputs && !has_only_keys) std::erase_if(attempt.proven, is_key_per_input);
  if (!attempt.proven.empty()) attempt.evidence = "The ids of its input reached the output.";
  if (seen.has_checked && has_effect(attempt, idle, stated) && attempt.is_accepted())
    attempt.evidence = "The checks ran after a successful request.";
  // A request may fail, so the last values after requests are not known.
  if (!attempt.is_accepted() || !seen.responses.empty()) return {};
  if (!attempt.evidence.empty() && (!has_only_keys || seen.has_checked)) return {};

  Outputs changed(stated.outputs.begin(), stated.outputs.end());
  if (!has_stated_outputs) changed = seen.other_outputs;
  std::erase_if(changed, is_telemetry);
  // A program may count the records that it skips.
  const bool is_guessed = !has_stated_outputs && is_made_up(attempt.sample, stated);
  if (changed.empty() || (is_guessed && attempt.proven.empty())) return {};

  // An aggregate has values after a part of the input that the rest replaces. So has a counter of
  // seconds, but that also changes in a run without input.
  Result<Observation> part = runs.read(changed, watched_records / 2);
  Result<Observation> whole = part ? runs.read(changed, watched_records) : part;
  if (!whole) return unless_interrupted(whole.error());
  Outputs aggregates;
  for (const std::string& output : changed) {
    if (!std::ranges::includes(whole->states[output], part->states[output]) &&
        (has_stated_outputs || !idle.other_outputs.contains(output)))
      aggregates.insert(output);
  }
  if (aggregates.empty()) return {};
  attempt.proven = std::move(aggregates);
  attempt.is_aggregate = true;
  attempt.evidence = "An aggregate changed with its input.";
  return {};
}

/// A service registers itself and migrates its tables at its start. So unless the user has named
/// the output, only messages count, and only those of a program that waits for nothing.
Result<std::optional<InputAttempt>> look_for_producer(const Observation& idle, const Stated& stated,
                                                      WatchedRuns& runs) {
  Outputs outputs(stated.outputs.begin(), stated.outputs.end());
  if (outputs.empty() && idle.origins.empty() && idle.script_keys.empty() && !idle.is_out_of_time) {
    std::ranges::copy_if(idle.other_outputs, std::inserter(outputs, outputs.end()),
                         is_message_output);
  }
  if (outputs.empty() || !idle.crash.empty()) return std::optional<InputAttempt>();

  Observation seen = TRY(runs.read(outputs, 0));
  std::erase_if(outputs, [&](const std::string& one) { return seen.record_counts[one] < 2; });
  if (outputs.empty()) return std::optional<InputAttempt>();
  return std::optional(
      InputAttempt{{}, {}, std::move(seen), outputs, "It is a producer, and wrote its records."});
}

}  // namespace faultline::harness
