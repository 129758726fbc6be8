#include "checkers/messaging/check.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/sort.h"
#include "checkers/messaging/object.h"

namespace faultline::messaging {

namespace {

constexpr std::uint32_t findings_per_anomaly = 8;

struct Definition {
  Checker checker;
  std::string_view name;
  void (*check)(const Object&);
  std::array<std::string_view, 4> failures;  // Unused elements at the end are empty.
  // The anomalies that are reported but are not failures, because the original checker with this
  // name accepts them.
  std::array<std::string_view, 3> allowed;
};

constexpr std::array definitions{
    Definition{Checker::total_queue,
               "total-queue",
               check_total_queue,
               {anomaly::lost_message, anomaly::unexpected_message},
               {anomaly::duplicated_message, anomaly::aborted_read}},
    Definition{Checker::unordered_queue,
               "unordered-queue",
               check_unordered_queue,
               {anomaly::unexpected_message, anomaly::duplicated_message},
               {anomaly::aborted_read}},
    Definition{Checker::set,
               "set",
               check_set,
               {anomaly::lost_element, anomaly::unexpected_element},
               {anomaly::duplicate_elements, anomaly::aborted_read}},
    Definition{Checker::set_full,
               "set-full",
               check_set_full,
               {anomaly::lost_element, anomaly::unexpected_element, anomaly::duplicate_elements},
               {anomaly::stale_element, anomaly::aborted_read}},
    Definition{Checker::broadcast,
               "broadcast",
               check_set_full,
               {anomaly::lost_element, anomaly::unexpected_element},
               {anomaly::stale_element, anomaly::duplicate_elements, anomaly::aborted_read}},
    Definition{Checker::counter, "counter", check_counter, {anomaly::count_out_of_bounds}, {}},
    Definition{
        Checker::g_counter, "g-counter", check_final_counts, {anomaly::wrong_final_count}, {}},
    Definition{
        Checker::pn_counter, "pn-counter", check_final_counts, {anomaly::wrong_final_count}, {}},
    Definition{Checker::unique_ids, "unique-ids", check_unique_ids, {anomaly::duplicated_id}, {}},
    Definition{Checker::bank,
               "bank",
               check_bank,
               {anomaly::unexpected_account, anomaly::nil_balance, anomaly::wrong_total,
                anomaly::negative_balance},
               {}},
};

const Definition& definition_of(Checker checker) {
  return *std::ranges::find(definitions, checker, &Definition::checker);
}

void append_names(std::span<const std::string_view> names, std::vector<std::string>& to) {
  to.insert(to.end(), names.begin(), std::ranges::find(names, std::string_view()));
}

void check_each_object(const Definition& definition, const History& history, Results& results) {
  std::vector<std::vector<std::uint32_t>> by_key;
  for (std::uint32_t index = 0; index < history.operations.size(); ++index) {
    const Operation& operation = history.operations[index];
    if (operation.key >= by_key.size()) by_key.resize(std::size_t{operation.key} + 1);
    if (operation.function != Function::other) by_key[operation.key].push_back(index);
  }
  for (std::uint32_t key = 0; key < by_key.size(); ++key) {
    if (by_key[key].empty()) continue;
    definition.check(Object{history, key, by_key[key], results});
    ++results.report.verdict.vacuity.partitions;
  }
}

// Adds the quantiles of `samples` to the report. Ranks are computed as in Jepsen, so that both
// tools print the same numbers.
void add_latencies(std::string_view name, std::vector<Duration>& samples, Report& report) {
  if (samples.empty()) return;
  sort_range(samples);
  Latencies& latencies = report.latencies.emplace_back(Latencies{name});
  for (std::size_t i = 0; i < latency_percents.size(); ++i)
    latencies.quantiles[i] =
        samples[std::min(samples.size() - 1, samples.size() * latency_percents[i] / 100)];
}

void decide(Results& results) {
  checkers::Verdict& verdict = results.report.verdict;
  if (results.findings.has_failure()) {
    verdict.outcome = checkers::Verdict::Outcome::invalid;
    verdict.reason.clear();
  } else if (results.doubts > 0 || !results.tested) {
    verdict.outcome = checkers::Verdict::Outcome::unknown;
    if (results.doubts == 0)
      verdict.reason = "no value was written and read, so the history proves nothing";
    if (results.doubts > 1)
      verdict.reason += fmt::format(" (and {} more cannot be checked)", results.doubts - 1);
  }
  std::move(results.findings).into(verdict);
}

}  // namespace

std::vector<Checker> all_checkers() {
  std::vector<Checker> all;
  for (const Definition& definition : definitions) all.push_back(definition.checker);
  return all;
}

std::string_view to_string(Checker checker) { return definition_of(checker).name; }

std::optional<Checker> parse_checker(std::string_view name) {
  if (name == "g-set") return Checker::set_full;
  const auto named = std::ranges::find(definitions, name, &Definition::name);
  return named == definitions.end() ? std::nullopt : std::optional(named->checker);
}

std::vector<std::string> anomalies_of(Checker checker) {
  std::vector<std::string> names;
  append_names(definition_of(checker).failures, names);
  append_names(definition_of(checker).allowed, names);
  return names;
}

Report check(Checker checker, const History& history, std::span<const std::string> tolerated) {
  const Definition& definition = definition_of(checker);
  std::vector<std::string> allowed(tolerated.begin(), tolerated.end());
  append_names(definition.allowed, allowed);
  Results results{.findings = checkers::FindingList(allowed, findings_per_anomaly)};
  results.report.verdict.vacuity = history.vacuity;
  check_each_object(definition, history, results);
  add_latencies("stable", results.stable_latencies, results.report);
  add_latencies("lost", results.lost_latencies, results.report);
  decide(results);
  return std::move(results.report);
}

}  // namespace faultline::messaging
