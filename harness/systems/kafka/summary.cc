#include "harness/systems/kafka/summary.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

namespace faultline::harness {
namespace {

reports::Row list_row(const char* label, const std::vector<std::string>& items) {
  return {label, items.empty() ? "none" : fmt::format("{}", fmt::join(items, ", "))};
}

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

// These rows cover the seeds in which a majority of the servers had to make progress without the others.
void add_majority_rows(std::vector<reports::Row>& rows, const std::map<std::uint64_t, SeedReport>& seeds) {
  const bool single = seeds.size() == 1;
  std::uint64_t count = 0;
  CoreReport sum;
  std::map<std::string, std::uint64_t> excuses;  // for many seeds: without the name of the partition
  for (const auto& [seed, report] : seeds) {
    if (!report.core) continue;
    ++count;
    sum.frozen += report.core->frozen;
    sum.partitions += report.core->partitions;
    sum.demanded += report.core->demanded;
    for (const std::string& excuse : report.core->excused) ++excuses[single ? excuse : excuse.substr(excuse.find(": ") + 2)];
  }
  if (count == 0) return;
  rows.push_back({"majority", fmt::format("{} seed{} with {} servers frozen, {} of {} partitions demanded", count,
                                          count == 1 ? "" : "s", sum.frozen, sum.demanded, sum.partitions)});
  for (const auto& [excuse, times] : excuses)
    rows.push_back({"not demanded", single ? excuse : fmt::format("{}: {}", times, excuse)});
}

}  // namespace

std::vector<reports::Row> setup_rows(const Scenario& drawn) {
  std::vector<std::string> topics;
  std::vector<std::string> settings;
  for (const auto& [key, value] : drawn.cluster.config) settings.push_back(key + "=" + value.text);
  for (const Topic& topic : drawn.topics) {
    topics.push_back(
        fmt::format("{} (partitions {}, replicas {})", topic.name, topic.partitions.low, replication_of(drawn, topic)));
    for (const auto& [key, value] : topic.config) settings.push_back(topic.name + ": " + key + "=" + value.text);
  }
  if (drawn.buggify) settings.emplace_back("buggify");
  if (drawn.random_schedule) settings.emplace_back("random_schedule");
  return {list_row("brokers", broker_names(drawn)), list_row("voters", voter_names(drawn)), list_row("topics", topics),
          list_row("clients", client_names(drawn)), list_row("settings", settings)};
}

std::vector<reports::Row> tested_rows(const std::map<std::uint64_t, SeedReport>& seeds) {
  std::vector<reports::Row> rows = reports::vacuity_rows(total_vacuity(seeds));
  add_majority_rows(rows, seeds);
  std::uint64_t starts = 0;
  std::uint64_t looked_up = 0;
  for (const auto& [seed, report] : seeds) {
    starts += report.broker_starts;
    looked_up += report.records_looked_up;
  }
  rows.push_back(
      {"recovered", fmt::format("{} starts of brokers, {} acknowledged records looked up in recovered logs", starts, looked_up)});
  return rows;
}

}  // namespace faultline::harness
