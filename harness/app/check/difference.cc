#include "harness/app/check/difference.h"

#include <algorithm>

#include "base/check.h"
#include "harness/app/check/disturbance.h"
#include "harness/app/records/json.h"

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

bool has_any_input(const OutputRecord& record, const std::set<std::size_t>& inputs) {
  return std::ranges::any_of(record.inputs, [&](std::size_t one) { return inputs.contains(one); });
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

void add_dead_letters(const TracedApp& application, DeadLetters which, Excuses& excuses) {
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

    if (!is_declared) excuses.undeclared.insert(record.topic);
    excuses.inputs.insert(record.inputs.begin(), record.inputs.end());
    if (dead_letters.emplace(record.topic, record.id).second && record.inputs.empty())
      ++excuses.dead_letters_without_id;
  }
  excuses.dead_letters += dead_letters.size();
}

/// Returns the expected records, except those that `excuses` covers or may cover.
std::vector<OutputRecord> unexcused(const AppTrace& trace, const Expectation& expectation,
                                    const Excuses& excuses, std::set<Doubt>& doubts) {
  if (excuses == Excuses()) return expectation.records;

  const std::size_t without_id_max = excuses.dead_letters + excuses.unconfirmed;

  // Records without an id are matched by count. A count cannot tell which last value has changed.
  const bool counts = expectation.program.guarantee != Guarantee::last_value;
  const OutputNames written = names_in(trace.output);
  std::map<std::string_view, std::size_t> without_id;
  std::set<std::size_t> inputs = excuses.inputs;
  const auto is_excused = [&](const OutputRecord& record) {
    if (has_any_input(record, inputs)) return true;
    if (!counts || written.contains({record.topic, record.id})) return false;
    if (record.inputs.empty()) {
      // One input may have several records, so more missing ones prove no loss either.
      if (++without_id[record.topic] > without_id_max && without_id_max > 0)
        doubts.insert(trace.input.size() > 1 ? Doubt{Doubt::Kind::untraced_records, record.topic}
                                             : Doubt{Doubt::Kind::failed_input});
      return without_id_max > 0;
    }
    // Each dead letter without an id excuses one further input.
    return inputs.size() < excuses.inputs.size() + excuses.dead_letters_without_id &&
           inputs.insert(record.inputs.front()).second;
  };

  std::vector<OutputRecord> required;
  for (const OutputRecord& record : expectation.records) {
    if (!is_excused(record)) required.push_back(record);
  }
  return required;
}

/// A record is expected once for each process that has confirmed it. A confirmation does not name a
/// topic.
std::vector<OutputRecord> confirmed_records(const AppTrace& trace, const Expectation& expectation) {
  std::map<std::string_view, const OutputRecord*> known;
  for (const OutputRecord& record : expectation.records) known.emplace(record.id, &record);

  std::vector<OutputRecord> required;
  for (const auto& [start, id] : trace.confirmed) {
    const auto found = known.find(id);
    required.push_back(found == known.end()
                           ? OutputRecord{/*topic=*/"", /*key=*/"", id, id}
                           : OutputRecord{"", found->second->key, id, found->second->value});
  }
  return required;
}

/// Returns the confirmed records that appear after a later record with the same key. A record that
/// was confirmed only after a restart has no ordering guarantee.
std::vector<std::size_t> confirmed_out_of_order(const AppTrace& trace,
                                                const Expectation& expectation) {
  std::set<std::string_view> ids;
  for (const auto& [start, id] : trace.confirmed) {
    if (start == trace.confirmed.begin()->first) ids.insert(id);
  }
  std::vector<OutputRecord> in_order = expectation.records;
  std::erase_if(in_order, [&](const OutputRecord& record) { return !ids.contains(record.id); });
  return compare_output({Guarantee::at_least_once, true, in_order, in_order}, trace.output)
      .reordered;
}

// A restarted producer begins again with its first record, so each process may write each record.
Difference difference_of_confirmed(const AppTrace& trace, const Expectation& expectation) {
  const Program& program = expectation.program;
  std::map<std::string_view, std::size_t> copies;
  for (const OutputRecord& record : expectation.records) ++copies[record.id];

  // An endless producer may write records beyond the end of the baseline.
  std::size_t most_copies = 1;
  for (const auto& [id, count] : copies) most_copies = std::max(most_copies, count);
  std::vector<OutputRecord> written;
  for (const OutputRecord& record : trace.output) {
    written.push_back({"", "", record.id});
    copies.try_emplace(record.id, most_copies);
  }

  const std::size_t instances =
      std::min(trace.starts.size(), static_cast<std::size_t>(program.count));
  const std::size_t restarts = program.reads.empty() ? trace.starts.size() - instances : 0;
  std::vector<OutputRecord> permitted;
  for (const auto& [id, count] : copies)
    permitted.insert(permitted.end(), count * (1 + restarts), {"", "", std::string(id)});

  Difference difference{confirmed_records(trace, expectation), {}, {}};
  difference.records =
      compare_output({program.guarantee, false, difference.required, permitted}, written);
  if (program.ordered) difference.records.reordered = confirmed_out_of_order(trace, expectation);
  return difference;
}

