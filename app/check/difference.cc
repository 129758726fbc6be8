#include "app/check/difference.h"

#include <algorithm>

#include <fmt/ranges.h>
#include "app/check/controls.h"
#include "app/check/disturbance.h"
#include "base/check.h"

namespace faultline::harness {
namespace {

using checkers::Guarantee;
using checkers::OutputRecord;
using OutputNames = std::set<std::pair<std::string_view, std::string_view>>;

OutputNames names_in(const std::vector<OutputRecord>& records) {
  OutputNames names;
  for (const OutputRecord& record : records) names.emplace(record.topic, record.id);
  return names;
}

bool is_declared_dead_letter(const Expectation& expectation, const std::string& output) {
  return has_item(expectation.program.dead_letter, output);
}

/// Returns the requests that did not succeed, and have reached no output of any application.
std::set<std::size_t> failed_requests_of(std::span<const TracedApp> applications) {
  std::set<std::size_t> inputs;
  for (const auto& [trace, expectation] : applications) {
    for (const std::size_t input : trace.requests.unconfirmed) {
      if (!expectation.refused.contains(input)) inputs.insert(input);
    }
  }

  for (const auto& [trace, expectation] : applications) {
    if (inputs.empty()) break;
    const OutputNames usual = names_in(expectation.records);
    for (const OutputRecord& record : trace.output) {
      if (!usual.contains({record.topic, record.id})) continue;
      for (const std::size_t input : record.inputs) inputs.erase(input);
    }
  }
  return inputs;
}

enum class DeadLetters : std::uint8_t { declared, all };

void add_dead_letters(const TracedApp& application, DeadLetters which, FailedInputs& failed) {
  const auto& [trace, expectation] = application;
  const Program& program = expectation.program;
  const bool may_have_undeclared = which == DeadLetters::all &&
                                   program.guarantee != Guarantee::last_value &&
                                   program.confirms.empty() && !expectation.empty_outputs.empty();
  if (program.dead_letter.empty() && !may_have_undeclared) return;

  const OutputNames usual = names_in(expectation.records);
  OutputNames dead_letters;
  std::optional<OutputNames::value_type> of_bad_record;
  for (const OutputRecord& record : trace.output) {
    const bool is_declared = is_declared_dead_letter(expectation, record.topic);
    if (!is_declared && !(may_have_undeclared && expectation.empty_outputs.contains(record.topic)))
      continue;
    if (usual.contains({record.topic, record.id})) continue;

    // The bad record's own dead letter has the id of the record that it was made from, or none.
    const std::optional<std::size_t> bad = trace.disturbance.bad_input;
    if (bad && record.inputs.empty() && !of_bad_record) of_bad_record = {record.topic, record.id};
    if (of_bad_record == OutputNames::value_type(record.topic, record.id)) continue;
    if (bad && record.inputs == std::vector{*bad}) continue;

    if (!is_declared) failed.undeclared.insert(record.topic);
    for (const std::size_t input : record.inputs) {
      Excuse& excuse =
          failed.inputs.try_emplace(input, Excuse::undeclared_dead_letter).first->second;
      if (is_declared) excuse = Excuse::dead_letter;
    }
    if (dead_letters.emplace(record.topic, record.id).second && record.inputs.empty())
      ++failed.dead_letters_without_id;
  }
  failed.dead_letters += dead_letters.size();
}

void add_exhausted(const InputTrace& trace, FailedInputs& failed) {
  for (const FedRecord& record : trace.input) {
    if (!record.is_exhausted) continue;
    ++failed.exhausted;
    for (const std::size_t input : record.inputs)
      failed.inputs.try_emplace(input, Excuse::exhausted);
  }
}

FailedInputs collect_failed(std::span<const TracedApp> applications, std::size_t index,
                            DeadLetters which) {
  const Expectation& expectation = applications[index].expectation;
  if (expectation.is_baseline()) return {};

  FailedInputs failed;
  for (const std::size_t upstream : expectation.upstream) {
    add_dead_letters(applications[upstream], which, failed);
    add_exhausted(applications[upstream].trace, failed);
  }
  for (const std::size_t input : failed_requests_of(applications)) {
    failed.inputs.insert_or_assign(input, Excuse::failed_request);
    ++failed.unconfirmed;
  }
  return failed;
}

/// Each rule looks at one mismatch, and the first that applies gives its excuse.
class Excuser {
 public:
  Excuser(const AppTrace& trace, const Expectation& expectation, FailedInputs failed,
          std::span<const Mismatch> all)
      : trace_(trace),
        expectation_(expectation),
        guarantee_(expectation.program.guarantee),
        failed_(std::move(failed)) {
    if (trace.disturbance.is_any()) disturbed_.emplace(trace, expectation, all);
  }

