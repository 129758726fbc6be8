#include "harness/app/check/controls.h"

#include <re2/re2.h>
#include <algorithm>
#include "base/check.h"
#include "harness/app/trace/server_log.h"
#include "harness/app/trace/statement.h"

namespace faultline::harness {
namespace {

bool was_received_twice(const AppTrace& trace, const FedRecord& input) {
  Steps steps;
  for (const std::shared_ptr<ServerLog>& log : trace.logs) log->add_steps(trace, {}, &input, steps);
  return std::ranges::count(steps, Step::Action::received, &Step::action) > 1;
}

/// Returns whether a number has risen within the same text, as in "attempt=3", or a flag is now
/// set.
bool has_grown(const Mismatch& change, const std::string& member) {
  const std::string usual = members_of(*change.expected)[member];
  const std::string now = members_of(*change.written)[member];
  if (now == "true") return usual.empty() || usual == "null" || usual == "false";

  static const RE2 number(R"((\D*?)(-?\d+(?:\.\d+)?)(\D*))");
  std::array<std::string, 4> words;
  double before = 0;
  double after = 0;
  if (!RE2::FullMatch(now, number, &words[0], &after, &words[1])) return false;
  if (!usual.empty() && usual != "null" &&
      !RE2::FullMatch(usual, number, &words[2], &before, &words[3]))
    return false;
  return words[0] == words[2] && words[1] == words[3] && after > before;
}

bool has_only_grown(const Mismatch& change) {
  return std::ranges::all_of(change.members, std::bind_front(has_grown, std::cref(change)));
}

/// A second record for an input counts as a changed form of the expected one, if it has only grown.
std::optional<Mismatch> change_in(const Mismatch& one, const Expectation& expectation) {
  if (one.kind == Mismatch::Kind::changed) return one;
  if (one.kind != Mismatch::Kind::unexpected || one.written->inputs.empty()) return std::nullopt;

  for (const checkers::OutputRecord& usual : expectation.records) {
    if (usual.topic != one.written->topic || usual.inputs != one.written->inputs) continue;
    Mismatch change{one.kind, usual, one.written, changed_members(usual, *one.written)};
    if (has_only_grown(change)) return change;
  }
  return std::nullopt;
}

bool is_for_work(const ServerCall& call) {
  return call.kind != nullptr && call.kind->purpose != Purpose::fetch && !call.handles_input;
}

/// Returns the calls without a response, or with an error that the baseline does not have.
std::vector<const ServerCall*> failed_calls(const AppTrace& control, const AppTrace& baseline) {
  std::set<std::string_view> usual{""};
  for (const ServerCall& call : baseline.calls) usual.insert(call.error);
  std::vector<const ServerCall*> failed;
  for (const ServerCall& call : control.calls) {
    if (is_for_work(call) && (!usual.contains(call.error) || !call.responded))
      failed.push_back(&call);
  }
  return failed;
}

/// A call may have no id, so a repetition shows only in the number of such calls that succeed.
bool was_repeated(const ServerCall& failed, const AppTrace& control, const AppTrace& baseline) {
  const auto is_same = [&](const ServerCall& call) {
    return call.inputs == failed.inputs && call.kind == failed.kind && call.error.empty() &&
           call.responded && statement_of(call) == statement_of(failed);
  };
  return std::ranges::count_if(control.calls, is_same) >=
         std::ranges::count_if(baseline.calls, is_same);
}

}  // namespace

void learn_from_control(const AppTrace& control, Excuse event, Expectation& expectation) {
  ENSURE(event == Excuse::delay || event == Excuse::redelivery);
  const Program& program = expectation.program;
  const AppTrace& baseline = *expectation.baseline;
  const std::vector<Mismatch> mismatches = mismatches_of(control, expectation);
  if (mismatches.empty()) return;

  std::set<std::size_t> redelivered;
  for (const FedRecord& input : control.input) {
    if (was_received_twice(control, input))
      redelivered.insert(input.inputs.begin(), input.inputs.end());
  }
  const auto is_redelivered = [&](const std::vector<std::size_t>& inputs) {
    return std::ranges::find_first_of(inputs, redelivered) != inputs.end();
  };
  const bool has_restarted = std::ssize(control.starts) > program.count;
  const std::vector<const ServerCall*> failed = failed_calls(control, baseline);
  const auto is_retried = [&](const ServerCall* one) {
    return is_redelivered(one->inputs) || was_repeated(*one, control, baseline);
  };
  // A program that goes on without the result of a call writes a wrong value.
  if (!has_restarted && !std::ranges::all_of(failed, is_retried)) return;

  const auto is_changed = [](const Mismatch& one) { return one.kind == Mismatch::Kind::changed; };
  const bool is_only_delay = event == Excuse::delay && program.count == 1 && !has_restarted &&
                             redelivered.empty() && failed.empty() &&
                             std::ranges::all_of(mismatches, is_changed);
  if (program.guarantee != checkers::Guarantee::at_least_once && !is_only_delay) return;

  // The traffic does not show whether the program has still waited for a late response.
  const auto may_have_expired = [](const ServerCall& call) {
    return is_for_work(call) && call.responded && *call.responded - call.sent >= 1s;
  };
  const bool may_have_failed =
      !failed.empty() || std::ranges::any_of(control.calls, may_have_expired);
  const bool may_only_grow = !is_only_delay || may_have_failed;

  for (const Mismatch& one : mismatches) {
    if (one.is_extra() && may_have_failed) continue;  // It may be the report of that error.
    const std::optional<Mismatch> change = change_in(one, expectation);
    if (!change || (may_only_grow && !has_only_grown(*change))) continue;
    const MemberChange learned{
        is_redelivered(change->expected->inputs) ? Excuse::redelivery : event, may_only_grow};

    for (const std::string& member : change->members) {
      if (member == whole_value) continue;
      const auto known = expectation.varying.insert({{one.written->topic, member}, learned}).first;
      if (!may_only_grow || (known->second.may_only_grow && learned.excuse == Excuse::delay))
        known->second = learned;
    }
  }
}

std::optional<Excuse> excuse_of_controls(const Mismatch& one, const Expectation& expectation) {
  std::optional<Excuse> excuse;
  for (const std::string& member : one.members) {
    const auto found = expectation.varying.find({one.record().topic, member});
    if (found == expectation.varying.end()) return std::nullopt;
    if (found->second.may_only_grow && !has_grown(one, member)) return std::nullopt;
    excuse = std::max(excuse, std::optional(found->second.excuse));
  }
  return excuse;
}

}  // namespace faultline::harness
