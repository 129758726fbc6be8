#include "harness/run/run.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "harness/run/control_run.h"
#include "harness/run/operation_events.h"
#include "harness/run/operation_service.h"
#include "harness/run/property_commands.h"
#include "harness/run/unapplied_rules.h"
#include "harness/scenario/rolls.h"
#include "harness/steps/step_reader.h"

namespace faultline::harness {
namespace {

constexpr Duration tick_interval = 100ms;
// The interval at which wait_until() checks its condition.
constexpr Duration wait_step = 20ms;
// A finding's time window reaches back this far, because the fault that breaks an invariant has
// usually begun some seconds earlier.
constexpr Duration invariant_background = 5s;
// This many findings of each rule are reported in full. The others are only counted.
constexpr std::size_t findings_spelled_out = 8;
// The steps of a search for a linearization. An easy history needs a few for each operation, and a
// hard one uses up this limit in some seconds.
constexpr std::uint64_t search_steps_base = 20'000'000;
constexpr std::uint64_t search_steps_per_operation = 1'000;

// A run enables half of the buggify sites, and each enabled site fires one time in twenty. That is
// often enough to coincide with other rare events, and still lets the system make progress.
constexpr sim::BuggifyOptions rare_paths{.site_enabled = {1, 2}, .fires = {1, 20}};

// Returns a delay within `range` that tends towards the lower end. On average, it exceeds the lower
// end by a quarter of the span.
sim::Delay delay_of(const Range<Duration>& range) {
  return {.min = range.low, .mean_extra = (range.high - range.low) / 4, .max = range.high};
}

std::vector<const Bug*> bugs_of(const Scenario& scenario) {
  std::vector<const Bug*> bugs;
  for (const std::string& name : scenario.bugs)
    bugs.push_back(scenario.system->catalog().find_bug(name));
  return bugs;
}

bool is_of_command(const checkers::Finding& finding) {
  return finding.anomaly == checkers::anomaly::property_violated ||
         finding.anomaly == checkers::anomaly::model_violated ||
         finding.anomaly == checkers::anomaly::property_not_checked;
}

std::string target_of(const sim::World& world, const sim::FaultEvent& event) {
  if (event.node == sim::no_node || event.kind == sim::FaultKind::partition) return event.detail;
  const std::string& node = world.name_of(event.node);
  return event.peer == sim::no_node ? node : node + " <> " + world.name_of(event.peer);
}

// The faults of [chaos] are left to chance. But a family that waits for a probe may never fire.
std::vector<Omission> families_left_waiting(const SampledScenario& sampled,
                                            const Nemesis& nemesis) {
  if (has_episodes(sampled.scenario)) return {};
  std::map<std::pair<FaultKind, std::string>, bool> has_begun;
  for (const FaultSpec& fault : sampled.scenario.faults) {
    const auto is_it = [&](const auto& stated) { return stated.first == fault.id; };
    if (fault.when.empty() || std::ranges::any_of(sampled.stated_faults, is_it)) continue;
    has_begun[{fault.kind, fault.when}] |= !nemesis.why_missed(fault.id);
  }

  std::vector<Omission> omissions;
  for (const auto& [family, has_fired] : has_begun) {
    if (has_fired) continue;
    const auto& [kind, when] = family;
    omissions.push_back({.what = "no " + std::string(info_of(kind).name) +
                                 " of [chaos] was injected at '" + when + "'",
                         .is_random = true});
  }
  return omissions;
}

// The episodes end at `duration`, also in the middle of a roll.
void report_unfinished_rolls(Run& run) {
  for (const auto& [name, hit] : unfinished_rolls(run.scenario, run.result.effective_faults)) {
    const std::string roll = "the roll of chaos." + name;
    run.result.omissions.push_back({.what = roll + " was not finished",
                                    .why = "it hit " + std::to_string(hit) + " of " +
                                           std::to_string(run.topology.servers.size()) +
                                           " servers"});
    if (hit == 0)
      run.report({.anomaly = std::string(checkers::anomaly::vacuous),
                  .sentence = roll + " hit no server"});
  }
}

}  // namespace

RunResult run_scenario(const Scenario& scenario, std::uint64_t seed, const RunOptions& options) {
  if (options.drive && scenario.steps.empty()) {
    Scenario driven = scenario;
    driven.steps = {idle_step()};
    return run_scenario(driven, seed, options);
  }
  RunResult result = scenario.system->run(sample(scenario, seed), options);
  decide_excuses(result, options);
  return result;
}

std::string first_difference_of(const Scenario& scenario, std::uint64_t seed) {
  const RunOptions options{.keep_trace = true, .traces_calls = true};
  const RunResult first = run_scenario(scenario, seed, options);
  const RunResult second = run_scenario(scenario, seed, options);
  const std::optional<sim::Divergence> divergence =
      sim::first_divergence(first.trace, second.trace);
  if (!divergence)
    return "two runs had different hashes, but two more with their events kept were equal";
  return "the first event that differs is number " + std::to_string(divergence->index) +
         ":\n  first run:  " + divergence->first + "\n  second run: " + divergence->second;
}

Scenario forbidding_loss(Scenario scenario) {
  scenario.system->shrinking().forbid_loss(scenario);
  return scenario;
}

sim::Options world_options_of(const SampledScenario& sampled, const RunOptions& options) {
  const Scenario& scenario = sampled.scenario;
  sim::Options world;
  world.seed = sampled.source.seed();
  world.link.latency = delay_of(scenario.network.latency);
  world.disk.read_time = delay_of(Range<Duration>{50us, 200us});
  world.disk.write_time = delay_of(scenario.disk.write_latency);
  world.disk.sync_time = delay_of(scenario.disk.sync_latency);
  world.disk.capacity_bytes = static_cast<std::uint64_t>(scenario.disk.capacity_bytes);
  world.disk.write_back_after = scenario.disk.write_back_after;

  if (scenario.buggify) world.buggify = rare_paths;
  world.random_schedule = scenario.random_schedule;
  world.trace_keep = options.keep_trace ? sim::TraceKeep::all : sim::TraceKeep::none;
  return world;
}

Run::Run(sim::World& simulated, const SampledScenario& sampled, const RunOptions& options)
    : world(simulated),
      scenario(sampled.scenario),
      seed(sampled.source.seed()),
      topology(topology_of(scenario)),
      events(world, options.on_event),
      options_(options),
      sampled_(sampled),
      bugs_(bugs_of(scenario)),
      probes_([this](const Probe& probe, std::int32_t subject_id) { reached(probe, subject_id); }) {
  result.seed = seed;
  result.sampled = scenario;
  result.mask = sampled.mask;
}

sim::NodeId Run::add_node(const std::string& name, sim::Program program) {
  const bool is_server = std::ranges::count(topology.servers, name) > 0;
  if (is_server && place_server) return place_server(name, std::move(program));
  return world.add_node(name, {name}, std::move(program),
                        {.disk = world.options().disk, .clock = {}, .start = is_server});
}

bool Run::wait_until(const std::function<bool()>& condition, Time deadline) {
  while (!condition()) {
    if (world.now() >= deadline) return false;
    world.run_for(wait_step);
  }
  return true;
}

/// Returns whether the finding is ignored because the run has left the fault model. Three kinds
/// still count: findings that predate that moment, those of the history checker, and those of the
/// user's own commands.
bool Run::is_waived(const checkers::Finding& finding) const {
  const bool always_holds = finding.anomaly == checkers::anomaly::erased_without_order ||
                            checkers::rule_of(finding.anomaly).checker == checkers::history_checker;
  if (!is_beyond_fault_model() || is_of_command(finding) || always_holds) return false;
  return !finding.seen || finding.seen->at >= since_begin(beyond_since());
}

void Run::add_sighting(checkers::Finding& finding) const {
  if (!is_watched_ || finding.seen) return;
  const Time now = since_begin(world.now());
  finding.seen = checkers::Sighting{after(now, -invariant_background), now};
}

void Run::excuse(ExcusedFailure failure) {
  failure.is_certain = failure.is_certain || is_waived(failure.finding);
  add_sighting(failure.finding);
  const auto is_same = [&](const ExcusedFailure& one) {
    return one.signature == failure.signature && one.exemption == failure.exemption &&
           one.is_certain == failure.is_certain;
  };
  if (std::ranges::none_of(result.excused, is_same)) result.excused.push_back(std::move(failure));
}

void Run::report(checkers::Finding finding) {
  if (options_.on_finding) options_.on_finding(finding);
  if (is_waived(finding)) return;
  add_sighting(finding);

  // A scenario may tolerate a workload that did too little, but not a system that never came up.
  const bool is_of_set_up =
      deployment_ != nullptr && !is_set_up_ && finding.anomaly == checkers::anomaly::vacuous;
  const bool is_failure =
      is_of_set_up || !std::ranges::contains(scenario.tolerate, finding.anomaly);
  Broken& rule = broken_[checkers::rank_of(finding.anomaly)];
  if (rule.counts.empty())
    rule.counts.push_back({finding.anomaly, is_failure, 0, is_of_command(finding)});
  ++rule.counts.front().count;
  rule.counts.front().failure |= is_failure;
  if (is_failure && rule.findings.size() < findings_spelled_out)
    rule.findings.push_back(std::move(finding));
}

void Run::report(const checkers::Verdict& verdict) {
  // A system's own checker need not know what the scenario tolerates.
  const auto fails = [this](const auto& one) {
    return one.failure && !std::ranges::contains(scenario.tolerate, one.anomaly);
  };
  for (checkers::AnomalyCount count : verdict.counts) {
    count.failure = fails(count);
    broken_[checkers::rank_of(count.anomaly)].counts.push_back(std::move(count));
  }
  for (const checkers::Finding& finding : verdict.findings) {
    if (fails(finding)) broken_[checkers::rank_of(finding.anomaly)].findings.push_back(finding);
  }
  if (verdict.outcome != checkers::Verdict::Outcome::unknown) return;
  report({.anomaly = std::string(checkers::anomaly::not_checked), .sentence = verdict.reason});
}

void Run::check_within_limit(
    std::uint64_t operations,
    const std::function<void(const linearizability::Options&)>& check) const {
  if (options_.on_checker) options_.on_checker(true);
  check({.steps = search_steps_base + search_steps_per_operation * operations});
  if (options_.on_checker) options_.on_checker(false);
}

void Run::check_history() {
  if (std::exchange(has_checked_history_, true)) return;
  checkers::Guarantees& guarantees = result.guarantees;
  for (const std::string& anomaly : scenario.tolerate) {
    if (std::ranges::count(guarantees.tolerated, anomaly) == 0)
      guarantees.tolerated.push_back(anomaly);
  }
  for (const Property& property : scenario.properties) {
    if (!property.command.words.empty())
      guarantees.commands.push_back(
          {property.name, property.command.words, property.directory, property.timeout});
  }
  if (is_beyond_fault_model())
    guarantees.waived = "the faults went beyond the fault model, so clients were promised nothing";
  if (!is_set_up_) guarantees.incomplete = "the system did not become ready";
  result.history.faults = result.fault_times;

  Result<checkers::Verdict> verdict = Error(Errc::internal);
  check_within_limit(result.operations.size(), [&](const linearizability::Options& limits) {
    verdict = checkers::check_history(result.client_history(), limits);
  });
  if (verdict) {
    result.log = *std::move(verdict);
  } else {
    result.log.outcome = checkers::Verdict::Outcome::unknown;
    result.log.reason = "the checker refuses the " + verdict.error().detail;
  }
}

void Run::check_property_commands() {
  static constexpr checkers::RuleSet checked_histories{
      "histories that a property's command has checked", {checkers::anomaly::property_violated}};
  const std::size_t operations =
      result.is_log ? result.history.operations.size() : result.operations.size();
  PropertyResults ran = run_property_commands(result.client_history(), operations);
  for (checkers::Finding& finding : ran.findings) {
    if (finding.witness.empty()) finding.seen = checkers::Sighting{Time{}, Time(workload_length_)};
    report(std::move(finding));
  }

  if (ran.checks == 0) return;
  count(checked_histories, ran.checks);
  result.metrics.push_back({"property_checks", "checks by a command", ran.checks});
  if (ran.with_errors > 0)
    result.metrics.push_back(
        {"property_checks_with_stderr", "of them wrote to stderr", ran.with_errors});
}

void Run::report_history() {
  const auto give_no_verdict = [this](const std::string& why) {
    report({.anomaly = std::string(checkers::anomaly::not_checked), .sentence = why});
  };
  // Any other deployment that records operations has checked them itself.
  const bool needs_history = !scenario.properties.empty() || scenario.real;
  if (needs_history && !result.has_client_history() && !result.operations.empty()) {
    add_described_operations(result);
    if (scenario.properties.empty() && counted_.empty())
      result.guarantees.incomplete =
          "no rule has counted these operations with Run::count(), and real servers cannot be "
          "looked into";
  }
  if (!result.has_client_history()) {
    if (is_set_up_ && !scenario.properties.empty())
      give_no_verdict("this system records no history, so no [[property]] can be checked");
    if (is_set_up_ && scenario.real)
      give_no_verdict("this system records no history, and real servers cannot be looked into");
    return;
  }

  check_history();
  if (is_set_up_) check_property_commands();
  checkers::Verdict found;
  found.findings = result.log.findings;
  found.counts = result.log.counts;
  for (checkers::AnomalyCount& count : found.counts) count.is_in_history = true;
  report(found);

  // A failure, or a run that has tested too little, says already why the run is not valid.
  const bool is_explained = std::ranges::any_of(broken_, [](const auto& rule) {
    return !rule.second.findings.empty() ||
           rule.first == checkers::rank_of(checkers::anomaly::vacuous);
  });
  const bool is_exempt =
      !result.guarantees.waived.empty() ||
      find_exemption(result.exemptions, Exemption::Kind::clients_unchecked) != nullptr;
  if (result.log.outcome != checkers::Verdict::Outcome::unknown || is_explained ||
      (is_exempt && !scenario.real))
    return;
  if (!result.log.has_tested_too_little) return give_no_verdict(result.log.reason);
  report({.anomaly = std::string(checkers::anomaly::vacuous), .sentence = result.log.reason});
}

bool Run::has_failed() const {
  return std::ranges::any_of(broken_,
                             [](const auto& rule) { return !rule.second.findings.empty(); });
}

std::uint64_t Run::faults_begun() const {
  std::uint64_t sum = 0;
  for (const auto& [kind, count] : nemesis_->begun()) sum += count;
  return sum;
}

void Run::count(const checkers::RuleSet& set, std::uint64_t things) {
  for (auto& [known, count] : counted_) {
    if (known != &set) continue;
    count += things;
    return;
  }
  counted_.emplace_back(&set, things);
}

void Run::begin_counters_near_limits() {
  if (!scenario.buggify || scenario.real) return;
  counters_.emplace(seed, [this](const Counter& counter, std::int64_t value) {
    events.add({"buggify.counter", "buggify",
                "each " + std::string(counter.name) + " begins at " + std::to_string(value)});
  });
}

bool Run::begin(Deployment& deployment) {
  deployment_ = &deployment;
  for (const NodeNames* names : {&topology.servers, &topology.clients}) {
    for (const std::string& name : *names) {
      const sim::NodeId node = world.node_named(name);
      const bool deployment_has_added_each_node_of_the_topology = node != sim::no_node;
      ENSURE(deployment_has_added_each_node_of_the_topology);
      nodes_[name] = node;
    }
  }

  nemesis_.emplace(world, scenario, seed, topology, nodes_, deployment, thread_faults,
                   options_.on_injection);
  if (options_.on_built)
    options_.on_built(world, scenario.real ? deployment.of_servers() : deployment);
  is_set_up_ = deployment.set_up();
  return is_set_up_;
}

void Run::begin_workload() {
  began_ = world.now();
  world.count_times_from(began_);
  if (options_.on_begin) options_.on_begin(began_ - Time{});
  events.add_phase("phase.workload", "the workload begins");
  schedule_branches();

  deployment_->start_workload();
  for (const std::string& client : topology.clients) world.restart(nodes_.at(client), Duration{});
  nemesis_->schedule(began_);
  is_watched_ = true;
  tick();
}

void Run::work() {
  begin_workload();
  if (has_episodes(scenario)) return run_episodes();
  if (!deployment_->drive_workload()) world.run_for(scenario.duration);
}

void Run::work_in_steps(const std::function<void(Nemesis& nemesis)>& perform_steps) {
  begin_workload();
  world.run_for(Duration{});  // The clients start.
  perform_steps(*nemesis_);
  if (is_watched_) deployment_->drive_workload();
  workload_length_ = std::max<Duration>(world.now() - began_, 1ms);
}

// The first check lets the clients get going, so that the first fault has something to hit.
void Run::run_episodes() {
  const auto passes_check = [this] { return deployment_->check_episode() && !has_failed(); };
  std::set<std::int64_t> turns;
  for (const FaultSpec& fault : scenario.faults) turns.insert(fault.turn);

  world.run_for(scenario.episodes.from);
  bool goes_on = passes_check();
  for (const std::int64_t turn : turns) {
    if (!goes_on || (result.episodes > 0 && world.now() - began_ >= scenario.duration)) break;
    ++result.episodes;
    events.add({"episode.begins",
                "harness",
                "begins episode " + std::to_string(turn),
                {},
                Weight::routine});
    begin_turn(turn);
    wait_until([&] { return nemesis_->has_ended(turn); },
               after(world.now(), scenario.episodes.length));
    nemesis_->end_turn(turn);
    goes_on = passes_check();
  }
  workload_length_ = world.now() - began_;
  result.has_failed_check = !goes_on;
  result.metrics.push_back({"episodes", "episodes", result.episodes});
}

void Run::settle() {
  deployment_->stop_workload();
  events.add_phase("phase.heal", "the workload is over: all faults end, all servers start");
  is_over_ = true;
  world.end_buggify_faults();
  heal();
  deployment_->settle();
  is_watched_ = false;
  settled_ = world.now();
  deployment_->audit();
}

void Run::tick() {
  if (!is_watched_) return;
  deployment_->on_tick();
  if (options_.on_tick) options_.on_tick(*this, *deployment_);
  world.schedule(after(world.now(), tick_interval), [this] { tick(); });
}

void Run::reached(const Probe& probe, std::int32_t subject_id) {
  if (!is_watched_ || world.current_node() == sim::no_node) return;
  const std::string& node = world.name_of(world.current_node());
  nemesis_->reached(probe, node, subject_id);
  if (options_.on_probe) options_.on_probe(world.now() - began_, probe, node);
}

void Run::reach(const Probe& probe, const std::string& node) {
  nemesis_->note_actor(probe.name, node);
  if (!is_watched_) return;
  nemesis_->reached(probe, node, -1);
  if (options_.on_probe) options_.on_probe(world.now() - began_, probe, node);
}

void Run::take(const Branch& branch) {
  world.reseed(static_cast<std::uint64_t>(branch.seed));
  if (branch.fault_free) nemesis_->cease();
}

// Schedules both the scenario's branches and the optional branch points. Sharing this code ensures
// that a saved branch is replayed between the same two events as in the original run.
void Run::schedule_branches() {
  for (const Branch& branch : scenario.branches)
    world.schedule(after(began_, branch.at), [this, &branch] { take(branch); });
  for (std::size_t i = 0; i < options_.branch_points.size(); ++i) {
    world.schedule(after(began_, options_.branch_points[i].at), [this, i] {
      if (options_.on_branch_point(i))
        take(result.sampled.branches.emplace_back(options_.branch_points[i]));
    });
  }
}

void Run::measure() {
  is_watched_ = false;
  if (!scenario.real) result.hash = world.hash();
  result.events = world.event_count();
  result.simulated = world.now() - Time{};
  result.set_up_time = began_ - Time{};
  if (options_.keep_trace) result.trace = world.take_log();
  measure_faults();
}

void Run::measure_faults() {
  for (const sim::FaultEvent& event : world.faults().events()) {
    const Time end = event.end == no_deadline ? world.now() : event.end;
    if (event.start >= std::min(settled_, world.now()) || end < began_) continue;
    result.fault_times.push_back({std::string(sim::to_string(event.kind)), target_of(world, event),
                                  since_begin(std::max(event.start, began_)), since_begin(end)});
  }
  for (const Nemesis::Interval& fault : nemesis_->unlisted()) {
    result.fault_times.push_back({std::string(info_of(fault.kind).name), fault.node,
                                  since_begin(fault.begin), since_begin(fault.end)});
  }

  for (const auto& [id, words] : sampled_.stated_faults) {
    if (words.empty()) continue;  // It is a driver's step, which need not hit anything.
    if (std::optional<std::string> why = nemesis_->why_missed(id))
      result.omissions.push_back({words + " was not injected", *std::move(why)});
    else
      begun_faults_[id] = nemesis_->why_idle(id).value_or("it hit no request or record");
  }
  std::ranges::move(families_left_waiting(sampled_, *nemesis_),
                    std::back_inserter(result.omissions));
  result.effective_faults = nemesis_->effective_faults();
  result.has_chaos = sampled_.has_chaos;
  for (const auto& [kind, count] : nemesis_->begun())
    result.ordered.push_back({std::string(info_of(kind).name), count});
  for (std::size_t i = 0; i < sim::fault_kinds; ++i) {
    const auto kind = static_cast<sim::FaultKind>(i);
    if (const std::uint64_t count = world.faults().count_of(kind); count > 0)
      result.faults.push_back({std::string(sim::to_string(kind)), count});
  }
}

// `app` saves a failure with all faults of its run, so only one of those has to have an effect.
void Run::report_idle_faults() {
  if (scenario.retarget_from && !result.effective_faults.empty()) return;
  const std::set<std::string> effective(result.effective_faults.begin(),
                                        result.effective_faults.end());
  for (const auto& [id, words] : sampled_.stated_faults) {
    if (begun_faults_.contains(id) && !effective.contains(id))
      result.omissions.push_back({words + " had no effect", begun_faults_.at(id)});
  }
}

// A system need not count what it examines. But if it does, a count must be above 0.
bool Run::has_applied_no_rule() const {
  const auto is_idle = [](const auto& counted) { return counted.second == 0; };
  return !counted_.empty() && std::ranges::all_of(counted_, is_idle) &&
         std::ranges::all_of(result.examined,
                             [](const checkers::Examined& set) { return set.count == 0; });
}

RunResult Run::conclude() {
  report_idle_faults();
  if (!is_set_up_ && deployment_ != nullptr && !has_failed())
    report({.anomaly = std::string(checkers::anomaly::vacuous),
            .sentence = "the system did not become ready"});
  report_history();
  if (result.has_failed_check && !has_failed()) {
    const std::string why = "a check had failed, or the clients had not got going in time";
    if (result.episodes == 0)
      report({.anomaly = std::string(checkers::anomaly::vacuous),
              .sentence = "no episode began, because " + why});
    result.omissions.push_back({"the episodes ended early", why, true});
  } else if (is_set_up_ && has_episodes(scenario) && scenario.faults.empty() && broken_.empty()) {
    report({.anomaly = std::string(checkers::anomaly::vacuous),
            .sentence = "no episode began, because there is no fault for one"});
  }
  if (result.episodes > 0 && !has_failed()) report_unfinished_rolls(*this);
  if (is_set_up_ && broken_.empty() && result.log.vacuity.operations == 0 && has_applied_no_rule())
    report({.anomaly = std::string(checkers::anomaly::vacuous),
            .sentence = "no rule was applied to anything"});

  for (auto& [rank, rule] : broken_) {
    std::ranges::move(rule.counts, std::back_inserter(result.counts));
    std::ranges::move(rule.findings, std::back_inserter(result.findings));
  }
  if (is_beyond_fault_model())
    result.exemptions.push_back(
        {"data and service",
         "the faults went beyond the fault model, so only histories and erasures were checked",
         Exemption::Kind::beyond_fault_model});

  result.outcome = worst_of(result.findings);
  for (const auto& [set, count] : counted_)
    result.examined.push_back(checkers::examined(*set, count));
  for (const auto& [what, count] : skipped_) result.examined.push_back({std::string(what), count});
  if (is_set_up_) report_unapplied_rules(result);
  if (!result.service && !result.operations.empty())
    result.service = service_of(result.operations, Time(workload_length_));
  return std::move(result);
}

}  // namespace faultline::harness
