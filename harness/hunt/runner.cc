#include "harness/hunt/runner.h"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <set>
#include <sstream>
#include <utility>

#include "checkers/rule_needs.h"
#include "checkers/rules.h"
#include "harness/campaign/branching.h"
#include "harness/campaign/seed_report.h"
#include "harness/campaign/watchdog.h"
#include "harness/hunt/profiles.h"
#include "harness/hunt/tally.h"
#include "harness/run/coverage.h"
#include "harness/run/run.h"
#include "harness/shrink/reason.h"
#include "reports/json_fields.h"

namespace faultline::harness {

static void list_fields(const JsonFields& field, RunCost& it) {
  field("set_up_seconds", it.set_up_seconds)("other_seconds", it.other_seconds);
  field("servers", it.servers)("restarts", it.restarts)("episodes", it.episodes);
}

static void list_fields(const JsonFields& field, HuntViolation& it) {
  field("symptoms", it.symptoms)("rule", it.rule)("variant", it.variant)("sentence", it.sentence);
}

static void list_fields(const JsonFields& field, HuntOutcome& it) {
  field("cost", it.cost)("probes", it.probes)("events", it.events)("simulated_ns", it.simulated_ns);
  field("verdict", it.verdict)("undecided", it.undecided)("effective_faults", it.effective_faults);
  field("has_failed_check", it.has_failed_check);
  field("has_excused_exit", it.has_excused_exit)("refusal", it.refusal)("impact", it.impact);
  field("statistics", it.statistics)("symptoms", it.symptoms)("rule", it.rule);
  field("variant", it.variant)("sentence", it.sentence)("further", it.further);
}

namespace {

// An outcome has about a thousand small values in its two long lists. As JSON they took a twentieth
// of a hunt's time, so they follow the JSON as plain text.
std::string encode_outcome(HuntOutcome outcome) {
  const std::vector<checkers::Examined> examined = std::exchange(outcome.statistics.examined, {});
  const auto states = std::exchange(outcome.states, {});
  std::ostringstream text;
  text << to_json_line(std::move(outcome)) << '\n' << states.size();
  for (const auto& [state, at] : states) text << ' ' << state << ' ' << at;
  for (const checkers::Examined& set : examined) {
    text << ' ' << set.count << ' ' << set.rules.size() << ' ' << set.noun << '\0';
    for (const std::string& rule : set.rules) text << rule << '\0';
  }
  return std::move(text).str();
}

HuntOutcome decode_outcome(const std::string& encoded) {
  std::istringstream text(encoded);
  std::string json;
  std::size_t count = 0;
  std::getline(text, json) >> count;
  auto outcome = from_json_line<HuntOutcome>(json);
  for (State state = 0; count-- > 0 && text >> state;) text >> outcome.states[state];
  for (checkers::Examined set; text >> set.count >> count;) {
    std::getline(text.ignore(), set.noun, '\0');
    set.rules.resize(count);
    for (std::string& rule : set.rules) std::getline(text, rule, '\0');
    outcome.statistics.examined.push_back(set);
  }
  return outcome;
}

// Runs of episodes are few, so each profile gets reports of its own.
std::string hunted_symptom(const checkers::Finding& finding, const Scenario& scenario) {
  const std::string symptom = symptom_of(finding, scenario);
  return has_episodes(scenario) ? symptom + " in " + scenario.name : symptom;
}

std::string result_of(const harness::RunResult& result, const Coverage& coverage,
                      RunCost cost = {}) {
  HuntOutcome outcome;
  outcome.cost = cost;
  for (const auto& [state, at] : coverage.states()) outcome.states[state] = at.count();
  for (const Probe* probe : result.sampled.system->catalog().probes) {
    if (coverage.probes().contains(probe->name)) outcome.probes.emplace_back(probe->name);
  }
  for (const std::string& probe : topology_of(result.sampled).probes) {
    if (coverage.probes().contains(probe)) outcome.probes.push_back(probe);
  }

  outcome.events = result.events;
  outcome.simulated_ns = result.simulated.count();
  const SeedReport report = report_of(result);
  outcome.verdict = report.outcome;
  if (report.unchecked_clients && !report.has_left_fault_model())
    outcome.undecided = report.unchecked_clients->reason;
  outcome.effective_faults = result.effective_faults;
  outcome.has_failed_check = result.has_failed_check;
  outcome.has_excused_exit =
      find_exemption(result.exemptions, Exemption::Kind::excused_exit) != nullptr;
  outcome.refusal = result.refusal;
  outcome.impact = result.log.impact;
  outcome.statistics = statistics_of(report, std::nullopt);

  std::vector<HuntViolation> violations;
  for (const checkers::Finding& finding : result.findings) {
    const checkers::Severity severity = checkers::rule_of(finding.anomaly).severity;
    if (severity == checkers::Severity::unknown && outcome.undecided.empty())
      outcome.undecided = to_text(finding.sentence, result.history.names);
    if (severity == checkers::Severity::vacuous || severity == checkers::Severity::unknown)
      continue;
    std::string symptom = hunted_symptom(finding, result.sampled);
    const auto same = std::ranges::find_if(violations, [&](const HuntViolation& known) {
      // A library's mistakes do not follow from each other.
      if (checkers::is_self_contained(finding.anomaly) || checkers::blames_library(finding.anomaly))
        return known.symptoms.front() == symptom;
      return !checkers::is_self_contained(known.rule) && !checkers::blames_library(known.rule);
    });
    if (same == violations.end()) {
      violations.push_back({{std::move(symptom)},
                            finding.anomaly,
                            finding.variant,
                            to_text(finding.sentence, result.history.names)});
    } else if (std::ranges::count(same->symptoms, symptom) == 0) {
      same->symptoms.push_back(std::move(symptom));
    }
  }
  if (!violations.empty()) {
    outcome.symptoms = violations.front().symptoms;
    outcome.rule = violations.front().rule;
    outcome.variant = violations.front().variant;
    outcome.sentence = violations.front().sentence;
    outcome.further.assign(violations.begin() + 1, violations.end());
  }

  return encode_outcome(std::move(outcome));
}

Result<HuntOutcomes> collect(const Runner& runner, std::size_t count,
                             const std::function<bool(const harness::PoolEvents&)>& start) {
  HuntOutcomes outcomes(count);
  harness::PoolEvents events;
  events.quiet = true;
  events.on_tick = [] {};

  events.on_result = [&](std::uint64_t index, const std::string& summarize) {
    outcomes[index] = decode_outcome(summarize);
  };
  std::set<std::uint64_t> endless;
  events.on_signal = [&](std::uint64_t index, int signal) {
    if (signal == SIGVTALRM) endless.insert(index);
  };
  events.on_crash = [&](std::uint64_t index, const std::string& how) {
    if (runner.stop()) return;  // The signal that ends the hunt also reaches the workers.
    HuntOutcome& outcome = outcomes[index].emplace();
    outcome.rule = endless.contains(index) ? endless_run : harness::failure::crash;
    outcome.verdict = RunResult::Outcome::internal;
    outcome.symptoms = {how};
    outcome.statistics = statistics_of(report_of_crash(0, how), std::nullopt);
    outcome.sentence = "the process was " + how;
  };

  const auto failed = [](const std::optional<HuntOutcome>& outcome) {
    return outcome && !outcome->symptoms.empty();
  };
  events.enough = [&] {
    return runner.stop() || (runner.until_failure && std::ranges::any_of(outcomes, failed));
  };

  if (!start(events)) return Error(Errc::resource_exhausted, "no process could be started");
  return outcomes;
}

}  // namespace

Result<HuntOutcomes> Runner::run(std::span<const Attempt> attempts) const {
  const auto work = [&](std::uint64_t index) {
    Coverage coverage;
    RunCost cost;
    auto last = std::chrono::steady_clock::now();
    const auto lap = [&last] {
      const auto before = std::exchange(last, std::chrono::steady_clock::now());
      return std::chrono::duration<double>(last - before).count();
    };
    harness::RunOptions options = with_watchdog(coverage.listeners());
    options.on_begin = [&](Duration) { cost.set_up_seconds = lap(); };
    const RunResult result = run_scenario(attempts[index].scenario, attempts[index].seed, options);
    cost.other_seconds = lap();
    cost.servers = topology_of(result.sampled).servers.size();
    cost.restarts = std::max(result.metric("server_starts"), cost.servers) - cost.servers;
    cost.episodes = result.episodes;
    return result_of(result, coverage, cost);
  };
  return collect(*this, attempts.size(), [&](harness::PoolEvents events) {
    events.on_result = [&, take = events.on_result](std::uint64_t index, const std::string& text) {
      take(index, text);
      const Scenario& scenario = attempts[index].scenario;
      if (topology_of(scenario).has_server_programs || has_suspect_library(scenario))
        on_outcome(attempts[index], decode_outcome(text));
    };
    return harness::run_in_workers({0, attempts.size() - 1}, jobs, work, events);
  });
}

Result<HuntOutcomes> Runner::fork(const Attempt& trunk,
                                  const std::vector<harness::Branch>& branches) const {
  Coverage coverage;
  harness::Branching branching;
  branching.branches = branches;
  branching.jobs = jobs;
  branching.options = with_watchdog(coverage.listeners());
  branching.summarize = [&](std::size_t, const harness::RunResult& result) {
    return result_of(result, coverage);
  };
  return collect(*this, branches.size(), [&](const harness::PoolEvents& events) {
    return harness::run_branches(trunk.scenario, trunk.seed, branching, events);
  });
}

}  // namespace faultline::harness