/// Returns a member that has a time in `written` and is null in `expected`, if the two differ in
/// nothing but such members.
std::optional<std::string> time_set_in(const OutputRecord& written, const OutputRecord& expected,
                                       const Identity& identity) {
  const auto members_of = [](std::string_view id) {
    const JsonValue json = parse_json(id.substr(std::min(id.find('{'), id.size())));
    return json.is_object() ? json.flatten() : JsonValue::object();
  };
  const JsonValue now = members_of(written.id);
  const JsonValue usual = members_of(expected.id);
  if (written.key != expected.key || now.size() != usual.size()) return std::nullopt;

  std::optional<std::string> found;
  for (const auto& member : now.items()) {
    if (!usual.contains(member.key())) return std::nullopt;
    if (usual[member.key()] == member.value()) continue;
    if (!usual[member.key()].is_null() || !identity.is_time(plain_text_of(member.value())))
      return std::nullopt;
    found = member.key();
  }
  return found;
}

// A time that only a fault sets can be harmless, as `updated_at` is after a repeated upsert, or
// wrong, as `cancelled_at` would be. No run shows which.
void doubt_unset_times(const AppTrace& trace, Difference& difference) {
  constexpr std::size_t pairs_max = 100'000;
  checkers::OutputDifference& records = difference.records;
  const auto is_doubtful = [&](const OutputRecord& written, const OutputRecord& expected) {
    if (written.topic != expected.topic || written.inputs != expected.inputs) return false;
    const std::optional<std::string> member = time_set_in(written, expected, trace.identity);
    if (member) difference.doubts.insert({Doubt::Kind::unset_time, *member});
    return member.has_value();
  };

  std::map<std::pair<std::string_view, std::string_view>, const OutputRecord*> last_of_key;
  for (const OutputRecord& record : difference.required) {
    if (!records.wrong_last.empty()) last_of_key[{record.topic, record.key}] = &record;
  }
  std::erase_if(records.wrong_last, [&](std::size_t index) {
    const OutputRecord& written = trace.output[index];
    return is_doubtful(written, *last_of_key.at({written.topic, written.key}));
  });

  if (records.lost.size() * records.unexpected.size() > pairs_max) return;
  std::erase_if(records.lost, [&](std::size_t missing) {
    const auto instead = std::ranges::find_if(records.unexpected, [&](std::size_t index) {
      return is_doubtful(trace.output[index], difference.required[missing]);
    });
    if (instead == records.unexpected.end()) return false;
    records.unexpected.erase(instead);
    return true;
  });
}

// After an input has failed, the records of the other inputs may rightly differ, as a running
// balance does.
void doubt_changed_records(const AppTrace& trace, Difference& difference) {
  checkers::OutputDifference& records = difference.records;
  using Origin = std::pair<std::string_view, std::vector<std::size_t>>;
  std::multimap<Origin, std::size_t> unexpected;
  for (const std::size_t index : records.unexpected) {
    const OutputRecord& record = trace.output[index];
    if (!record.inputs.empty()) unexpected.insert({{record.topic, record.inputs}, index});
  }

  std::set<std::size_t> replacements;
  std::erase_if(records.lost, [&](std::size_t missing) {
    const OutputRecord& record = difference.required[missing];
    const auto instead = unexpected.extract({record.topic, record.inputs});
    return instead && replacements.insert(instead.mapped()).second;
  });
  std::erase_if(records.unexpected,
                [&](std::size_t index) { return replacements.contains(index); });
  if (!replacements.empty()) difference.doubts.insert({Doubt::Kind::failed_input});
}

Excuses collect_excuses(std::span<const TracedApp> applications, std::size_t index,
                        DeadLetters which) {
  const Expectation& expectation = applications[index].expectation;
  if (expectation.is_baseline()) return {};

  Excuses excuses;
  for (const std::size_t upstream : expectation.upstream)
    add_dead_letters(applications[upstream], which, excuses);

  std::set<std::size_t> failed = failed_requests_of(applications);
  excuses.unconfirmed = failed.size();
  excuses.inputs.merge(failed);
  return excuses;
}

}  // namespace

Excuses excuses_of(std::span<const TracedApp> applications, std::size_t index) {
  return collect_excuses(applications, index, DeadLetters::all);
}

