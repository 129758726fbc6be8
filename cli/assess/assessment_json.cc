// Writes an assessment as JSON. The format is described in docs/reference/json.md.
#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

#include "cli/assess/assessment.h"
#include "cli/assess/recommendation_text.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

using nlohmann::ordered_json;

ordered_json changes_json(std::span<const harness::assess::Change> changes) {
  ordered_json json = ordered_json::array();
  for (const harness::assess::Change& change : changes)
    json.push_back(
        {{"of", to_string(change.key.scope)}, {"key", change.key.name}, {"value", change.value}});
  return json;
}

ordered_json sources_json(const Assessment& assessment) {
  ordered_json json = ordered_json::array();
  for (const harness::assess::Source& source : assessment.sources) {
    std::vector<harness::assess::Change> settings;
    for (const auto& [key, value] : source.values) settings.push_back({key, value});
    json.push_back({{"from", source.name},
                    {"format", source.format},
                    {"facts", source.facts},
                    {"settings", changes_json(settings)}});
  }
  return json;
}

ordered_json warnings_json(const Assessment& assessment) {
  ordered_json json = ordered_json::array();
  for (const harness::assess::Risk& risk : assessment.risks)
    json.push_back({{"what", risk.what},
                    {"changes", risk.fix ? changes_json({&*risk.fix, 1}) : ordered_json::array()}});
  return json;
}

ordered_json cell_json(const Assessment& assessment, const Assessment::FaultRow& row,
                       Assessment::Column column) {
  const auto value = [&](std::int64_t measured) {
    return is_outage(column) ? ordered_json(static_cast<double>(measured) / 1000)
                             : ordered_json(measured);
  };
  ordered_json json{{"median", value(row.median(column))},
                    {"worst", value(row.worst(column)[column])},
                    {"worst_seed", row.worst(column).seed},
                    {"bad", assessment.standard.is_bad(row, column)}};
  const Assessment::BadCell* cell = assessment.bad_cell(row, column);
  if (cell != nullptr && cell->fix)
    json["fix"] = {{"found", !cell->fix->empty()}, {"changes", changes_json(*cell->fix)}};
  if (cell != nullptr && !cell->report.empty()) json["report"] = cell->report;
  return json;
}

std::string key_of(std::string_view words) {
  std::string key(words);
  std::ranges::replace(key, ' ', '_');
  return key;
}

}  // namespace

std::string assessment_json(const Assessment& assessment, const reports::Conclusion& conclusion,
                            double wall_seconds) {
  using enum harness::assess::Scope;
  ordered_json json{{"verdict", assessment.verdict().first},
                    {"exit_code", std::to_underlying(conclusion.exit_code())},
                    {"like", harness::name_of(assessment.setup.like)},
                    {"seeds", assessment.rows.front().runs.size()},
                    {"wall_seconds", wall_seconds},
                    {"read", sources_json(assessment)},
                    {"assumed", assessment.assumptions},
                    {"warnings", warnings_json(assessment)}};

  for (const reports::Row& row : assessment.model) json["simulated"][key_of(row.label)] = row.text;
  for (const auto scope : {broker, topic, producer, consumer})
    json["not_modelled"][to_string(scope)] = ignored_names(assessment.setup, scope);
  for (const Assessment::Requirement& requirement : assessment.requirements)
    json["required"][requirement.name] =
        assessment.faults_with(requirement.columns).empty() && assessment.has_tested(requirement) &&
        std::ranges::none_of(assessment.rows, &Assessment::FaultRow::first_aborted);

  for (const Assessment::FaultRow& row : assessment.rows) {
    ordered_json& cells = json["faults"][row.fault->name] = {
        {"title", row.fault->title}, {"compared", assessment.is_compared(row)}};
    for (const Assessment::Column column : harness::assess::all_columns)
      cells[key_of(to_string(column))] = cell_json(assessment, row, column);
    if (row.first_aborted() != nullptr) cells["no_answer"] = abort_text(row);
  }

  if (assessment.recommendation) {
    json["recommended"] = {{"changes", changes_json(assessment.recommendation->changes)},
                           {"properties", recommended_properties(assessment)},
                           {"costs", assessment.recommendation->costs}};
  }
  json["conclusion"] = conclusion_json(conclusion);
  return reports::json_text(json, 2);
}

std::string json_without_table(const reports::Conclusion& conclusion) {
  return reports::json_text({{"verdict", "no verdict"},
                             {"exit_code", std::to_underlying(conclusion.exit_code())},
                             {"conclusion", conclusion_json(conclusion)}},
                            2);
}

}  // namespace faultline::cli
