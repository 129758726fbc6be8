#include "app/init/record_tester.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "app/init/complaints.h"
#include "app/init/id_variants.h"
#include "app/init/outputs.h"
#include "app/trace/wire_trace.h"
#include "harness/campaign/project_files.h"

namespace faultline::harness {
namespace {

// If nothing shows that the id is in the wrong member, few runs are spent on it.
constexpr std::size_t guessed_variants_max = 3;

bool calls_json_parser(const ProjectText& file) {
  static const RE2 parser(
      R"((?i)json\.(loads|parse|unmarshal)|(validate_|from_?)json|readValue\(|JsonDeserializer)",
      RE2::Latin1);
  return file.is_used && is_source_file(file.path) && !is_test_file(file.path) &&
         RE2::PartialMatch(file.text, parser);
}

std::vector<std::string> lines_about_input(const Observation& seen, const Observation& idle) {
  std::vector<std::string> lines = seen.reactions;
  lines.insert(lines.end(), seen.last_words.begin(), seen.last_words.end());
  lines.push_back(with_request(seen.server_error, seen.failed_request));
  for (const ObservedResponse& response : seen.responses) {
    if (!response.is_success()) lines.push_back(response.body);
  }
  for (const std::string& usual : idle.last_words) std::erase(lines, usual);
  return lines;
}

/// Takes the evidence back if the outputs may have dead letters.
Result<> compare_with_damage(InputAttempt& attempt, const RecordTester& tester) {
  const bool is_users_record = !tester.stated.samples.empty();
  const bool is_settled =
      !tester.stated.outputs.empty() || (is_users_record && attempt.seen.has_checked);
  if (is_settled || attempt.proven.empty() || !attempt.takes_damage()) return {};

  const DamagedRuns damaged = TRY(tester.failures.damage(attempt));
  attempt.takes_anything = take_anything(attempt.proven, damaged);
  std::string doubt =
      doubt_about(attempt.proven, {tester.idle, attempt.seen, damaged, is_users_record,
                                   std::ranges::any_of(tester.texts, calls_json_parser)});
  // A dead letter often says what was wrong with its record.
  if (attempt.takes_anything && !attempt.corrected) {
    const Observation read =
        TRY(or_nothing_seen(tester.runs.read(attempt.proven, watched_records)));
    attempt.corrected = corrected_template(attempt.sample.input_template, read.examples);
    if (attempt.corrected) doubt = "What the program writes there complains about a member.";
  }
  if (doubt.empty()) return {};

  attempt.doubt = fmt::format(
      "The input has reached '{}'. Is that a result, or a place for records that fail? {}",
      fmt::join(attempt.proven, "' and '"), doubt);
  attempt.proven.clear();
  attempt.evidence.clear();
  attempt.is_aggregate = false;
  return {};
}

struct KeptIds {
  std::set<std::string> complete;  // The outputs that have the id of each record in the end.
  bool has_gaps = false;           // Another one has only some.
};

/// Requires: the draft has the attempt's input.
Result<KeptIds> ids_kept_by(const InputAttempt& attempt, const RecordTester& tester) {
  Observation read = attempt.seen;
  if (tester.stated.outputs.empty() && !attempt.proven.empty())
    read = TRY(or_nothing_seen(tester.runs.read(attempt.proven, watched_records)));

  KeptIds kept;
  for (const auto& [output, count] : read.id_counts) {
    if (std::cmp_less(count, watched_records)) {
      kept.has_gaps = true;
    } else if (attempt.proven.contains(output)) {
      kept.complete.insert(output);
    }
  }
  return kept;
}

bool extends_set(const std::set<std::string>& larger, const std::set<std::string>& smaller) {
  return larger.size() > smaller.size() && std::ranges::includes(larger, smaller);
}

}  // namespace

Result<InputAttempt> RecordTester::attempt(const InputCandidate& input,
                                           const Sample& sample) const {
  put_into_draft(input, sample);
  const Result<Observation> seen = runs.run(watched_records, "with input in " + input.channel);
  // The input may be of no use to this run, as a task with other arguments is.
  InputAttempt made{input, sample, TRY(or_nothing_seen(seen))};
  if (!seen) made.seen.reactions = made.seen.last_words = {seen.error().detail};

  made.corrected = corrected_template(sample.input_template, lines_about_input(made.seen, idle));
  made.has_complaint = made.corrected || !seen;
  TRY(find_evidence(made, idle, stated, runs));
  TRY(compare_with_damage(made, *this));
  return made;
}

Result<InputAttempt> RecordTester::with_best_id(InputAttempt first) const {
  if (first.is_aggregate || first.seen.is_out_of_time || id_variants(first.sample, false).empty())
    return first;
  const auto is_for_input = [this](const std::string& one) {
    return !idle.writes_to(one) && !is_telemetry(one);
  };
  const auto lacks_ids = [&](const InputAttempt& one) {
    return std::ranges::any_of(one.seen.other_outputs, is_for_input);
  };
  InputAttempt best = first;
  KeptIds kept = TRY(ids_kept_by(best, *this));
  const auto is_settled = [&] {
    return !best.evidence.empty() && best.is_accepted() && !kept.has_gaps &&
           (!lacks_ids(best) || best.seen.has_checked || !stated.outputs.empty());
  };

  const bool has_written =
      lacks_ids(first) || std::ranges::any_of(first.seen.outputs, is_for_input);
  const bool has_worked = has_written && first.doubt.empty();
  const bool is_wrong =
      kept.has_gaps || first.seen.keeps_one_input || (has_worked && first.evidence.empty());
  std::vector<std::string> variants = id_variants(first.sample, !is_wrong);
  if (!is_wrong && stated.samples.empty())
    variants.resize(std::min(variants.size(), guessed_variants_max));

  for (const std::string& variant : variants) {
    if (is_settled() || !runs.has_runs_left()) break;
    InputAttempt next = TRY(attempt(first.input, {first.sample.file, variant}));
    if (!next.is_accepted() || !extends_set(next.proven, kept.complete)) continue;

    // A record that goes elsewhere now may have become one that the program cannot use.
    const bool goes_same_way = std::ranges::any_of(
        next.proven, [&](const std::string& one) { return first.seen.writes_to(one); });
    if (has_worked ? !goes_same_way : next.takes_anything) continue;
    KeptIds now = TRY(ids_kept_by(next, *this));
    if (!extends_set(now.complete, kept.complete)) continue;
    best = std::move(next);
    kept = std::move(now);
  }
  return best;
}

}  // namespace faultline::harness