Difference difference_of(const AppTrace& trace, const Expectation& expectation,
                         const Excuses& excuses) {
  const Program& program = expectation.program;
  if (!program.confirms.empty()) return difference_of_confirmed(trace, expectation);

  Difference difference;
  difference.required = unexcused(trace, expectation, excuses, difference.doubts);
  checkers::OutputDifference& records = difference.records;
  records = compare_output(
      {program.guarantee, program.ordered, difference.required, expectation.records}, trace.output);
  ENSURE(records.lost.size() <= difference.required.size());

  // A dead letter may be written twice, and a request that has failed may leave a row in any state.
  const auto is_dead_letter = [&](std::size_t index) {
    const std::string& output = trace.output[index].topic;
    return is_declared_dead_letter(expectation, output) || excuses.undeclared.contains(output);
  };
  const auto is_of_excused_input = [&](std::size_t index) {
    return has_any_input(trace.output[index], excuses.inputs);
  };
  if (trace.disturbance.is_any()) set_disturbed_records_aside(trace, expectation, difference);
  std::erase_if(records.duplicated, is_dead_letter);
  std::erase_if(records.unexpected, is_dead_letter);
  std::erase_if(records.unexpected, is_of_excused_input);
  std::erase_if(records.wrong_last, is_of_excused_input);
  doubt_unset_times(trace, difference);
  if (excuses.unconfirmed + excuses.dead_letters > 0) doubt_changed_records(trace, difference);

  // An extra record in such an output, or a missing one elsewhere, needs the user's word.
  for (const std::string& output : excuses.undeclared) {
    const bool is_affected =
        program.guarantee == Guarantee::exactly_once ||
        compare_output({program.guarantee, false, expectation.records, expectation.records},
                       trace.output)
                .lost.size() > records.lost.size();
    if (is_affected) difference.doubts.insert({Doubt::Kind::undeclared_dead_letter, output});
  }

  // A value that does not quote its inputs, such as a sum, may lack an input that has failed.
  if (program.guarantee == Guarantee::last_value &&
      excuses.unconfirmed + excuses.dead_letters > 0) {
    const auto may_lack_input = [&](const OutputRecord& record) {
      return record.inputs.empty() || excuses.dead_letters_without_id > 0;
    };
    const auto of_written = [&](std::size_t index) { return may_lack_input(trace.output[index]); };
    const auto of_required = [&](std::size_t index) {
      return may_lack_input(difference.required[index]);
    };
    const std::size_t doubtful = std::erase_if(records.wrong_last, of_written) +
                                 std::erase_if(records.unexpected, of_written) +
                                 std::erase_if(records.lost, of_required);
    if (doubtful > 0) difference.doubts.insert({Doubt::Kind::failed_input});
  }

  if (!expectation.output_from_aborted.empty()) {
    difference.doubts.insert({Doubt::Kind::aborted_input});
    checkers::OutputDifference only_losses;
    if (!expectation.depends_on_positions) only_losses.lost = std::move(records.lost);
    records = std::move(only_losses);
  }
  return difference;
}

bool has_all_output(std::span<const TracedApp> applications, std::size_t index) {
  const AppTrace& trace = applications[index].trace;
  const Expectation& expectation = applications[index].expectation;
  const Excuses excuses = collect_excuses(applications, index, DeadLetters::declared);
  const Program& program = expectation.program;
  if (expectation.knowledge == Expectation::Knowledge::nothing) return false;
  if (trace.confirmed.size() < expectation.confirmed.size()) return false;

  const bool counts = program.confirms.empty() && program.guarantee != Guarantee::last_value;
  if (counts && excuses == Excuses() && !trace.disturbance.is_any() &&
      trace.output.size() < expectation.records.size())
    return false;
  // The second baseline cannot compare its records yet, because their changing parts are unknown.
  if (counts && expectation.identity.comparisons.empty()) return true;

  const Difference difference = difference_of(trace, expectation, excuses);
  const checkers::OutputDifference& records = difference.records;
  if (std::ranges::count(difference.doubts, Doubt::Kind::untraced_records, &Doubt::kind) > 0)
    return false;
  if (!records.lost.empty() || !records.wrong_last.empty()) return false;
  if (program.guarantee == Guarantee::last_value) return records.unexpected.empty();
  if (program.guarantee == Guarantee::at_least_once || !program.confirms.empty()) return true;

  // The program can still delete an extra row, but cannot take back a message.
  std::set<std::string_view> with_rows;
  for (const WrittenRecord& record : trace.written) {
    if (record.is_row) with_rows.insert(record.output);
  }
  const auto is_row = [&](std::size_t extra) {
    return with_rows.contains(trace.output[extra].topic);
  };
  return std::ranges::none_of(records.duplicated, is_row) &&
         std::ranges::none_of(records.unexpected, is_row);
}

}  // namespace faultline::harness
