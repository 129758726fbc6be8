#include "app/check/disturbance.h"
#include "app/check/baselines.h"
#include "app/trace/trace_view.h"

#include <algorithm>

namespace faultline::harness {
namespace {

using checkers::OutputRecord;

const FedRecord* bad_input_in(TraceView<const RunTrace, const InputTrace> trace) {
  const std::optional<std::size_t> bad = trace.run().disturbance.bad_input;
  const auto found = std::ranges::find_if(trace.inputs().input, [&](const FedRecord& one) {
    return bad && one.inputs == std::vector{*bad};
  });
  return found == trace.inputs().input.end() ? nullptr : &*found;
}

}  // namespace

bool has_no_output_after_bad_input(
    TraceView<const RunTrace, const InputTrace, const OutputTrace> trace) {
  const FedRecord* bad = bad_input_in(trace);
  if (bad == nullptr) return false;

  const std::set<std::size_t> with_output = inputs_with_output(trace.outputs());
  return std::ranges::none_of(trace.inputs().input, [&](const FedRecord& one) {
    return one.receipt.queue == bad->receipt.queue &&
           one.receipt.position > bad->receipt.position && !one.inputs.empty() &&
           with_output.contains(one.inputs.front());
  });
}

bool has_kept_bad_input(TraceView<const RunTrace, const OutputTrace> trace,
                        const Program& program) {
  return std::ranges::any_of(trace.outputs().output, [&](const OutputRecord& record) {
    return std::ranges::count(record.inputs, trace.run().disturbance.bad_input) > 0 &&
           has_item(program.dead_letter, record.topic);
  });
}

DisturbedRun::DisturbedRun(const AppTrace& trace, const Expectation& expectation,
                           std::span<const Mismatch> all)
    : trace_(trace),
      disturbance_(trace.disturbance),
      is_last_value_(expectation.program.guarantee == checkers::Guarantee::last_value),
      lacks_dead_letter_(expectation.program.keeps_refused &&
                         !has_kept_bad_input(trace, expectation.program)),
      compares_rows_(is_last_value_ && !disturbance_.affects_key) {
  const InputIds& ids = trace.identity.input_ids();
  for (const auto& [input, key] : ids.keys) {
    if (!ids.keyless.contains(input)) input_keys_.insert(key);
  }
  for (const OutputRecord& record : expectation.records) {
    if (keys_of(record).empty()) with_own_keys_.insert(record.topic);
  }
  if (disturbance_.bad_input) find_affected();

  for (const Mismatch& one : all) {
    if (one.kind != Mismatch::Kind::unexpected) continue;
    with_changes_.insert(one.written->topic);
    changed_keys_.emplace(one.written->topic, one.written->key);
  }
}

// A record may also concern a key that its value names, as a transfer does. A member names keys
// only if it has one in each input, because an amount or a date may equal a short key by chance.
void DisturbedRun::find_affected() {
  const InputIds& ids = trace_.identity.input_ids();
  const std::size_t bad_input = *disturbance_.bad_input;
  affected_.insert(bad_input);
  if (!ids.keyless.contains(bad_input)) affected_keys_.insert(ids.keys.at(bad_input));

  if (!disturbance_.affects_key) return;

  const FedRecord* bad = bad_input_in(trace_);
  for (const auto& [member, value] : members_of({"", "", bad != nullptr ? bad->value : ""})) {
    const auto names_key = [&](const FedRecord& one) {
      const std::map<std::string, std::string> members = members_of({"", "", one.value});
      return one.inputs.empty() || !members.contains(member) ||
             input_keys_.contains(members.at(member));
    };
    if (input_keys_.contains(value) && std::ranges::all_of(trace_.input, names_key))
      affected_keys_.insert(value);
  }

  for (const auto& [input, key] : ids.keys) {
    if (!ids.keyless.contains(input) && affected_keys_.contains(key)) affected_.insert(input);
  }
}

std::vector<std::string> DisturbedRun::keys_of(const Record& record) const {
  if (input_keys_.contains(record.key)) return {record.key};
  std::vector<std::string> keys;
  if (!compares_rows_) return keys;
  for (const Record& part : {Record{"", "", record.key}, record}) {
    for (const auto& [member, value] : members_of(part)) {
      if (member.starts_with('/') && input_keys_.contains(value)) keys.push_back(value);
    }
  }
  return keys;
}

bool DisturbedRun::has_affected_key(const Record& record) const {
  return std::ranges::any_of(
      keys_of(record), [this](const std::string& key) { return affected_keys_.contains(key); });
}

bool DisturbedRun::has_other_key(const Record& record) const {
  return !disturbance_.has_moved_input() && !with_own_keys_.contains(record.topic) &&
         !keys_of(record).empty() && !has_affected_key(record);
}

bool DisturbedRun::counts(const Mismatch& one) const {
  const Record& record = one.written != nullptr ? *one.written : *one.expected;
  const bool has_moved = disturbance_.has_moved_input();
  const bool is_of_other_input = !record.inputs.empty() || has_other_key(record);

  switch (one.kind) {
    case Mismatch::Kind::absent: {
      // An unexpected record may be this one with other values, although no id shows that.
      const bool may_have_changed =
          has_moved ? with_changes_.contains(record.topic)
                    : record.inputs.empty() && changed_keys_.contains({record.topic, record.key});
      return is_of_other_input && !may_have_changed;
    }
    case Mismatch::Kind::changed: {
      // A row whose key is the id of one input belongs to that input.
      const bool has_id_as_key = !trace_.identity.input_ids().all_in(record.key).empty();
      return is_last_value_ && (has_other_key(record) || (has_id_as_key && !has_moved));
    }
    case Mismatch::Kind::duplicated: return !disturbance_.has_second_instance && is_of_other_input;
    case Mismatch::Kind::reordered: return !has_moved && is_of_other_input;
    case Mismatch::Kind::unexpected: break;
  }
  // A row of another key that should be gone shows that the input which deletes it was lost.
  return compares_rows_ && has_other_key(record);
}

std::optional<Excuse> DisturbedRun::excuse_for(const Mismatch& one) const {
  const Record& record = one.written != nullptr ? *one.written : *one.expected;
  if (disturbance_.bad_input && std::ranges::count(record.inputs, *disturbance_.bad_input) > 0) {
    if (lacks_dead_letter_ && one.kind == Mismatch::Kind::absent) return std::nullopt;
    return Excuse::bad_record;
  }

  const auto is_truncated = [this](std::size_t input) {
    return disturbance_.truncated.contains(input);
  };
  if (one.expected && std::ranges::any_of(one.expected->inputs, is_truncated))
    return Excuse::truncated;

  const auto is_affected = [this](std::size_t input) { return affected_.contains(input); };
  if (record.inputs.empty() ? has_affected_key(record)
                            : std::ranges::any_of(record.inputs, is_affected))
    return Excuse::same_key;
  if (counts(one)) return std::nullopt;

  // The program may write anything for a bad record, such as a line in its log.
  return one.kind == Mismatch::Kind::unexpected && disturbance_.bad_input ? Excuse::bad_record
                                                                          : Excuse::untraced;
}

}  // namespace faultline::harness
