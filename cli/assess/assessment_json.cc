// An assessment as JSON. Format: docs/testing/assess.md.
#include <nlohmann/json.hpp>

#include <algorithm>

#include "cli/assess/assessment.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

using nlohmann::ordered_json;

ordered_json remedy_json(const Assessment::Remedy& remedy) {
  ordered_json changes = ordered_json::array();
  for (const harness::assess::Change& change : remedy.changes)
    changes.push_back({{"of", to_string(change.key.scope)}, {"key", change.key.name}, {"value", change.value}});
  return {{"mends", !remedy.changes.empty()}, {"changes", changes}, {"costs", remedy.costs}};
}

ordered_json cell_json(const Assessment& assessment, const Assessment::FaultRow& row, Assessment::Column column) {
  const auto value = [&](std::int64_t measured) {
    return is_outage(column) ? ordered_json(static_cast<double>(measured) / 1000) : ordered_json(measured);
  };
  ordered_json json{{"median", value(row.median(column))},
                    {"worst", value(row.worst(column)[column])},
                    {"worst_seed", row.worst(column).seed},
                    {"bad", assessment.standard.is_bad(row, column)}};
  const Assessment::BadCell* cell = assessment.bad_cell(row, column);
  if (cell != nullptr && cell->remedy) json["remedy"] = remedy_json(assessment.remedies[*cell->remedy]);
  if (cell != nullptr && !cell->page.empty()) json["page"] = cell->page;
  return json;
}

std::string key_of(std::string_view words) {
  std::string key(words);
  std::ranges::replace(key, ' ', '_');
  return key;
}

}  // namespace

std::string assessment_json(const Assessment& assessment, int exit_code, double wall_seconds) {
  using enum harness::assess::Scope;
  ordered_json json{{"verdict", assessment.verdict().first},
                    {"exit_code", exit_code},
                    {"like", harness::name_of(assessment.setup.like)},
                    {"seeds", assessment.rows.front().runs.size()},
                    {"wall_seconds", wall_seconds}};
  for (const reports::Row& row : assessment.model) json["simulated"][key_of(row.label)] = row.text;
  for (const auto scope : {broker, topic, producer, consumer})
    json["not_modelled"][to_string(scope)] = not_modelled(assessment.setup, scope);
  for (const Assessment::Requirement& requirement : assessment.requirements)
    json["required"][requirement.name] = assessment.faults_with(requirement.columns).empty() &&
                                         std::ranges::none_of(assessment.rows, &Assessment::FaultRow::troubled);
  for (const Assessment::FaultRow& row : assessment.rows) {
    ordered_json& cells =
        json["faults"][row.fault->name] = {{"title", row.fault->title}, {"compared", assessment.is_compared(row)}};
    for (const Assessment::Column column : harness::assess::all_columns)
      cells[key_of(to_string(column))] = cell_json(assessment, row, column);
    if (row.troubled() != nullptr) cells["no_answer"] = trouble_text(row);
  }
  return reports::json_text(json, 2);
}

}  // namespace faultline::cli
