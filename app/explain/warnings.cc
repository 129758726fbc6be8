#include "app/explain/warnings.h"

#include <fmt/format.h>

#include <algorithm>

#include "app/explain/follower.h"
#include "app/explain/requests.h"
#include "app/trace/trace_view.h"
#include "base/shell_quote.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

/// Returns the last request that was sent until then. With `has_failed`, the last that got an
/// error.
std::optional<LoggedRequest> last_request(const AppTrace& seen, Time until, bool has_failed) {
  std::optional<LoggedRequest> last;
  for (LoggedRequest& one : requests_in(seen)) {
    if (one.operation.begin <= until && (!has_failed || !one.error.empty()) &&
        (!last || last->operation.begin <= one.operation.begin))
      last = std::move(one);
  }
  return last;
}

ExplainedWarning explain_crash(const AppTrace& seen) {
  const ProgramStart& first = *std::ranges::find_if(seen.starts, &ProgramStart::has_crashed);
  const std::int64_t crashes = std::ranges::count_if(seen.starts, &ProgramStart::has_crashed);
  Explanation cause{"it " + how_it_ended(first) + last_line_of(first)};
  if (const auto failed = last_request(seen, *first.ended, true)) cause.witness = {failed->id};
  return {"the program crashed " + counted(crashes, "time"), cause};
}

ExplainedWarning explain_blocked(const AppTrace& seen) {
  const auto is_waiting = [](const FedRecord& one) { return !one.is_acknowledged; };
  const auto first = std::ranges::find_if(seen.input, is_waiting);
  const bool is_queue = first != seen.input.end() && !first->is_request() && !first->has_offset();
  return {fmt::format("{} of its input stayed {}{}",
                      counted(std::ranges::count_if(seen.input, is_waiting), "record"),
                      is_queue ? "unacknowledged" : "uncommitted",
                      seen.disturbance.bad_input ? " after " + seen.disturbance.bad_text : ""),
          explain_stall(seen, /*is_blocked=*/true)};
}

ExplainedWarning explain_stop_duplicates(TraceView<const RunTrace, const ProcessTrace> seen) {
  const ProgramStart* in_turn = first_duplicating_stop(seen);
  const ProgramStart& stopped =
      in_turn != nullptr ? *in_turn : seen.processes().starts[seen.processes().mere_stops.at(0)];
  return {"the program wrote records twice after a mere SIGTERM",
          {"it " + how_it_ended(stopped) + last_line_of(stopped)}};
}

}  // namespace

ExplainedWarning explain_warning(Warning warning, const AppTrace& seen,
                                 const Expectation& expectation) {
  std::optional<ExplainedWarning> of_broker;
  for (const std::shared_ptr<ServerLog>& log : seen.logs) {
    if (!of_broker) of_broker = log->explain(warning, seen, expectation);
  }

  switch (warning) {
    case Warning::crash: return explain_crash(seen);
    case Warning::standstill:
      return {standstill_text(seen.longest_standstill.length),
              of_broker ? of_broker->cause : explain_standstill(seen)};
    case Warning::hang:
      return {"the program did not exit after SIGTERM",
              {"it was killed 30 s later" + last_line_of(*first_hung_start(seen))}};
    case Warning::stopped_commits:
      return of_broker ? *of_broker
                       : ExplainedWarning{"the program has left messages unacknowledged",
                                          explain_stall(seen)};
    case Warning::blocked: return explain_blocked(seen);
    case Warning::stop_duplicates: return explain_stop_duplicates(seen);
    default: return of_broker.value();
  }
}

Explanation explain_standstill(const AppTrace& seen) {
  const std::optional<LoggedRequest> last =
      last_request(seen, seen.longest_standstill.began, false);
  return last ? Explanation{"before that it " + last->operation.text, nullptr, {last->id}}
              : Explanation();
}

std::string standstill_text(Duration length) {
  return fmt::format(
      "the program made no progress for {} on its own clock, although its servers were available",
      in_seconds(std::chrono::round<std::chrono::seconds>(length)));
}

std::string doubt_text(const Doubt& doubt) {
  const auto& [kind, about] = doubt;
  switch (kind) {
    case Excuse::failed_input:
      return "an input failed or became a dead letter, so the right values of other records are "
             "not known";
    case Excuse::untraced_records:
      return fmt::format(
          "inputs failed or became dead letters, and more records than that are missing from {}. "
          "To tell whose they are, let each input and its records contain an id such as order-17",
          IoChannel(about).in_words());
    case Excuse::undeclared_dead_letter:
      return fmt::format(
          "records went to '{}', which stays empty in the baseline. If it holds dead letters, name "
          "it with --dead-letter. Otherwise leave it out of --writes",
          about);
    case Excuse::unset_time:
      return fmt::format(
          "{} has a time where the baseline has null. If that does not matter, pass --ignore {}",
          about, shell_quote(about));
    case Excuse::aborted_input:
      return "the program reads aborted records, so extra output could not be told from theirs";
    default: break;
  }
  return about + ". No program can avoid that";
}

}  // namespace faultline::harness
