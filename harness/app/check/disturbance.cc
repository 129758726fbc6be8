#include "harness/app/check/disturbance.h"
#include "harness/app/check/baselines.h"

#include <algorithm>

namespace faultline::harness {
namespace {

using checkers::OutputRecord;

const FedRecord* bad_input_in(const AppTrace& trace) {
  const std::optional<std::size_t> bad = trace.disturbance.bad_input;
  const auto found = std::ranges::find_if(
      trace.input, [&](const FedRecord& one) { return bad && one.inputs == std::vector{*bad}; });
  return found == trace.input.end() ? nullptr : &*found;
}

class DisturbedRun {
 public:
  DisturbedRun(const AppTrace& trace, const Expectation& expectation, const Difference& difference)
      : disturbance_(trace.disturbance),
        compares_rows_(expectation.program.guarantee == checkers::Guarantee::last_value &&
                       !disturbance_.affects_key) {
    const InputIds& ids = trace.identity.input_ids();
    for (const auto& [input, key] : ids.keys) {
      if (!ids.keyless.contains(input)) input_keys_.insert(key);
    }
    for (const OutputRecord& record : expectation.records) {
      if (keys_of(record).empty()) with_own_keys_.insert(record.topic);
    }
    if (disturbance_.bad_input) find_affected(trace);

    for (const std::size_t index : difference.records.unexpected) {
      const OutputRecord& record = trace.output[index];
      with_changes_.insert(record.topic);
      changed_keys_.emplace(record.topic, record.key);
      for (const std::size_t input : record.inputs) changed_inputs_.emplace(record.topic, input);
    }
  }

  /// Only a bad record that cannot be read cannot rightly change other rows. Under other guarantees
  /// than last-value, rows may also show the offsets of their input, which the bad record shifts.
  bool compares_rows() const { return compares_rows_; }

  /// Returns whether the record is known to come from the bad record or to depend on it.
  bool is_affected(const OutputRecord& record) const {
    if (record.inputs.empty()) return has_affected_key(record);
    return std::ranges::any_of(record.inputs,
                               [this](std::size_t one) { return affected_.contains(one); });
  }

  /// Returns whether the output has the keys of the input, and the record has another key than the
  /// bad one.
  bool has_other_key(const OutputRecord& record) const {
    return !disturbance_.has_moved_input() && !with_own_keys_.contains(record.topic) &&
           !keys_of(record).empty() && !has_affected_key(record);
  }

  bool is_of_other_input(const OutputRecord& record) const {
    return record.inputs.empty() ? has_other_key(record) : !is_affected(record);
  }

  /// Returns whether an unexpected record may be this missing one with other values.
  bool may_have_changed(const OutputRecord& missing) const {
    if (disturbance_.has_moved_input()) return with_changes_.contains(missing.topic);
    if (missing.inputs.empty()) return changed_keys_.contains({missing.topic, missing.key});
    return std::ranges::any_of(missing.inputs, [&](std::size_t input) {
      return changed_inputs_.contains({missing.topic, input});
    });
  }

 private:
  /// Returns the keys of the input that the record belongs to. A row has such a key in a column.
  std::vector<std::string_view> keys_of(const OutputRecord& record) const {
    if (input_keys_.contains(record.key)) return {record.key};
    std::vector<std::string_view> keys;
    if (!compares_rows()) return keys;
    for (std::string_view rest : {std::string_view(record.key), std::string_view(record.id)}) {
      for (std::size_t quote = rest.find('"'); quote != std::string_view::npos;) {
        rest.remove_prefix(quote + 1);
        quote = rest.find('"');
        if (input_keys_.contains(rest.substr(0, quote))) keys.push_back(rest.substr(0, quote));
      }
    }
    return keys;
  }

  bool has_affected_key(const OutputRecord& record) const {
    return std::ranges::any_of(
        keys_of(record), [this](std::string_view key) { return affected_keys_.contains(key); });
  }

  // A record may also concern a key that its value names, as a transfer does.
  void find_affected(const AppTrace& trace) {
    const InputIds& ids = trace.identity.input_ids();
    const FedRecord* bad = bad_input_in(trace);
    affected_.insert(*disturbance_.bad_input);
    for (const std::string_view key : input_keys_) {
      const bool is_named = bad != nullptr && bad->value.find(key) != std::string::npos;
      if (is_named || key == ids.keys.at(*disturbance_.bad_input)) affected_keys_.insert(key);
    }
    for (const auto& [input, key] : ids.keys) {
      if (disturbance_.affects_key && affected_keys_.contains(key)) affected_.insert(input);
    }
  }

  const Disturbance& disturbance_;
  const bool compares_rows_;
  std::set<std::string_view> input_keys_;
  std::set<std::size_t> affected_;
  std::set<std::string_view> affected_keys_;
  std::set<std::string_view> with_own_keys_;  // This set and the next have outputs.
  std::set<std::string_view> with_changes_;
  std::set<std::pair<std::string_view, std::string_view>> changed_keys_;
  std::set<std::pair<std::string_view, std::size_t>> changed_inputs_;
};

}  // namespace

bool has_no_output_after_bad_input(const AppTrace& trace) {
  const FedRecord* bad = bad_input_in(trace);
  if (bad == nullptr) return false;

  const std::set<std::size_t> with_output = inputs_with_output(trace);
  return std::ranges::none_of(trace.input, [&](const FedRecord& one) {
    return one.receipt.queue == bad->receipt.queue &&
           one.receipt.position > bad->receipt.position && !one.inputs.empty() &&
           with_output.contains(one.inputs.front());
  });
}

void set_disturbed_records_aside(const AppTrace& trace, const Expectation& expectation,
                                 Difference& difference) {
  const DisturbedRun run(trace, expectation, difference);
  const Disturbance& disturbance = trace.disturbance;
  const auto keep_if = [&](std::vector<std::size_t>& indices, const std::vector<OutputRecord>& of,
                           const auto& counts) {
    std::erase_if(indices, [&](std::size_t index) {
      if (counts(of[index])) return false;
      difference.is_partial = difference.is_partial || !run.is_affected(of[index]);
      return true;
    });
  };

  checkers::OutputDifference& records = difference.records;
  keep_if(records.lost, difference.required, [&](const OutputRecord& record) {
    return run.is_of_other_input(record) && !run.may_have_changed(record);
  });
  keep_if(records.wrong_last, trace.output, [&](const OutputRecord& record) {
    // A row whose key is the id of one input belongs to that input.
    const bool has_id_as_key = !trace.identity.input_ids().all_in(record.key).empty();
    return (run.has_other_key(record) || (has_id_as_key && !disturbance.has_moved_input())) &&
           !run.is_affected(record);
  });
  const bool allows_duplicates =
      expectation.program.guarantee == checkers::Guarantee::at_least_once;
  keep_if(records.duplicated, trace.output, [&](const OutputRecord& record) {
    return allows_duplicates || (!disturbance.has_second_instance && run.is_of_other_input(record));
  });
  keep_if(records.reordered, trace.output, [&](const OutputRecord& record) {
    return !disturbance.has_moved_input() && run.is_of_other_input(record);
  });

  // A row of another key that should be gone shows that the input which deletes it was lost.
  std::erase_if(records.unexpected, [&](std::size_t index) {
    const OutputRecord& record = trace.output[index];
    return !run.compares_rows() || !run.has_other_key(record) || run.is_affected(record);
  });
}

}  // namespace faultline::harness
