#include "harness/campaign/tested_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "base/sort.h"
#include "harness/run/refused_calls.h"
#include "reports/text.h"

namespace faultline::harness {
namespace {

checkers::Vacuity total_vacuity(const std::map<std::uint64_t, SeedReport>& seeds) {
  checkers::Vacuity sum;
  for (const auto& [seed, report] : seeds) {
    const checkers::Vacuity& one = report.vacuity;
    sum.operations += one.operations;
    sum.sends += one.sends;
    sum.polls += one.polls;
    sum.ok += one.ok;
    sum.failed += one.failed;
    sum.indefinite += one.indefinite;
    sum.acknowledged += one.acknowledged;
    sum.acknowledged_read += one.acknowledged_read;
    sum.sent_acks_0 += one.sent_acks_0;
    sum.sent_acks_0_read += one.sent_acks_0_read;
    sum.records_read += one.records_read;
    sum.ok_polls += one.ok_polls;
    sum.faults += one.faults;
    sum.faults_overlapping += one.faults_overlapping;
    sum.partitions = std::max(sum.partitions, one.partitions);
  }
  return sum;
}

std::vector<Metric> total_metrics(const std::map<std::uint64_t, SeedReport>& seeds) {
  std::vector<Metric> sums;
  for (const auto& [seed, report] : seeds) {
    for (const Metric& metric : report.metrics) {
      const auto sum = std::ranges::find(sums, metric.id, &Metric::id);
      if (sum == sums.end()) {
        sums.push_back(metric);
      } else {
        sum->count += metric.count;
      }
    }
  }
  return sums;
}

// Says what each reader got, if one has skipped records. The row "acknowledged" does not show that,
// because it counts a record as read once anybody has read it.
void add_skipped(const std::map<std::uint64_t, SeedReport>& seeds,
                 std::vector<reports::Row>& rows) {
  std::map<std::string, checkers::ReaderService> sums;
  for (const auto& [seed, report] : seeds) {
    if (!report.service) continue;
    for (const checkers::ReaderService& reader : report.service->readers) {
      sums[reader.name].read += reader.read;
      sums[reader.name].skipped += reader.skipped;
    }
  }
  std::vector<std::string> texts;
  for (const auto& [name, sum] : sums) {
    if (sum.skipped > 0)
      texts.push_back(
          fmt::format("{} of {} records by {}", sum.skipped, sum.read + sum.skipped, name));
  }
  const bool has_failure = std::ranges::any_of(
      seeds, [](const auto& seed) { return seed.second.outcome != SeedReport::Outcome::valid; });
  if (!texts.empty())
    rows.push_back({"skipped", fmt::to_string(fmt::join(texts, ", ")), !has_failure});
}

bool is_linearizability_gap(const Exemption& exemption) {
  return exemption.kind == Exemption::Kind::linearizability_gap;
}

}  // namespace

std::vector<reports::Row> tested_rows(const std::map<std::uint64_t, SeedReport>& seeds) {
  std::vector<reports::Row> rows;
  checkers::Impact impact;
  std::vector<checkers::AnomalyCount> found;
  std::vector<std::string> gaps;
  for (const auto& [seed, report] : seeds) {
    impact += report.impact;
    found.insert(found.end(), report.counts.begin(), report.counts.end());
    for (const Exemption& exemption : report.exemptions) {
      if (is_linearizability_gap(exemption)) gaps.push_back(exemption.reason);
    }
  }
  if (std::ranges::any_of(seeds, [](const auto& seed) { return seed.second.is_log; }))
    rows = reports::vacuity_rows(total_vacuity(seeds), impact);
  add_skipped(seeds, rows);

  std::vector<Metric> metrics;
  std::vector<Metric> of_actions;
  std::vector<Metric> of_errors;
  std::vector<Metric> of_properties;
  std::vector<Metric> of_shares;
  std::vector<std::string> refused_calls;
  // A failure needs the screen for its cause. Without a record, the errors are that cause.
  const bool has_room = std::ranges::none_of(found, [](const checkers::AnomalyCount& one) {
    return one.failure && one.anomaly != checkers::anomaly::vacuous;
  });
  for (const Metric& metric : total_metrics(seeds)) {
    if (metric.id.starts_with(refused_call_prefix)) {
      refused_calls.push_back(metric.id.substr(refused_call_prefix.size()));
    } else if (metric.id.starts_with("share_records_")) {
      of_shares.push_back(metric);
    } else if (metric.id.starts_with("action_")) {
      of_actions.push_back(metric);
    } else if (metric.id.starts_with("unacknowledged_")) {
      of_errors.push_back(metric);
    } else if (metric.id == "fenced_calls") {
      rows.push_back({"fenced", metrics_text({metric}), has_room});
    } else if (metric.id == linearizability_metric) {
      rows.push_back(reports::linearizability_row(metric.count, found, gaps, impact));
    } else {
      (metric.id.starts_with("property_checks") ? of_properties : metrics).push_back(metric);
    }
  }
  sort_range(of_errors, {}, [](const Metric& one) { return std::pair(~one.count, one.id); });
  if (!of_errors.empty())
    rows.push_back({"send errors", "records without an acknowledgement: " + metrics_text(of_errors),
                    has_room});
  if (!of_actions.empty()) rows.push_back({"actions", metrics_text(of_actions), true});
  if (!of_shares.empty()) rows.push_back({"share groups", metrics_text(of_shares), true});
  if (!of_properties.empty()) rows.push_back({"properties", metrics_text(of_properties), true});
  if (!metrics.empty()) rows.push_back({"counted", metrics_text(metrics), rows.empty()});
  if (!refused_calls.empty())
    rows.push_back({"not simulated",
                    fmt::format("system calls that failed: {}", fmt::join(refused_calls, ", ")),
                    true});

  // For a single seed, list each exemption. For several seeds, count the exemptions by reason.
  // A valid result shows an excused exit, because it may be a crash that the damage did not cause.
  std::map<std::pair<std::string, bool>, std::uint64_t> reasons;
  for (const auto& [seed, report] : seeds) {
    for (const Exemption& exemption : report.exemptions) {
      if (is_linearizability_gap(exemption)) continue;
      const bool is_shown = has_room && (exemption.kind == Exemption::Kind::excused_exit ||
                                         exemption.kind == Exemption::Kind::restarted_client);
      const std::string text = exemption.subject + ": " + exemption.reason;
      if (seeds.size() == 1) rows.push_back({"not demanded", text, is_shown});
      if (seeds.size() > 1) ++reasons[{is_shown ? text : exemption.reason, is_shown}];
    }
  }
  for (const auto& [reason, times] : reasons)
    rows.push_back({"not demanded", fmt::format("{}: {}", times, reason.first), reason.second});
  return rows;
}

}  // namespace faultline::harness
