#include "harness/app/check/controls.h"

#include <algorithm>
#include "base/check.h"
#include "harness/app/trace/server_log.h"
#include <re2/re2.h>

namespace faultline::harness {
namespace {

bool was_received_twice(const AppTrace& trace, const FedRecord& input) {
  Steps steps;
  for (const std::shared_ptr<ServerLog>& log : trace.logs) log->add_steps(trace, {}, &input, steps);
  return std::ranges::count(steps, Step::Action::received, &Step::action) > 1;
}

/// Returns the first number in a member's value, such as 3 in "attempt=3".
std::optional<double> number_in(const checkers::OutputRecord& record, const std::string& member) {
  static const RE2 number(R"((-?\d+(?:\.\d+)?))");
  double value = 0;
  if (!RE2::PartialMatch(members_of(record)[member], number, &value)) return std::nullopt;
  return value;
}

/// An extra record counts as a changed form of the first expected one of its inputs that differs
/// only in numbers, because the program may also write a record of another kind, such as a warning.
/// If a call has failed, the same goes for a changed record, which may be the report of that error.
std::optional<Mismatch> change_in(const Mismatch& one, const Expectation& expectation,
                                  bool has_failed_call) {
  const auto has_only_numbers = [](const Mismatch& change) {
    return std::ranges::all_of(change.members, [&](const std::string& member) {
      return number_in(*change.expected, member) && number_in(*change.written, member);
    });
  };
  if (one.kind == Mismatch::Kind::changed && (!has_failed_call || has_only_numbers(one)))
    return one;
  if (one.kind != Mismatch::Kind::unexpected || one.written->inputs.empty()) return std::nullopt;

  for (const checkers::OutputRecord& usual : expectation.records) {
    if (usual.topic != one.written->topic || usual.inputs != one.written->inputs) continue;
    Mismatch change{one.kind, usual, one.written, changed_members(usual, *one.written)};
    if (has_only_numbers(change)) return change;
  }
  return std::nullopt;
}

}  // namespace

void ControlRuns::add(const AppTrace& control, Excuse event) {
  ENSURE(event == Excuse::delay || event == Excuse::redelivery);
  const Program& program = expectation_.program;
  const bool has_restarted = std::ssize(control.starts) > program.count;
  const std::vector<Mismatch> mismatches = mismatches_of(control, expectation_);
  if (mismatches.empty()) return;

  std::set<std::size_t> redelivered;
  for (const FedRecord& input : control.input) {
    if (was_received_twice(control, input))
      redelivered.insert(input.inputs.begin(), input.inputs.end());
  }
  const bool has_failed_call = std::ranges::any_of(control.calls, [&](const ServerCall& call) {
    return call.is_write() && (!call.error.empty() || (!call.responded && !has_restarted));
  });
  const auto is_changed = [](const Mismatch& one) { return one.kind == Mismatch::Kind::changed; };
  const bool is_only_delay = event == Excuse::delay && program.count == 1 && !has_restarted &&
                             redelivered.empty() && !has_failed_call &&
                             std::ranges::all_of(mismatches, is_changed);
  if (program.guarantee != checkers::Guarantee::at_least_once && !is_only_delay) return;

  // A restart also takes the program's memory. That shows in records which were not redelivered.
  std::set<OutputMember> changed;
  std::set<OutputMember> forgotten;
  for (const Mismatch& one : mismatches) {
    const std::optional<Mismatch> change = change_in(one, expectation_, has_failed_call);
    if (!change) continue;
    const checkers::OutputRecord& usual = *change->expected;
    const bool is_forgotten =
        has_restarted && std::ranges::find_first_of(usual.inputs, redelivered) == usual.inputs.end();
    for (const std::string& member : change->members) {
      (is_forgotten ? forgotten : changed).emplace(usual.topic, member);
      const bool is_lower = number_in(*change->written, member) < number_in(usual, member);
      if (is_lower && (is_forgotten || !has_restarted))
        (is_forgotten ? reset_ : lowered_).emplace(usual.topic, member);
    }
  }

  for (const OutputMember& member : changed) {
    if (!forgotten.contains(member) && member.second != whole_value) changed_.emplace(member, event);
  }
}

// A redelivery raises a count that the program keeps in memory, but does not explain its reset.
std::map<OutputMember, Excuse> ControlRuns::varying() const {
  std::map<OutputMember, Excuse> members = changed_;
  std::erase_if(members, [this](const auto& one) {
    return reset_.contains(one.first) && !lowered_.contains(one.first);
  });
  return members;
}

}  // namespace faultline::harness
