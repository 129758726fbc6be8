#include "harness/app/check/controls.h"

#include <algorithm>
#include "base/check.h"
#include "harness/app/trace/server_log.h"

namespace faultline::harness {
namespace {

bool was_received_twice(const AppTrace& trace, const FedRecord& input) {
  Steps steps;
  for (const std::shared_ptr<ServerLog>& log : trace.logs) log->add_steps(trace, {}, &input, steps);
  return std::ranges::count(steps, Step::Action::received, &Step::action) > 1;
}

/// Returns the members in which an extra record differs from the expected one of its inputs. Only
/// numbers count, because the program may also write a record of another kind, such as a warning.
std::set<std::string> numbers_changed_in(const checkers::OutputRecord& extra,
                                         const Expectation& expectation) {
  for (const checkers::OutputRecord& usual : expectation.records) {
    if (usual.topic != extra.topic || usual.inputs != extra.inputs || extra.inputs.empty())
      continue;
    std::map<std::string, std::string> values = members_of(usual);
    std::set<std::string> members = changed_members(usual, extra);
    const auto is_number = [&](const std::string& member) {
      return values[member].find_first_of("0123456789") != std::string::npos;
    };
    if (std::ranges::all_of(members, is_number)) return members;
  }
  return {};
}

}  // namespace

void learn_from_control(const AppTrace& control, Excuse event, Expectation& expectation) {
  ENSURE(event == Excuse::delay || event == Excuse::redelivery);
  const Program& program = expectation.program;
  const bool has_restarted = std::ssize(control.starts) > program.count;
  const std::vector<Mismatch> mismatches = mismatches_of(control, expectation);
  if (mismatches.empty()) return;

  std::set<std::size_t> redelivered;
  for (const FedRecord& input : control.input) {
    if (was_received_twice(control, input))
      redelivered.insert(input.inputs.begin(), input.inputs.end());
  }
  const auto has_failed = [](const ServerCall& call) {
    return !call.is_idle && (!call.responded || !call.error.empty());
  };
  const auto is_changed = [](const Mismatch& one) { return one.kind == Mismatch::Kind::changed; };
  const bool is_only_delay = event == Excuse::delay && program.count == 1 && !has_restarted &&
                             redelivered.empty() &&
                             std::ranges::none_of(control.calls, has_failed) &&
                             std::ranges::all_of(mismatches, is_changed);
  if (program.guarantee != checkers::Guarantee::at_least_once && !is_only_delay) return;

  // A restart also takes the program's memory. That shows in records which were not redelivered.
  std::set<std::pair<std::string, std::string>> varying;
  std::set<std::pair<std::string, std::string>> forgotten;
  for (const Mismatch& one : mismatches) {
    const checkers::OutputRecord& record = one.record();
    const bool is_redelivered =
        std::ranges::find_first_of(record.inputs, redelivered) != record.inputs.end();
    for (const std::string& member : one.kind == Mismatch::Kind::unexpected
                                         ? numbers_changed_in(record, expectation)
                                         : one.members)
      (has_restarted && !is_redelivered ? forgotten : varying).emplace(record.topic, member);
  }

  for (const auto& member : varying) {
    if (!forgotten.contains(member) && member.second != whole_value)
      expectation.varying.emplace(member, event);
  }
}

}  // namespace faultline::harness
