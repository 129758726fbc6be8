// Renders an assessment as a page, from the template reports/html/web/assessment.html.
#include <fmt/format.h>

#include "cli/assess/assessment.h"
#include "cli/assess/recommendation_text.h"
#include "harness/faults/words.h"
#include "reports/html/assets.h"
#include "reports/html/markup.h"

namespace faultline::cli {
namespace {

using reports::element;
using reports::markup;

// A cell has space for the settings, but not for their scopes and costs. Those are under the table.
std::string fix_link(const Assessment::BadCell& cell) {
  std::string text;
  for (const harness::assess::Change& change : *cell.fix)
    text +=
        element("span", change.key.name.starts_with("--") ? std::string(change.needs)
                                                          : change.key.name + "=" + change.value);
  return fmt::format(R"(<a class="fix" href="#recommended">{}</a>)",
                     text.empty() ? fix_text(cell) : text);
}

std::string terms_html(const std::vector<reports::Row>& rows) {
  std::string html;
  for (const reports::Row& row : rows) html += element("dt", row.label) + element("dd", row.text);
  return html;
}

std::string cell_html(const Assessment& assessment, const Assessment::FaultRow& row,
                      Assessment::Column column) {
  const std::string text = markup(median_and_worst(row, column));
  const Assessment::BadCell* cell = assessment.bad_cell(row, column);
  if (cell == nullptr)
    return fmt::format("<td{}>{}</td>", text == "0" ? R"( class="zero")" : "", text);
  const std::string metric =
      cell->report.empty() ? text
                           : fmt::format(R"(<a href="{}">{}</a>)", markup(cell->report), text);
  return fmt::format(R"(<td class="{}"><b>{}</b>{}</td>)",
                     column == Assessment::Column::lost ? "loss" : "impact", metric,
                     cell->fix ? fix_link(*cell) : "");
}

std::string table_html(const Assessment& assessment) {
  std::string html;
  for (const Assessment::FaultRow& row : assessment.rows) {
    html += fmt::format(R"(<tr><th><a href="{}.toml">{}</a>{}{}</th>)", row.fault->name,
                        markup(row.fault->title), assessment.is_compared(row) ? "" : " *",
                        row.first_aborted() == nullptr ? "" : element("mark", abort_text(row)));
    for (const Assessment::Column column : harness::assess::all_columns)
      html += cell_html(assessment, row, column);
    html += "</tr>\n";
  }
  return html;
}

std::string recommendation_html(const Assessment& assessment) {
  if (!assessment.recommendation) return "";
  const std::string properties = recommended_properties(assessment);
  const std::string terms = terms_html(recommendation_rows(assessment));
  if (properties.empty() && terms.empty()) return "";
  return (properties.empty() ? "" : R"(<pre class="command">)" + markup(properties) + "</pre>") +
         "<dl>" + terms + "</dl>";
}

}  // namespace

std::string assessment_html(const Assessment& assessment) {
  const auto [verdict, sentence] = assessment.verdict();
  std::string requirements;
  for (const Assessment::Requirement& requirement : assessment.requirements)
    requirements +=
        element("dt", requirement.name) + element("dd", assessment.result_of(requirement));

  const bool is_lossless = assessment.faults_with({Assessment::Column::lost}).empty() &&
                           conclusion_of(assessment).verdict() == reports::Outcome::passed;
  const std::size_t seeds = assessment.rows.front().runs.size();

  return reports::fill_slots(reports::assets::assessment_html,
                             {{"styles", std::string(reports::assets::styles)},
                              {"tone", is_lossless && assessment.risks.empty() ? "good" : ""},
                              {"verdict", markup(verdict)},
                              {"sentence", markup(sentence)},
                              {"behaviour", markup(assessment.model.front().text)},
                              {"rows", table_html(assessment)},
                              {"seeds", std::to_string(seeds)},
                              {"sources", terms_html(source_rows(assessment))},
                              {"warnings", terms_html(warning_rows(assessment))},
                              {"fault_time", harness::in_seconds(harness::assess::fault_time)},
                              {"comparison", markup(assessment.comparison_note())},
                              {"requirements", requirements},
                              {"fixes", recommendation_html(assessment)},
                              {"model", terms_html(assessment.model)},
                              {"build", markup(reports::assets::build)}});
}

}  // namespace faultline::cli
