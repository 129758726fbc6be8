#include "cli/testing/run_output.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <string_view>

#include "cli/common/colour.h"
#include "harness/scenario/sampling.h"
#include "harness/scenario/text_values.h"
#include "harness/system.h"
#include "reports/explanation_text.h"

namespace faultline::cli {
namespace {

constexpr std::size_t screen_lines = 24;
// The width that reports::rows_text() allows for a row's text on one line.
constexpr std::size_t row_columns = 84;

std::size_t lines_in(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

// Truncates a comma-separated list at an item boundary, so that it fits on one line.
std::string clipped(const std::string& list) {
  if (list.size() <= row_columns) return list;
  const std::size_t comma = list.rfind(", ", row_columns - 5);
  return comma == std::string::npos ? list.substr(0, list.rfind(' ', row_columns - 4)) + " ..."
                                    : list.substr(0, comma) + ", ...";
}

std::string fault_rates(const harness::Scenario& sampled) {
  std::map<std::string_view, int> counts;
  for (const harness::FaultSpec& fault : sampled.faults)
    ++counts[harness::info_of(fault.kind).name];
  std::vector<std::string> rates;
  for (const auto& [kind, count] : counts) {
    const double every = std::chrono::duration<double>(sampled.duration / count).count();
    rates.push_back(count == 1 ? fmt::format("1 {}", kind)
                               : fmt::format("{} {} (every {:.1f} s)", count, kind, every));
  }
  return rates.empty() ? "none" : fmt::format("{}", fmt::join(rates, ", "));
}

}  // namespace

std::FILE* stream_for_people(const RunOptions& options) { return options.json ? stderr : stdout; }

void print_at_once(const RunOptions& options, const std::string& text) {
  std::FILE* to = stream_for_people(options);
  std::fputs(text.c_str(), to);
  std::fflush(to);
}

std::string sampled_text(const harness::Scenario& scenario, std::uint64_t seed) {
  const harness::Scenario sampled = harness::sample(scenario, seed).scenario;
  const harness::Topology topology = harness::topology_of(sampled);
  std::vector<reports::Row> rows = sampled.system->reporting().setup_rows(sampled);
  rows.insert(rows.begin(), reports::list_row("servers", topology.servers));
  rows.push_back(reports::list_row("clients", topology.clients));
  rows.push_back(
      reports::list_row("settings", sampled.system->reporting().settings_in_words(sampled)));
  rows.push_back({"faults", fault_rates(sampled)});
  return fmt::format("seed {} of {} has this setup, for {}:\n{}", seed, sampled.name,
                     harness::format_duration(sampled.duration), reports::rows_text(rows));
}

void RunOutput::show(const harness::Campaign& campaign, const harness::SeedReport& report,
                     const harness::Failure& failure) {
  if (!report.divergence.empty()) {
    cause = fmt::format("Two runs of seed {} differ: {}\n", report.seed, report.divergence);
  } else if (!failure.explanation.chain.empty()) {
    if (!failure.origin.empty()) cause = failure.origin + "\n";
    cause += fmt::format("Why {}:\n", failure.rule);
    explanation = failure.explanation;
    if (!report.crash.empty()) notes.push_back({"crash", "its process was " + report.crash});
  } else if (const std::string complaint = campaign.complaint(report); !complaint.empty()) {
    cause = reports::rows_text(
        std::vector<reports::Row>{{fmt::format("seed {}", report.seed), complaint}});
  }

  if (!failure.needs.empty())
    details = fmt::format("\nleft after shrinking:\n  {}\n", fmt::join(failure.needs, "\n  "));
  details += fmt::format("\nseed {}:{}\n", report.seed,
                         failure.shrunk ? " as it was found, before shrinking" : "");
  if (!report.mask.empty())
    details += fmt::format("sampled for this seed: [{}]\n", fmt::join(report.mask, "] ["));
  details += report.details;
}

std::string RunOutput::text(std::FILE* to, bool verbose) const {
  std::vector<reports::Row> rows;
  for (const reports::Row& row : metrics) {
    const std::string brief = clipped(row.summary.empty() ? row.text : row.summary);
    if (verbose || row.brief) rows.push_back({row.label, verbose ? row.text : brief});
  }
  for (const reports::Row& row : conditions) {
    const std::string& text = row.summary.empty() ? row.text : row.summary;
    const std::string brief = cause.empty() ? text : clipped(text);
    rows.push_back({row.label, verbose ? row.text : brief});
  }

  std::string rest = "\n" + reports::rows_text(rows);
  for (const reports::Row& note : notes)
    rest += fmt::format("  {:<12}  {}\n", note.label, note.text);
  if (verbose) rest += details;
  if (!command.empty())
    rest += fmt::format("\nTo {}{}:\n{}\n", is_real ? "run the scenario again" : "replay it",
                        verbose ? "" : " (add --verbose for details)",
                        to == nullptr ? command : coloured(to, Colour::plain, command));

  // The cause gets the screen lines left over by the verdict line and the other output.
  const std::size_t taken = std::min(1 + lines_in(cause) + lines_in(rest), screen_lines);
  return cause + reports::chain_text(explanation, verbose ? SIZE_MAX : screen_lines - taken) + rest;
}

void RunOutput::print(std::FILE* to, bool verbose) const {
  fmt::print(to, "{}", text(to, verbose));
}

}  // namespace faultline::cli