  void excuse(Mismatch& one) {
    for (const auto rule :
         {&Excuser::as_dead_letter, &Excuser::by_guarantee, &Excuser::by_own_input,
          &Excuser::by_count, &Excuser::by_control_run, &Excuser::by_disturbance,
          &Excuser::by_unset_time, &Excuser::by_other_input, &Excuser::by_aborted_input}) {
      if (!one.excuse) one.excuse = (this->*rule)(one);
    }
    if (one.excuse == Excuse::undeclared_dead_letter && one.subject.empty())
      one.subject = *failed_.undeclared.begin();
  }

 private:
  // A dead letter may be written twice. An extra record in an output that may hold dead letters
  // needs the user's word.
  std::optional<Excuse> as_dead_letter(Mismatch& one) {
    const std::string& output = one.record().topic;
    if (one.is_extra() && is_declared_dead_letter(expectation_, output)) return Excuse::dead_letter;
    if (!one.is_extra() || guarantee_ != Guarantee::exactly_once ||
        !failed_.undeclared.contains(output))
      return std::nullopt;
    one.subject = output;
    return Excuse::undeclared_dead_letter;
  }

  std::optional<Excuse> by_guarantee(Mismatch& one) {
    return one.is_extra() && guarantee_ == Guarantee::at_least_once
               ? std::optional(Excuse::at_least_once)
               : std::nullopt;
  }

  // A request that has failed may leave a row in any state, but must not be processed twice.
  std::optional<Excuse> by_own_input(Mismatch& one) {
    if (one.kind == Mismatch::Kind::duplicated) return std::nullopt;
    for (const std::size_t input : one.record().inputs) {
      if (failed_.inputs.contains(input)) return failed_.inputs.at(input);
    }
    return std::nullopt;
  }

  // Records and dead letters without an id are matched by their number. A number cannot tell which
  // last value has changed.
  std::optional<Excuse> by_count(Mismatch& one) {
    if (one.kind != Mismatch::Kind::absent || guarantee_ == Guarantee::last_value ||
        failed_.count() == 0)
      return std::nullopt;
    const OutputRecord& record = *one.expected;
    Excuse excuse = failed_.dead_letters > 0 ? Excuse::dead_letter : Excuse::failed_request;
    if (failed_.exhausted == failed_.count()) excuse = Excuse::exhausted;
    if (!failed_.undeclared.empty()) excuse = Excuse::undeclared_dead_letter;

    if (!record.inputs.empty()) {
      if (failed_.dead_letters_without_id == 0) return std::nullopt;
      --failed_.dead_letters_without_id;
      return failed_.inputs[record.inputs.front()] = excuse;
    }

    if (written_.empty()) written_ = names_in(trace_.output);
    if (written_.contains({record.topic, record.id})) return std::nullopt;
    if (++without_id_[record.topic] <= failed_.count()) return excuse;

    // One input may have several records, so more missing ones prove no loss either.
    if (trace_.input.size() <= 1) return Excuse::failed_input;
    one.subject = record.topic;
    return Excuse::untraced_records;
  }

  std::optional<Excuse> by_control_run(Mismatch& one) {
    std::optional<Excuse> excuse;
    for (const std::string& member : one.members) {
      const std::optional<Excuse> own = excuse_of_member(one, member, expectation_);
      if (!own) return std::nullopt;
      excuse = std::max(excuse, own);
    }
    ENSURE(excuse != Excuse::redelivery || guarantee_ == Guarantee::at_least_once);
    if (excuse) one.subject = fmt::format("{}", fmt::join(one.members, "+"));
    return excuse;
  }

  std::optional<Excuse> by_disturbance(Mismatch& one) {
    return disturbed_ ? disturbed_->excuse_for(one) : std::nullopt;
  }

  // A time that only a fault sets can be harmless, as `updated_at` is after a repeated upsert, or
  // wrong, as `cancelled_at` would be. No run shows which.
  std::optional<Excuse> by_unset_time(Mismatch& one) {
    if (one.kind != Mismatch::Kind::changed) return std::nullopt;
    std::map<std::string, std::string> usual = members_of(*one.expected);
    std::map<std::string, std::string> now = members_of(*one.written);
    const auto is_set_now = [&](const std::string& member) {
      return usual[member] == "null" && trace_.identity.is_time(now[member]);
    };
    if (!std::ranges::all_of(one.members, is_set_now)) return std::nullopt;
    one.subject = *one.members.begin();
    return Excuse::unset_time;
  }

