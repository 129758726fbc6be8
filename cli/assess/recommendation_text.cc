#include "cli/assess/recommendation_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/faults/words.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

/// Returns a text such as "lost under 3 faults". One or two faults are listed by title instead.
std::string cells_text(Assessment::Column column, const std::vector<std::string>& titles) {
  if (titles.size() > 2) return fmt::format("{} under {} faults", to_string(column), titles.size());
  return fmt::format("{} ({})", to_string(column), fmt::join(titles, "; "));
}

// Returns other advice for an impact that the recommended settings did not remove.
std::string way_out_of(Assessment::Column column, const Assessment& assessment) {
  if (column == Assessment::Column::redelivered)
    return ": process idempotently, or use transactions";
  return assessment.setup.brokers < 3 ? ": run three brokers" : "";
}

}  // namespace

std::string recommended_properties(const Assessment& assessment) {
  std::string text;
  std::optional<harness::assess::Scope> role;
  for (const harness::assess::Change& change : assessment.recommendation->changes) {
    if (role != change.key.scope) text += fmt::format("# {}\n", to_string(change.key.scope));
    role = change.key.scope;

    const bool is_property =
        change.key != harness::assess::rack_key && change.key != harness::assess::commit_order_key;
    if (is_property) text += fmt::format("{}={}\n", change.key.name, change.value);
    if (change.key == harness::assess::rack_key)
      text += fmt::format("# give broker.rack {}\n", change.value);
    if (!change.needs.empty()) text += fmt::format("#   {}\n", change.needs);
  }
  return text;
}

std::vector<reports::Row> recommendation_rows(const Assessment& assessment) {
  const harness::assess::Recommendation& recommendation = *assessment.recommendation;
  const std::vector<Assessment::FaultRow>& after =
      recommendation.rows.empty() ? assessment.rows : recommendation.rows;
  std::vector<std::string> removed;
  std::vector<reports::Row> rows;

  for (const Assessment::Column column : harness::assess::all_columns) {
    std::vector<std::string> gone;
    std::vector<std::string> left;
    for (const Assessment::FaultRow& row : after) {
      const auto before =
          std::ranges::find(assessment.rows, row.fault, &Assessment::FaultRow::fault);
      const Assessment::BadCell* cell =
          before == assessment.rows.end() ? nullptr : assessment.bad_cell(*before, column);

      // The table was recomputed with fewer seeds, so a cell without a fix may look good by
      // chance.
      const bool has_no_fix = cell != nullptr && cell->fix && cell->fix->empty();
      const bool is_inconclusive = cell != nullptr && row.first_aborted() != nullptr;
      if (assessment.standard.is_bad(row, column) || has_no_fix || is_inconclusive) {
        left.push_back(row.fault->title);
      } else if (cell != nullptr) {
        gone.push_back(row.fault->title);
      }
    }
    if (!gone.empty()) removed.push_back(cells_text(column, gone));
    if (!left.empty())
      rows.push_back({"what stays", cells_text(column, left) + way_out_of(column, assessment)});
  }

  if (!removed.empty()) rows.insert(rows.begin(), {"they remove", harness::listed(removed)});
  if (recommendation.costs.empty()) return rows;

  constexpr std::size_t costs_max = 3;
  std::vector<std::string> costs = recommendation.costs;
  if (costs.size() > costs_max + 1) {
    costs.resize(costs_max);
    costs.push_back(
        fmt::format("and {} more (--json has all)", recommendation.costs.size() - costs_max));
  }
  rows.push_back({"they cost", fmt::format("{}", fmt::join(costs, "; "))});
  return rows;
}

std::string recommendation_text(const Assessment& assessment) {
  if (!assessment.recommendation) return "";
  const std::string rows = reports::rows_text(recommendation_rows(assessment));
  if (assessment.recommendation->changes.empty())
    return rows.empty() ? "" : "\nNo setting helps here.\n" + rows;
  return fmt::format("\nRecommended settings:\n\n{}\n{}", recommended_properties(assessment), rows);
}

}  // namespace faultline::cli
