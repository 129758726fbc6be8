#include "harness/hunt/runner.h"

#include <sys/time.h>

#include <algorithm>
#include <csignal>
#include <nlohmann/json.hpp>
#include <utility>

#include "checkers/rules.h"
#include "harness/campaign/branching.h"
#include "harness/hunt/tally.h"
#include "harness/shrink/reason.h"
#include "harness/systems/kafka/explain/coverage.h"
#include "reports/harm_json.h"

namespace faultline::harness {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Harvest, states, marks, events, simulated_ns, vacuous, harm, symptoms, rule, sentence)

namespace {

// SIGVTALRM ends a process that computes for a minute between two snapshots. A fork does not inherit the timer.
harness::RunOptions watched(Coverage& coverage) {
  static constexpr itimerval patience{.it_interval = {}, .it_value = {.tv_sec = 60, .tv_usec = 0}};
  harness::RunOptions options = coverage.listeners();
  options.on_snapshot = [look = options.on_snapshot](const harness::Snapshot& snapshot) {
    ::setitimer(ITIMER_VIRTUAL, &patience, nullptr);
    look(snapshot);
  };
  return options;
}

std::string answer_of(const harness::RunResult& result, const Coverage& coverage) {
  Harvest harvest;
  for (const auto& [state, at] : coverage.states()) harvest.states[state] = at.count();
  harvest.marks.assign(coverage.marks().begin(), coverage.marks().end());
  harvest.events = result.events;
  harvest.simulated_ns = result.simulated.count();
  harvest.vacuous = result.outcome == harness::RunResult::Outcome::vacuous;
  harvest.harm = result.log.harm;
  for (const checkers::Finding& finding : result.findings) {
    if (checkers::rule_of(finding.anomaly).severity == checkers::Severity::vacuous) continue;
    if (harvest.symptoms.empty()) {
      harvest.rule = finding.anomaly;
      harvest.sentence = to_text(finding.sentence, result.history.names);
    }
    const bool is_general =
        finding.anomaly == checkers::anomaly::surprise || finding.anomaly == checkers::anomaly::property_broken;
    std::string symptom = is_general ? harness::reason_of(finding) : finding.anomaly;
    if (std::ranges::count(harvest.symptoms, symptom) == 0) harvest.symptoms.push_back(std::move(symptom));
  }
  return nlohmann::json(harvest).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Result<Harvests> collect(const Runner& runner, std::size_t count, const std::function<bool(const harness::PoolEvents&)>& start) {
  Harvests harvests(count);
  harness::PoolEvents events;
  events.quiet = true;
  events.on_tick = [] {};
  events.on_answer = [&](std::uint64_t place, const std::string& answer) {
    harvests[place] = nlohmann::json::parse(answer).get<Harvest>();
  };
  events.on_crash = [&](std::uint64_t place, const std::string& how) {
    if (runner.stop()) return;  // the signal that ends the hunt reaches its workers too
    Harvest& harvest = harvests[place].emplace();
    harvest.rule = how.starts_with("killed by signal " + std::to_string(SIGVTALRM)) ? endless_run : harness::failure::crash;
    harvest.symptoms = {how};
    harvest.sentence = "the process was " + how;
  };
  const auto failed = [](const std::optional<Harvest>& harvest) { return harvest && !harvest->symptoms.empty(); };
  events.enough = [&] { return runner.stop() || (runner.until_failure && std::ranges::any_of(harvests, failed)); };
  if (!start(events)) return Error(Errc::resource_exhausted, "no process could be started");
  return harvests;
}

}  // namespace

Result<Harvests> Runner::run(std::span<const Attempt> attempts) const {
  const auto work = [&](std::uint64_t place) {
    Coverage coverage;
    return answer_of(harness::run_scenario(attempts[place].scenario, attempts[place].seed, watched(coverage)), coverage);
  };
  return collect(*this, attempts.size(), [&](const harness::PoolEvents& events) {
    return harness::run_in_workers({0, attempts.size() - 1}, jobs, work, events);
  });
}

Result<Harvests> Runner::fork(const Attempt& trunk, const std::vector<harness::Branch>& branches) const {
  Coverage coverage;
  harness::Branching branching;
  branching.branches = branches;
  branching.jobs = jobs;
  branching.trial = watched(coverage);
  branching.answer = [&](std::size_t, const harness::RunResult& result) { return answer_of(result, coverage); };
  return collect(*this, branches.size(), [&](const harness::PoolEvents& events) {
    return harness::run_branches(trunk.scenario, trunk.seed, branching, events);
  });
}

}  // namespace faultline::harness
