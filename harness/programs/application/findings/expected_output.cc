#include "harness/programs/application/findings/expected_output.h"

#include <algorithm>

namespace faultline::harness {
namespace {

using OutputNames = std::set<std::pair<std::string_view, std::string_view>>;

OutputNames names_in(const std::vector<checkers::OutputRecord>& records) {
  OutputNames names;
  for (const checkers::OutputRecord& record : records) names.emplace(record.topic, record.id);
  return names;
}

}  // namespace

std::set<std::size_t> without_those_written(std::set<std::size_t> inputs,
                                            std::span<const ComparedRuns> applications) {
  for (const auto& [seen, baseline] : applications) {
    if (inputs.empty()) break;

    const OutputNames usual = names_in(baseline.output);
    for (const checkers::OutputRecord& record : seen.output) {
      if (!usual.contains({record.topic, record.id})) continue;
      for (const std::size_t input : record.inputs) inputs.erase(input);
    }
  }
  return inputs;
}

Excuses excuses_in(std::span<const ComparedRuns> applications, std::set<std::size_t> unconfirmed) {
  Excuses excuses;
  for (const auto& [seen, baseline] : applications) {
    if (baseline.dead_letter.empty()) continue;
    const OutputNames usual = names_in(baseline.output);
    OutputNames dead_letters;

    for (const checkers::OutputRecord& record : seen.output) {
      if (!baseline.dead_letter.contains(record.topic) || usual.contains({record.topic, record.id}))
        continue;
      excuses.inputs.insert(record.inputs.begin(), record.inputs.end());
      if (dead_letters.emplace(record.topic, record.id).second && record.inputs.empty())
        ++excuses.dead_letters_without_id;
    }
    excuses.dead_letters += dead_letters.size();
  }

  excuses.unconfirmed = unconfirmed.size();
  excuses.inputs.merge(unconfirmed);
  return excuses;
}

std::vector<checkers::OutputRecord> expected_of(const Observation& seen,
                                                const Observation& baseline) {
  const Excuses& excuses = seen.excuses;
  if (excuses == Excuses()) return baseline.output;

  // A request without an id may be a whole script, which can produce any number of records.
  const auto has_id = [&](std::size_t input) { return seen.identity.input_ids().has_id(input); };
  const std::size_t without_id_max = std::ranges::all_of(excuses.inputs, has_id)
                                         ? excuses.dead_letters + excuses.unconfirmed
                                         : SIZE_MAX;

  // Records without an id are matched by count.
  const OutputNames written = names_in(seen.output);
  std::map<std::string_view, std::size_t> without_id;
  std::set<std::size_t> inputs = excuses.inputs;
  const auto is_excused = [&](const checkers::OutputRecord& record) {
    if (std::ranges::any_of(record.inputs, [&](std::size_t one) { return inputs.contains(one); }))
      return true;
    if (written.contains({record.topic, record.id})) return false;
    if (record.inputs.empty()) return without_id[record.topic]++ < without_id_max;
    // Each dead letter without an id excuses one further input.
    return inputs.size() < excuses.inputs.size() + excuses.dead_letters_without_id &&
           inputs.insert(record.inputs.front()).second;
  };

  std::vector<checkers::OutputRecord> expected;
  for (const checkers::OutputRecord& record : baseline.output) {
    if (!is_excused(record)) expected.push_back(record);
  }
  return expected;
}

checkers::OutputDifference compare_with_baseline(const Program& program, const Observation& seen,
                                                 const Observation& baseline) {
  const std::vector<checkers::OutputRecord> expected = expected_of(seen, baseline);
  checkers::OutputDifference difference =
      compare_output({program.guarantee, program.ordered, expected, baseline.output}, seen.output);

  // After a statement that may have failed, the right last values are not known.
  if (seen.excuses.unconfirmed > 0) difference.wrong_last.clear();

  // A request that has failed may leave a row in another state.
  const auto is_dead_letter = [&](std::size_t index) {
    return baseline.dead_letter.contains(seen.output[index].topic);
  };
  const auto is_of_excused_input = [&](std::size_t index) {
    return std::ranges::any_of(seen.output[index].inputs, [&](std::size_t input) {
      return seen.excuses.inputs.contains(input);
    });
  };
  std::erase_if(difference.duplicated, is_dead_letter);
  std::erase_if(difference.unexpected, is_dead_letter);
  std::erase_if(difference.unexpected, is_of_excused_input);
  return difference;
}

}  // namespace faultline::harness
