// Selects the rows of difference_table.cc that a scenario can meet, and words them for a result.
#include "harness/systems/kafka/spec/differences.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <string>

#include "base/check.h"
#include "harness/systems/kafka/spec/exposure.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {

std::string_view to_string(Treatment treatment) {
  constexpr std::array names{"absent", "imitated", "named", "harmless"};
  return names.at(static_cast<std::size_t>(treatment));
}

Treatment KafkaDifference::treatment(Like like) const {
  ENSURE(like != Like::faultline);
  return like == Like::kafka_3 ? in_kafka_3 : in_kafka_4;
}

std::vector<const KafkaDifference*> differences_met_by(const Scenario& scenario) {
  const KafkaSpec& spec = spec_of(scenario);
  if (!is_like_kafka(scenario) || has_program_brokers(scenario) || spec.cluster.brokers.high == 0)
    return {};

  const Exposure exposure(scenario);
  std::vector<const KafkaDifference*> met;
  for (const KafkaDifference& difference : kafka_differences()) {
    if (difference.treatment(spec.like) != Treatment::named) continue;
    ENSURE(difference.can_meet != nullptr);
    if (difference.can_meet(exposure)) met.push_back(&difference);
  }
  return met;
}

std::optional<reports::Row> unlike_kafka_row(const Scenario& scenario) {
  const std::vector<const KafkaDifference*> met = differences_met_by(scenario);
  if (met.empty()) return std::nullopt;
  reports::Row row{"unlike Kafka", std::string(met.front()->text), true};
  if (met.size() == 1) return row;

  std::vector<std::string_view> subjects;
  std::vector<std::string> texts;
  for (const KafkaDifference* difference : met) {
    subjects.push_back(difference->subject);
    texts.push_back(
        fmt::format("({}) {}: {}.", subjects.size(), subjects.back(), difference->text));
  }
  row.text = fmt::format("{}", fmt::join(texts, " "));
  row.summary = fmt::format("{} (--verbose says how)", fmt::join(subjects, ", "));
  return row;
}

bool imitates_silent_losses(const Scenario& scenario) {
  return is_like_kafka(scenario) && !has_applications(scenario);
}

}  // namespace faultline::harness
