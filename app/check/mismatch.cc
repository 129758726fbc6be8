#include "app/check/mismatch.h"

#include <re2/re2.h>
#include <algorithm>
#include "app/records/json.h"
#include "app/trace/trace_view.h"
#include "base/check.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

using checkers::Guarantee;
using checkers::OutputRecord;

// An input with more unexpected records than this is matched with one of the first.
constexpr std::size_t candidates_max = 16;

/// Returns whether an earlier process has written the record to a server, and this one has not had
/// it published again. An idempotent producer confirms such a record, and rightly adds no copy.
bool was_known_to(std::size_t start, const std::string& id, const WireTrace& trace) {
  const RE2 word(R"((^|\W))" + RE2::QuoteMeta(id) + R"((\W|$))", RE2::Latin1);
  bool was_written = false;
  for (const ServerCall& call : trace.calls) {
    const std::string& text = call.data.empty() ? call.text : call.data;
    if (!call.is_write() || text.find(id) == std::string::npos || !RE2::PartialMatch(text, word))
      continue;
    const bool is_duplicate = call.has_taken_effect && !call.has_changed_data;
    if (call.start == start && call.kind == &request_kinds::publish && !is_duplicate) return false;
    was_written = was_written || (call.start < start && call.has_left);
  }
  return was_written;
}

/// A record is expected once for each process that has confirmed it, because a restarted producer
/// would otherwise hide its loss. A confirmation does not name a topic.
std::vector<OutputRecord> confirmed_records(TraceView<const ProcessTrace, const WireTrace> trace,
                                            const Expectation& expectation) {
  std::map<std::string_view, const OutputRecord*> known;
  for (const OutputRecord& record : expectation.records) known.emplace(record.id, &record);

  std::vector<OutputRecord> required;
  std::set<std::string_view> ids;
  for (const auto& [start, id] : trace.processes().confirmed) {
    if (!ids.insert(id).second && was_known_to(start, id, trace.wire())) continue;
    const auto found = known.find(id);
    required.push_back(found == known.end()
                           ? OutputRecord{/*topic=*/"", /*key=*/"", id, id}
                           : OutputRecord{"", found->second->key, id, found->second->value});
  }
  return required;
}

/// Returns the confirmed records that appear after a later record with the same key. A record that
/// was confirmed only after a restart has no ordering guarantee.
std::vector<std::size_t> confirmed_out_of_order(
    TraceView<const ProcessTrace, const OutputTrace> trace, const Expectation& expectation) {
  std::set<std::string_view> ids;
  for (const auto& [start, id] : trace.processes().confirmed) {
    if (start == trace.processes().confirmed.begin()->first) ids.insert(id);
  }
  std::vector<OutputRecord> in_order = expectation.records;
  std::erase_if(in_order, [&](const OutputRecord& record) { return !ids.contains(record.id); });
  return compare_output({Guarantee::at_least_once, true, in_order, in_order},
                        trace.outputs().output)
      .reordered;
}

// A restarted producer begins again with its first record, so each process may write each record.
checkers::OutputDifference compare_confirmed(TraceView<const ProcessTrace, const OutputTrace> trace,
                                             const Expectation& expectation,
                                             const std::vector<OutputRecord>& required) {
  const Program& program = expectation.program;
  std::map<std::string_view, std::size_t> copies;
  for (const OutputRecord& record : expectation.records) ++copies[record.id];

  // An endless producer may write records beyond the end of the baseline.
  std::size_t most_copies = 1;
  for (const auto& [id, count] : copies) most_copies = std::max(most_copies, count);
  std::vector<OutputRecord> written;
  for (const OutputRecord& record : trace.outputs().output) {
    written.push_back({"", "", record.id});
    copies.try_emplace(record.id, most_copies);
  }

  const std::size_t instances =
      std::min(trace.processes().starts.size(), static_cast<std::size_t>(program.count));
  const std::size_t restarts =
      program.reads.empty() ? trace.processes().starts.size() - instances : 0;
  std::vector<OutputRecord> permitted;
  for (const auto& [id, count] : copies)
    permitted.insert(permitted.end(), count * (1 + restarts), {"", "", std::string(id)});

  checkers::OutputDifference difference =
      compare_output({program.guarantee, false, required, permitted}, written);
  if (program.ordered) difference.reordered = confirmed_out_of_order(trace, expectation);
  return difference;
}

/// A printed line that quotes an input is often a log message. So it stands for a missing line only
/// if the two differ in nothing but words with digits.
bool may_replace(const Mismatch& absent, const OutputRecord& written,
                 const std::set<std::string>& members) {
  const std::map<std::string, std::string> usual = members_of(*absent.expected);
  return !written.topic.empty() || std::ranges::all_of(members, [&](const std::string& member) {
    return usual.contains(member) &&
           (member.starts_with('/') ||
            usual.at(member).find_first_of("0123456789") != std::string::npos);
  });
}

