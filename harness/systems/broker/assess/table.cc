#include "harness/systems/broker/assess/table.h"

#include <algorithm>

#include "base/sort.h"
#include "checkers/service.h"
#include "harness/run/run.h"
#include "harness/scenario/text_values.h"

namespace faultline::harness::assess {
namespace {

namespace anomaly = checkers::anomaly;

// An outage this long counts as lasting for the whole fault. It is slightly shorter than the fault,
// because an outage begins only when the next record is sent.
constexpr Duration whole_fault = fault_time - 2s;
constexpr Duration whole_restart = restart_time - 500ms;

// Returns the run's first violated rule that `fits` accepts, or an empty string if there is none.
std::string rule_among(const Measured& run, bool (*fits)(std::string_view rule)) {
  const auto found = std::ranges::find_if(run.rules, fits);
  return found == run.rules.end() ? "" : *found;
}

bool is_reordering(std::string_view rule) {
  return rule == anomaly::nonmonotonic_send || rule == anomaly::int_nonmonotonic_send;
}

Property bound_on(Measure measure, Duration most) {
  Property property;
  property.measure = measure;
  property.at_most = ConfigText{format_duration(most)};
  return property;
}

}  // namespace

std::int64_t FaultRow::median(Column column) const {
  std::vector<std::int64_t> values;
  for (const Measured& run : runs) values.push_back(run[column]);
  sort_range(values);
  return values[checkers::nearest_rank(values.size(), 50)];
}

const Measured& FaultRow::worst(Column column) const {
  return *std::ranges::max_element(runs, {}, [&](const Measured& run) { return run[column]; });
}

const Measured* FaultRow::first_aborted() const {
  const auto found =
      std::ranges::find_if(runs, [](const Measured& run) { return !run.failure_reason.empty(); });
  return found == runs.end() ? nullptr : &*found;
}

std::int64_t Standard::bound(const StandardFault& fault, Column column) const {
  if (!is_outage(column)) return 0;
  if (!fault.allows_failover()) return INT64_MAX;
  const Duration longest = outage_max.value_or(whole_fault);
  return (fault.shape == StandardFault::Shape::rolling_restart ? std::min(longest, whole_restart)
                                                               : longest) /
         1ms;
}

Result<std::vector<FaultRow>> measure_rows(Runs& runs, const Setup& setup,
                                           std::span<const StandardFault* const> faults,
                                           SeedRange seeds) {
  std::vector<PlannedRun> planned;
  for (const StandardFault* fault : faults) {
    if (!scenario_of({setup, fault, 1})) continue;
    for (std::uint64_t i = 0; i < seeds.size(); ++i)
      planned.push_back({setup, fault, seeds.first + i});
  }

  const std::vector<Measured> results = TRY(runs.measure(planned));
  std::vector<FaultRow> rows;
  for (std::size_t i = 0; i < planned.size(); ++i) {
    if (planned[i].seed == seeds.first) rows.push_back({planned[i].fault, {}});
    rows.back().runs.push_back(results[i]);
  }
  return rows;
}

Result<Hunt> hunt_combinations(Runs& runs, const Setup& setup, std::span<const FaultRow> table,
                               std::uint64_t seed) {
  std::vector<const StandardFault*> faults;
  for (const StandardFault& fault : fault_combinations()) faults.push_back(&fault);
  std::vector<FaultRow> tried = TRY(measure_rows(runs, setup, faults, {seed, seed}));
  std::erase_if(tried, [](const FaultRow& row) { return row.first_aborted() != nullptr; });
  sort_range(tried, {}, [](const FaultRow& row) {
    return std::pair(row.fault->steps.size(), row.fault->name);
  });

  Hunt hunt{std::ssize(tried), {}};
  for (const Column column : {Column::lost, Column::duplicated, Column::reordered}) {
    const auto shows_impact = [&](const FaultRow& row) { return row.worst(column)[column] > 0; };
    const auto is_known = [&](const FaultRow& row) {
      return row.fault->allows_failover() && shows_impact(row);
    };
    const auto found = std::ranges::find_if(tried, shows_impact);
    if (found == tried.end() || std::ranges::any_of(table, is_known)) continue;
    if (std::ranges::count(hunt.found, found->fault) == 0) hunt.found.push_back(found->fault);
  }
  return hunt;
}

Failure failure_of(const Setup& setup, const FaultRow& row, Column column,
                   const Standard& standard) {
  const Measured& run = row.worst(column);
  Failure failure{.scenario = *scenario_of({setup, row.fault, run.seed}), .seed = run.seed};
  KafkaSpec& spec = spec_of(failure.scenario);

  const auto forbid = [&](std::string_view rule) {
    failure.rule = rule;
    if (!rule.empty()) spec.checks.forbid.emplace_back(rule);
  };
  const auto demand = [&](Measure measure, Duration most) {
    failure.rule = anomaly::bound_exceeded;
    failure.scenario.properties.push_back(bound_on(measure, most));
  };

  const Duration outage = is_outage(column)
                              ? std::chrono::milliseconds(standard.bound(*row.fault, column))
                              : Duration{};
  switch (column) {
    case Column::lost:
      failure.rule = rule_among(run, checkers::is_loss);
      failure.scenario = forbidding_loss(failure.scenario);
      break;
    case Column::duplicated: forbid(anomaly::duplicate); break;
    case Column::reordered: forbid(rule_among(run, is_reordering)); break;
    case Column::redelivered: forbid(anomaly::redelivered); break;
    // A failed send counts as infinitely slow.
    case Column::failed: demand(Measure::produce_latency, 24h); break;
    case Column::no_writes:
      failure.rule = anomaly::write_stall;
      spec.liveness.write_stall = outage;
      break;
    case Column::no_reads: demand(Measure::end_to_end_latency, outage); break;
  }
  return failure;
}

}  // namespace faultline::harness::assess
