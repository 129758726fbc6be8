#include "app/check/controls.h"

#include <re2/re2.h>
#include <algorithm>
#include "app/trace/server_log.h"
#include "app/trace/statement.h"
#include "base/check.h"

namespace faultline::harness {
namespace {

bool was_received_twice(const AppTrace& trace, const FedRecord& input) {
  Steps steps;
  for (const std::shared_ptr<ServerLog>& log : trace.logs) log->add_steps(trace, {}, &input, steps);
  return std::ranges::count(steps, Step::Action::received, &Step::action) > 1;
}

/// Returns by how much a number has risen within the same text, as in "attempt=3". A flag that is
/// now set has risen by 1. Returns 0 for any other change.
double rise_of(const Mismatch& change, const std::string& member) {
  const std::string usual = members_of(*change.expected)[member];
  const std::string now = members_of(*change.written)[member];
  const bool was_unset = usual.empty() || usual == "null";
  if (now == "true") return was_unset || usual == "false" ? 1 : 0;

  static const RE2 number(R"((\D*?)(-?\d+(?:\.\d+)?)(\D*))");
  std::array<std::string, 4> words;
  double before = 0;
  double after = 0;
  const bool are_numbers =
      RE2::FullMatch(now, number, &words[0], &after, &words[1]) &&
      (was_unset || RE2::FullMatch(usual, number, &words[2], &before, &words[3]));
  return are_numbers && words[0] == words[2] && words[1] == words[3] ? after - before : 0;
}

/// A second record for an input counts as a changed form of the expected one, if only its numbers
/// differ.
std::optional<Mismatch> change_in(const Mismatch& one, const Expectation& expectation) {
  if (one.kind == Mismatch::Kind::changed) return one;
  if (one.kind != Mismatch::Kind::unexpected || one.written->inputs.empty()) return std::nullopt;

  for (const checkers::OutputRecord& usual : expectation.records) {
    if (usual.topic != one.written->topic || usual.inputs != one.written->inputs) continue;
    Mismatch change{one.kind, usual, one.written, changed_members(usual, *one.written)};
    const auto is_number = [&](const std::string& member) { return rise_of(change, member) != 0; };
    if (std::ranges::all_of(change.members, is_number)) return change;
  }
  return std::nullopt;
}

bool is_for_work(const ServerCall& call) {
  return call.kind != nullptr && call.kind->purpose != Purpose::fetch && !call.handles_input;
}

/// Returns the calls without a response, or with an error that the baseline does not have.
std::vector<const ServerCall*> failed_calls(const WireTrace& control, const WireTrace& baseline) {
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
bool was_repeated(const ServerCall& failed, const WireTrace& control, const WireTrace& baseline) {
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
  const bool is_only_delay = event == Excuse::delay && !has_restarted && redelivered.empty() &&
                             failed.empty() && std::ranges::all_of(mismatches, is_changed);
  if (program.guarantee != checkers::Guarantee::at_least_once &&
      (!is_only_delay || program.count > 1))
    return;

  // The traffic does not show whether the program has still waited for a late response.
  const auto may_have_expired = [](const ServerCall& call) {
    return is_for_work(call) && call.responded && *call.responded - call.sent >= 1s;
  };
  const bool may_have_failed =
      !failed.empty() || std::ranges::any_of(control.calls, may_have_expired);

  std::map<OutputMember, MemberChange> learned;
  std::set<OutputMember> reset;  // These have fallen otherwise than a countdown of attempts does.
  for (const Mismatch& one : mismatches) {
    if (one.is_extra() && may_have_failed) continue;  // It may be the report of that error.
    const std::optional<Mismatch> change = change_in(one, expectation);
    if (!change) continue;

    const bool is_repeated = is_redelivered(change->expected->inputs);
    for (const std::string& name : change->members) {
      const OutputMember member{one.written->topic, name};
      const double rise = rise_of(*change, name);
      MemberChange& seen = learned[member];
      if (is_repeated || event == Excuse::redelivery) seen.excuse = Excuse::redelivery;
      seen.rises = seen.rises || rise > 0;
      seen.falls = seen.falls || rise < 0;
      if (rise < 0 && (rise != -1 || (has_restarted && !is_repeated))) reset.insert(member);
    }
  }

  for (const auto& [member, seen] : learned) {
    const bool is_free = is_only_delay && !may_have_failed;
    const bool falls = seen.falls && !reset.contains(member);
    if (member.second == whole_value || !(is_free || seen.rises || falls)) continue;
    MemberChange& known = expectation.varying.insert({member, {seen.excuse}}).first->second;
    known = {std::min(known.excuse, seen.excuse), known.rises || seen.rises, known.falls || falls,
             known.is_free || is_free};
  }
}

std::optional<Excuse> excuse_of_member(const Mismatch& one, const std::string& member,
                                       const Expectation& expectation) {
  const auto found = expectation.varying.find({one.record().topic, member});
  if (found == expectation.varying.end()) return std::nullopt;
  const MemberChange& known = found->second;
  const double rise = rise_of(one, member);
  const bool is_alike = known.is_free || (known.rises && rise > 0) || (known.falls && rise < 0);
  return is_alike ? std::optional(known.excuse) : std::nullopt;
}

}  // namespace faultline::harness