/// Turns each absent record that has a replacement into a changed one. Returns the replacements.
std::set<const OutputRecord*> find_replacements(std::vector<Mismatch>& absent,
                                                const OutputTrace& trace,
                                                std::span<const std::size_t> unexpected) {
  std::map<std::pair<std::string_view, std::vector<std::size_t>>, std::vector<const OutputRecord*>>
      by_origin;
  for (const std::size_t index : unexpected) {
    const OutputRecord& record = trace.output[index];
    if (!record.inputs.empty()) by_origin[{record.topic, record.inputs}].push_back(&record);
  }

  std::set<const OutputRecord*> replacements;
  for (Mismatch& one : absent) {
    const auto found = by_origin.find({one.expected->topic, one.expected->inputs});
    if (found == by_origin.end()) continue;
    for (const OutputRecord* other :
         std::span(found->second).first(std::min(found->second.size(), candidates_max))) {
      std::set<std::string> members = changed_members(*one.expected, *other);
      const bool is_closer = one.written == nullptr || members.size() < one.members.size();
      if (is_closer && !replacements.contains(other) && may_replace(one, *other, members))
        one = {Mismatch::Kind::changed, one.expected, other, std::move(members)};
    }
    if (one.written != nullptr) replacements.insert(one.written);
  }
  return replacements;
}

}  // namespace

std::map<std::string, std::string> members_of(const OutputRecord& record) {
  // The record's key may precede its value.
  const std::string_view id = record.id;
  const std::size_t brace = std::min(id.find('{'), id.size());
  const JsonValue json = parse_json(id.substr(brace));

  std::map<std::string, std::string> members;
  if (json.is_object()) {
    const JsonValue leaves = json.flatten();
    for (const auto& leaf : leaves.items()) members[leaf.key()] = plain_text_of(leaf.value());
    members["the key"] = id.substr(0, brace);
    return members;
  }

  for (const std::string_view word : list_items(id, " \t,;|"))
    members["word " + std::to_string(members.size() + 1)] = word;
  return members;
}

std::set<std::string> changed_members(const OutputRecord& expected, const OutputRecord& written) {
  const std::map<std::string, std::string> usual = members_of(expected);
  const std::map<std::string, std::string> now = members_of(written);
  const bool is_json = usual.contains("the key");
  if (is_json != now.contains("the key") ||
      (!is_json && (usual.size() != now.size() || usual.size() <= 1)))
    return {std::string(whole_value)};

  std::vector<std::pair<std::string, std::string>> differing;
  std::ranges::set_symmetric_difference(usual, now, std::back_inserter(differing));
  std::set<std::string> members;
  for (const auto& [name, value] : differing)
    members.insert(now.contains(name) ? name : name + " (absent)");
  return members.empty() ? std::set{std::string(whole_value)} : members;
}

std::vector<Mismatch> mismatches_of(
    TraceView<const ProcessTrace, const OutputTrace, const WireTrace> trace,
    const Expectation& expectation) {
  const Program& program = expectation.program;
  const bool confirms = !program.confirms.empty();
  const std::vector<OutputRecord> confirmed =
      confirms ? confirmed_records(trace, expectation) : std::vector<OutputRecord>();
  const std::vector<OutputRecord>& required_records = confirms ? confirmed : expectation.records;
  checkers::OutputDifference records =
      confirms
          ? compare_confirmed(trace, expectation, required_records)
          : compare_output({program.guarantee, program.ordered, required_records, required_records},
                           trace.outputs().output);

  std::vector<Mismatch> all;
  for (const std::size_t index : records.lost)
    all.push_back({Mismatch::Kind::absent, required_records[index]});
  const std::set<const OutputRecord*> replacements =
      find_replacements(all, trace.outputs(), records.unexpected);

  // A changed record keeps the place of the one that it replaces.
  if (program.ordered && !confirms && !replacements.empty()) {
    std::vector<OutputRecord> as_expected = trace.outputs().output;
    for (const Mismatch& one : all) {
      if (one.written != nullptr)
        as_expected[static_cast<std::size_t>(one.written - trace.outputs().output.data())] =
            *one.expected;
    }
    records.reordered =
        compare_output({program.guarantee, true, required_records, required_records}, as_expected)
            .reordered;
  }

  std::map<std::pair<std::string_view, std::string_view>, const OutputRecord*> last_of_key;
  for (std::size_t index = 0; index < required_records.size() && !records.wrong_last.empty();
       ++index)
    last_of_key[{required_records[index].topic, required_records[index].key}] =
        &required_records[index];
  for (const std::size_t index : records.wrong_last) {
    const OutputRecord& written = trace.outputs().output[index];
    const OutputRecord& expected = *last_of_key.at({written.topic, written.key});
    all.push_back(
        {Mismatch::Kind::changed, expected, &written, changed_members(expected, written)});
  }

  for (const auto& [kind, indices] : {std::pair(Mismatch::Kind::duplicated, &records.duplicated),
                                      {Mismatch::Kind::unexpected, &records.unexpected},
                                      {Mismatch::Kind::reordered, &records.reordered}}) {
    for (const std::size_t index : *indices) {
      if (kind != Mismatch::Kind::unexpected ||
          !replacements.contains(&trace.outputs().output[index]))
        all.push_back({kind, {}, &trace.outputs().output[index]});
    }
  }

  ENSURE(all.size() + replacements.size() ==
         records.lost.size() + records.wrong_last.size() + records.duplicated.size() +
             records.unexpected.size() + records.reordered.size());
  return all;
}

}  // namespace faultline::harness