  // After an input has failed, the records of the other inputs may rightly differ, as a running
  // balance does. So may a last value that does not quote its inputs, such as a sum.
  std::optional<Excuse> by_other_input(Mismatch& one) {
    const bool may_lack_input =
        guarantee_ == Guarantee::last_value
            ? one.record().inputs.empty() || failed_.dead_letters_without_id > 0
            : one.kind == Mismatch::Kind::changed;
    return failed_.count() > 0 && may_lack_input ? std::optional(Excuse::failed_input)
                                                 : std::nullopt;
  }

  std::optional<Excuse> by_aborted_input(Mismatch& one) {
    const bool is_loss = one.kind == Mismatch::Kind::absent && !expectation_.depends_on_positions;
    return expectation_.output_from_aborted.empty() || is_loss
               ? std::nullopt
               : std::optional(Excuse::aborted_input);
  }

  const AppTrace& trace_;
  const Expectation& expectation_;
  const Guarantee guarantee_;

  FailedInputs failed_;  // Each dead letter without an id excuses one further input.
  std::optional<DisturbedRun> disturbed_;
  OutputNames written_;
  std::map<std::string, std::size_t> without_id_;  // The absent records of each output.
};

}  // namespace

FailedInputs failed_inputs_of(std::span<const TracedApp> applications, std::size_t index) {
  return collect_failed(applications, index, DeadLetters::all);
}

std::vector<const Mismatch*> Difference::failures(Mismatch::Kind kind) const {
  std::vector<const Mismatch*> found;
  for (const Mismatch& one : mismatches) {
    if (one.kind == kind && !one.excuse) found.push_back(&one);
  }
  return found;
}

bool Difference::has_failure() const {
  return std::ranges::any_of(mismatches, [](const Mismatch& one) { return !one.excuse; });
}

std::size_t Difference::count(Excuse excuse) const {
  return static_cast<std::size_t>(std::ranges::count(mismatches, excuse, &Mismatch::excuse));
}

std::size_t Difference::duplicates() const {
  return static_cast<std::size_t>(std::ranges::count_if(mismatches, [](const Mismatch& one) {
    return one.kind == Mismatch::Kind::duplicated &&
           one.excuse.value_or(Excuse::at_least_once) == Excuse::at_least_once;
  }));
}

std::set<Doubt> Difference::doubts() const {
  std::set<Doubt> all;
  for (const Mismatch& one : mismatches) {
    if (one.excuse && is_doubt(*one.excuse)) all.emplace(*one.excuse, one.subject);
  }
  return all;
}

Difference difference_of(const AppTrace& trace, const Expectation& expectation,
                         const FailedInputs& failed) {
  Difference difference{mismatches_of(trace, expectation)};
  // A producer says itself which of its records count.
  Excuser excuser(trace, expectation,
                  expectation.program.confirms.empty() ? failed : FailedInputs(),
                  difference.mismatches);
  for (Mismatch& one : difference.mismatches) excuser.excuse(one);
  return difference;
}

bool has_all_output(std::span<const TracedApp> applications, std::size_t index) {
  const AppTrace& trace = applications[index].trace;
  const Expectation& expectation = applications[index].expectation;
  const FailedInputs failed = collect_failed(applications, index, DeadLetters::declared);
  const Program& program = expectation.program;
  if (expectation.knowledge == Expectation::Knowledge::nothing) return false;
  if (trace.confirmed.size() < expectation.confirmed.size()) return false;

  const bool counts = program.confirms.empty() && program.guarantee != Guarantee::last_value;
  if (counts && failed.count() == 0 && !trace.disturbance.is_any() &&
      trace.output.size() < expectation.records.size())
    return false;
  // The second baseline cannot compare its records yet, because their changing parts are unknown.
  if (counts && expectation.identity.comparisons.empty()) return true;

  // The program can still delete an extra row, but cannot take back a message.
  std::set<std::string_view> with_rows;
  for (const WrittenRecord& record : trace.written) {
    if (record.is_row) with_rows.insert(record.output);
  }

  return std::ranges::none_of(
      difference_of(trace, expectation, failed).mismatches, [&](const Mismatch& one) {
        if (one.excuse) return one.excuse == Excuse::untraced_records;
        return one.expected || (one.is_extra() && (program.guarantee == Guarantee::last_value ||
                                                   with_rows.contains(one.record().topic)));
      });
}

}  // namespace faultline::harness
