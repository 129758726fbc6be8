#include "harness/systems/broker/assess/runs.h"

#include <algorithm>
#include <set>

#include "base/json/fields.h"
#include "harness/campaign/worker_pool.h"
#include "harness/run/run.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/assess/model.h"

namespace faultline::harness::assess {

static void list_fields(const JsonFields& field, Measured& it) {
  field("seed", it.seed)("values", it.values)("latency_us", it.latency_us)("rules", it.rules);
  field("failure_reason", it.failure_reason);
}

namespace {

// Returns why the run gave no usable measurement, or an empty string. A safety violation is not
// such a reason, because the metrics measure its impact.
std::string failure_reason_of(const RunResult& result) {
  for (const checkers::Finding& finding : result.findings) {
    if (checkers::rule_of(finding.anomaly).severity != checkers::Severity::safety)
      return finding.anomaly + ": " + to_text(finding.sentence, result.history);
  }

  // Only the first fault must be injected. A later step of a sequence may find no target, such as
  // the leader of a leaderless partition.
  const auto is_main = [](const FaultSpec& fault) { return fault.kind != FaultKind::slow_network; };
  const auto first = std::ranges::find_if(result.sampled.faults, is_main);
  if (first == result.sampled.faults.end()) return "";
  if (std::ranges::contains(result.effective_faults, first->id)) return "";
  return std::ranges::contains(result.ordered, info_of(first->kind).name, &FaultCount::kind)
             ? "the fault had no effect"
             : "the fault was not injected";
}

Measured measured_in(const RunResult& result) {
  Measured measured{.seed = result.seed, .failure_reason = failure_reason_of(result)};
  for (const checkers::AnomalyCount& count : result.counts) measured.rules.push_back(count.anomaly);

  std::uint64_t failed = 0;
  for (const checkers::LogOperation& operation : result.history.operations) {
    const bool is_of_workload = operation.invoked < Time(result.sampled.duration);
    if (is_of_workload && operation.told() != checkers::Outcome::ok)
      failed += result.history.sent_by(operation).size();
  }

  const checkers::Impact& impact = result.log.impact;
  const checkers::Service service = result.service.value_or(checkers::Service());
  const auto count = [](std::uint64_t records) { return static_cast<std::int64_t>(records); };
  measured.values = {count(impact.lost()),
                     count(service.duplicated),
                     count(service.reordered),
                     count(service.redelivered),
                     count(failed),
                     service.write_outage / 1ms,
                     service.read_outage / 1ms};
  measured.latency_us = service.produce_latency.median / 1us;
  return measured;
}

}  // namespace

std::string_view to_string(Column column) {
  return std::array{"lost",   "duplicated", "reordered", "redelivered",
                    "failed", "no writes",  "no reads"}[static_cast<std::size_t>(column)];
}

Result<Scenario> scenario_of(const PlannedRun& run) {
  std::optional<Scenario> scenario = with_fault(TRY(model_of(run.setup)), *run.fault, run.seed);
  if (!scenario) return Error(Errc::not_found);
  return *std::move(scenario);
}

Result<std::vector<Measured>> Runs::measure(std::span<const PlannedRun> planned) {
  struct Missing {
    std::string key;
    Scenario scenario;
    std::uint64_t seed;
  };

  std::vector<std::string> keys;
  std::vector<Missing> missing;
  std::set<std::string> asked;
  for (const PlannedRun& run : planned) {
    Scenario scenario = TRY(scenario_of(run));
    const std::string& key = keys.emplace_back(std::to_string(run.seed) + write_scenario(scenario));
    if (!known_.contains(key) && asked.insert(key).second)
      missing.push_back({key, std::move(scenario), run.seed});
  }

  bool is_stopped = false;
  const auto work = [&](std::uint64_t i) {
    return to_json_line(measured_in(run_scenario(missing[i].scenario, missing[i].seed)));
  };
  const PoolEvents events{.on_result =
                              [&](std::uint64_t i, const std::string& response) {
                                known_[missing[i].key] = from_json_line<Measured>(response);
                              },
                          .on_crash =
                              [&](std::uint64_t i, const std::string&) {
                                known_[missing[i].key] = {.seed = missing[i].seed,
                                                          .failure_reason = "crash"};
                              },
                          .on_tick = [&] { is_stopped = !goes_on_(count()); },
                          .enough = [&] { return is_stopped; },
                          .quiet = true};
  if (!missing.empty()) run_in_workers({0, missing.size() - 1}, jobs_, work, events);
  if (is_stopped) return Error(Errc::cancelled);

  std::vector<Measured> results;
  for (const std::string& key : keys) {
    if (!known_.contains(key))
      return Error(Errc::resource_exhausted, "no process could be started");
    results.push_back(known_.at(key));
  }
  return results;
}

}  // namespace faultline::harness::assess
