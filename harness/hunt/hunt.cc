#include "harness/hunt/hunt.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/rule_needs.h"
#include "checkers/rules.h"
#include "harness/hunt/corpus.h"
#include "harness/hunt/profiles.h"
#include "harness/hunt/runner.h"
#include "harness/scenario/rolls.h"
#include "harness/scenario/sampling.h"

namespace faultline::harness {

namespace {

// The number of runs per process and round. With more runs, less time is wasted at the end of a
// round. With fewer runs, the hunt uses new results sooner.
constexpr std::uint64_t runs_per_job = 16;
// A run that takes this long has a line of progress to itself, and a short round.
constexpr double long_run_seconds = 5;
constexpr std::uint64_t long_runs_per_job = 3;
constexpr std::uint64_t futures_per_job = 2;
// One refused run is not enough to give a profile up, because the swarm may leave the refused
// client out of the next.
constexpr std::uint64_t refusals_max = 3;
// Below this size, a corpus contains only common states that every run reaches.
constexpr std::size_t mature_corpus_size = 16;
// A rough estimate of a run's events per simulated second.
constexpr std::uint64_t events_per_second = 5'000;
constexpr double events_per_real_second = 100'000;
// Each new cause earns a timed profile this much more time. So one that finds many in a short run
// goes on before the costly ones have their turn.
constexpr double seconds_per_cause = 10;

constexpr std::array mixture{Strategy::swarm,   Strategy::swarm,   Strategy::swarm,
                             Strategy::swarm,   Strategy::novelty, Strategy::novelty,
                             Strategy::novelty, Strategy::random};

// Returns the profile of this name as it is built in, without the changes of --set.
std::optional<Scenario> built_in_original(const Scenario& profile) {
  for (Scenario& one : built_in_profiles(*profile.system)) {
    if (one.name == profile.name) return std::move(one);
  }
  return std::nullopt;
}

// Some built-in profiles test with scripts or procedures, and have no faults by design.
bool needs_effective_fault(const Scenario& profile) {
  if (has_faults(profile)) return true;
  const std::optional<Scenario> original = built_in_original(profile);
  return original && has_faults(*original);
}

struct Profile {
  const harness::Scenario* scenario;
  Corpus corpus;
  std::vector<std::string> probes{};  // The probes that this profile has reached.
  std::uint64_t planned = 0;
  std::uint64_t finished = 0;
  std::uint64_t passed = 0;        // See Tally.
  std::uint64_t idle = 0;          // The runs that were valid, but in which no fault had an effect.
  std::uint64_t beyond_model = 0;  // The runs whose faults have left them without a verdict.
  /// The [[fault]] tables that have had no effect so far: their descriptions, by id.
  std::map<std::string, std::string> missed_faults{};
  std::uint64_t refused = 0;
  std::string last_refusal{};
  bool is_given_up = false;
  std::uint64_t causes = 0;  // Those that it was the first to show.
  std::uint64_t events = 0;
  RunCost cost{};
  const bool has_programs = topology_of(*scenario).has_server_programs;
  const bool has_library = has_suspect_library(*scenario);
  const bool is_timed = has_programs || has_library;
  const bool needs_fault = needs_effective_fault(*scenario);

  /// Until the cost of a program is known, each job gets one run.
  std::uint64_t runs_per_round() const {
    if (!is_timed) return runs_per_job;
    if (finished == refused) return 1;
    const double seconds = cost.set_up_seconds + cost.other_seconds;
    return seconds < long_run_seconds * static_cast<double>(finished) ? runs_per_job
                                                                      : long_runs_per_job;
  }

  /// Estimates the event count of a run that has not finished or whose process died.
  std::uint64_t guess() const {
    return events_per_second * static_cast<std::uint64_t>(1 + scenario->duration / 1s);
  }
  /// Returns the work in events, because event counts are the same on every machine and seconds are
  /// not. A profile with timing guarantees has few distinct runs, so its work counts several times.
  /// The start of a program makes few events, so such a profile counts by its time.
  std::uint64_t work() const {
    if (is_timed && finished > 0) {
      const double mean =
          (cost.set_up_seconds + cost.other_seconds) / static_cast<double>(finished);
      const double seconds =
          mean * static_cast<double>(planned) - seconds_per_cause * static_cast<double>(causes);
      return static_cast<std::uint64_t>(events_per_real_second * std::max(seconds, 0.0));
    }
    const std::uint64_t weight = scenario->system->hunting().event_cost(*scenario) *
                                 (scenario->system->hunting().promises_timing(*scenario) ? 4 : 1);
    return weight * planned * (finished == 0 ? guess() : events / finished);
  }
};

class Hunt {
 public:
  explicit Hunt(const Options& options)
      : options_(options),
        runner_{std::max(options.jobs, 1u), options.until_first, [this] { return is_over(); },
                [this](const Attempt& attempt, const HuntOutcome& run) {
                  if (has_episodes(attempt.scenario) ||
                      run.cost.set_up_seconds + run.cost.other_seconds >= long_run_seconds)
                    options_.on_long_run(attempt, run);
                }} {
    for (const harness::Scenario& profile : options.profiles) {
      profiles_.push_back({&profile, Corpus(options.corpus, profile)});
      if (options.own_profiles.contains(profile.name) && !tolerates_omissions(profile)) {
        const SampledScenario sampled = sample(profile, 1);
        profiles_.back().missed_faults.insert(sampled.stated_faults.begin(),
                                              sampled.stated_faults.end());
      }
      tally_.states.insert(profiles_.back().corpus.states().begin(),
                           profiles_.back().corpus.states().end());
      for (const reports::Row& row : profile.system->reporting().conditions(profile))
        tally_.add_condition(row.label, row.text);
      for (const checkers::Rule& rule : profile.system->catalog().rules)
        tally_.own_rules.emplace(rule.anomaly);
      for (const std::string& probe : topology_of(profile).probes) tally_.probes[probe];
      for (const Probe* probe : profile.system->catalog().probes) {
        if (profile.system->targeting().can_reach(*probe, profile))
          tally_.probes[std::string(probe->name)];
      }
    }

    tally_.shards = {options.shard};

    // A hunt that continues from a corpus must not repeat the hunt that created the corpus.
    // Runs of episodes leave no corpus, so there the number of the hunt tells the two apart.
    std::string stream = std::to_string(tally_.states.size());
    if (tally_.earlier_hunts > 0 && std::ranges::any_of(profiles_, &Profile::has_programs))
      stream += " after " + std::to_string(tally_.earlier_hunts);
    random_ = RandomSource(options.seed).child(std::to_string(options.shard.index)).stream(stream);
  }

  Result<Tally> run() {
    const bool forks =
        options_.strategy == Strategy::mixed || options_.strategy == Strategy::novelty;
    while (!is_over()) {
      TRY(run_round());
      give_up_refused_profiles();
      if (forks && !is_over()) TRY(fork_at_rare_state());
      tally_.seconds = seconds();
      TRY(options_.on_progress(tally_));
    }

    tally_.was_interrupted = options_.stop();
    tally_.is_finished = !tally_.was_interrupted;
    if (tally_.is_finished) note_untested();
    return tally_;
  }

 private:
  Duration elapsed() const { return std::chrono::steady_clock::now() - began_; }
  double seconds() const { return std::chrono::duration<double>(elapsed()).count(); }
  bool has_enough() const {
    return tally_.runs >= options_.runs_max || (options_.until_first && !tally_.causes.empty()) ||
           std::ranges::all_of(profiles_, &Profile::is_given_up);
  }
  bool is_over() const { return has_enough() || elapsed() >= options_.budget || options_.stop(); }
  std::uint64_t round_size(std::uint64_t per_job) const {
    return std::min(per_job * runner_.jobs, options_.runs_max - tally_.runs);
  }
  Profile& next_profile() {
    return *std::ranges::min_element(
        profiles_, {}, [](const Profile& one) { return std::pair(one.is_given_up, one.work()); });
  }
  // Seeds have 40 bits, so they are easy to type and every JSON reader represents them exactly.
  std::uint64_t next_seed() { return random_.next() >> 24; }

  // Sets `strategy` to the one that was used.
  Attempt plan(Profile& profile, Strategy& strategy) {
    if (profile.has_programs && allows_episodes(options_.strategy)) {
      const Scenario fitted = fitted_to_cost(*profile.scenario, profile.cost, profile.finished);
      if (has_episodes(fitted)) {
        strategy = Strategy::random;
        const std::uint64_t seed = next_seed();
        return {sample(fitted, seed).scenario, seed};
      }
    }
    if (strategy == Strategy::random) return sample_random(*profile.scenario, next_seed());
    // Mutations keep the cluster and its clients, so the novelty strategy also needs fresh
    // samples.
    if (strategy == Strategy::novelty && profile.corpus.size() >= mature_corpus_size &&
        random_.chance({2, 3})) {
      const Corpus::Lead lead = profile.corpus.pick(random_);
      Attempt child = mutate(*profile.scenario, lead.attempt, lead.at, profile.probes, random_);
      if (child != lead.attempt) return child;
    }
    return sample_swarm(*profile.scenario, next_seed());
  }

  Result<> run_round() {
    std::vector<Attempt> attempts;
    std::vector<std::pair<Profile*, Strategy>> origins;
    std::uint64_t per_job = runs_per_job;
    while (attempts.size() < round_size(per_job)) {
      Profile& profile = next_profile();
      per_job = std::min(per_job, profile.runs_per_round());
      Strategy strategy = options_.strategy == Strategy::mixed
                              ? mixture[random_.below(mixture.size())]
                              : options_.strategy;
      ++profile.planned;
      attempts.push_back(plan(profile, strategy));
      origins.emplace_back(&profile, strategy);
    }

    const HuntOutcomes outcomes = TRY(runner_.run(attempts));
    for (std::size_t i = 0; i < attempts.size() && !has_enough(); ++i) {
      if (outcomes[i]) TRY(take(*origins[i].first, origins[i].second, attempts[i], *outcomes[i]));
    }
    return {};
  }

  void give_up_refused_profiles() {
    for (Profile& profile : profiles_) {
      if (!profile.has_programs || profile.refused < std::max(refusals_max, profile.finished))
        continue;
      if (!std::exchange(profile.is_given_up, true))
        options_.on_given_up(*profile.scenario, profile.last_refusal);
    }
  }

  void note_untested() {
    for (const Profile& profile : profiles_) {
      const std::string& name = profile.scenario->name;
      // One workload of a library says nothing about another.
      const bool is_missed =
          profile.passed == 0 && (options_.own_profiles.contains(name) || profile.has_library ||
                                  (tally_.passed == 0 && profile.idle + profile.beyond_model > 0));
      if (is_missed && profile.beyond_model > 0) {
        if (tally_.undecided == 0)
          tally_.undecided_reason = "the faults of " + name + " went beyond the fault model";
        tally_.undecided += profile.beyond_model;
      } else if (is_missed) {
        tally_.untested.insert(name + (profile.idle > 0 ? ": no fault had an effect in any run"
                                                        : ": no run proved anything"));
      }
      if (is_missed && profile.beyond_model > 0) continue;
      for (const auto& [id, words] : profile.missed_faults)
        tally_.untested.insert(name + ": " + words + " had no effect in any run");
    }
  }

  Result<> count_evidence(Profile& profile, const Attempt& attempt, const HuntOutcome& run) {
    for (const std::string& id : run.effective_faults) profile.missed_faults.erase(id);
    if (run.verdict == RunResult::Outcome::valid &&
        !unfinished_rolls(attempt.scenario, run.effective_faults).empty())
      tally_.add_condition("not done",
                           "some valid runs ended before their roll had hit each server");
    if (run.verdict == RunResult::Outcome::vacuous) ++tally_.vacuous;
    if (run.verdict == RunResult::Outcome::unknown && run.undecided.empty()) ++profile.beyond_model;
    if (run.verdict == RunResult::Outcome::valid) {
      const bool is_idle = run.effective_faults.empty() && profile.needs_fault;
      ++(is_idle ? profile.idle : profile.passed);
      if (!is_idle) ++tally_.passed;
    }

    if (run.undecided.empty() || !run.symptoms.empty() || ++tally_.undecided > 1) return {};
    tally_.undecided_reason = run.undecided;
    return options_.on_undecided(attempt);
  }

  Result<> fork_at_rare_state() {
    Profile& profile = next_profile();
    if (profile.corpus.size() < mature_corpus_size) return {};

    Corpus::Lead lead = profile.corpus.pick(random_);
    std::erase_if(lead.attempt.scenario.branches,
                  [&](const harness::Branch& later) { return later.at >= lead.at; });
    std::vector<harness::Branch> branches(round_size(futures_per_job));
    for (harness::Branch& branch : branches)
      branch = {.at = lead.at, .seed = static_cast<std::int64_t>(next_seed())};
    profile.planned += branches.size();

    const HuntOutcomes outcomes = TRY(runner_.fork(lead.attempt, branches));
    for (std::size_t i = 0; i < branches.size() && !has_enough(); ++i) {
      if (!outcomes[i]) continue;
      Attempt branch = lead.attempt;
      branch.scenario.branches.push_back(branches[i]);
      ++tally_.forked;
      TRY(take(profile, Strategy::novelty, branch, *outcomes[i]));
    }
    return {};
  }

  Result<> take(Profile& profile, Strategy strategy, const Attempt& attempt,
                const HuntOutcome& run) {
    ++tally_.runs;
    TRY(count_evidence(profile, attempt, run));
    tally_.excused += run.has_excused_exit ? 1 : 0;
    tally_.affected += run.impact.any() ? 1 : 0;
    tally_.impact += run.impact;
    tally_.statistics += run.statistics;
    tally_.events += run.events;
    tally_.simulated_seconds += std::chrono::duration<double>(Duration(run.simulated_ns)).count();

    ++profile.finished;
    if (!run.refusal.empty()) {
      ++profile.refused;
      profile.last_refusal = run.refusal;
    }
    profile.cost += run.cost;
    profile.events += run.events > 0 ? run.events : profile.guess();
    for (const std::string& probe : run.probes) {
      ++tally_.probes[probe];
      if (std::ranges::count(profile.probes, probe) == 0) profile.probes.push_back(probe);
    }

    States states;
    for (const auto& [state, at] : run.states) {
      states[state] = Duration(at);
      tally_.states.insert(state);
    }

    // Mutations of a failing run would mostly find the same failure again.
    if (!run.symptoms.empty()) return take_failure(profile, strategy, attempt, run);
    if (!run.undecided.empty()) return {};
    return has_episodes(attempt.scenario) ? Result<>() : profile.corpus.offer(attempt, states);
  }

  Result<> take_failure(Profile& profile, Strategy strategy, const Attempt& attempt,
                        const HuntOutcome& run) {
    TRY(take_cause(profile, strategy, attempt, run,
                   {run.symptoms, run.rule, run.variant, run.sentence}));
    bool has_report = gets_report(run.rule);
    for (const HuntViolation& violation : run.further) {
      if (options_.until_first && gets_report(violation.rule) && std::exchange(has_report, true))
        continue;
      TRY(take_cause(profile, strategy, attempt, run, violation));
    }
    return {};
  }

  Result<> take_cause(Profile& profile, Strategy strategy, const Attempt& attempt,
                      const HuntOutcome& run, const HuntViolation& violation) {
    // Any loss belongs to the run's general cause.
    const bool is_apart =
        checkers::is_self_contained(violation.rule) || checkers::blames_library(violation.rule);
    const checkers::Impact impact = is_apart ? checkers::Impact() : run.impact;
    Cause cause{.symptoms = violation.symptoms,
                .rule = violation.rule,
                .sentence = violation.sentence,
                .profile = attempt.scenario.name,
                .strategy = std::string(strategy_names[static_cast<std::size_t>(strategy)]),
                .first_run = tally_.runs,
                .first_seconds = seconds(),
                .failures = {{violation.symptoms.front(), 1}},
                .folder = {},
                .impact = impact,
                .is_loss_tolerated = impact.any() && !reports::has_forbidden_loss(run.statistics),
                .variant = violation.variant};
    // A failure is a finding even if its file cannot be written.
    Result<std::string> command = std::string();
    if (tally_.lists_more_of(cause)) {
      command = options_.on_failure(attempt);
      cause.failed_runs = {{attempt.seed, violation.rule, command ? *command : ""}};
    }
    if (tally_.add(cause)) {
      ++profile.causes;
      TRY(options_.on_cause(tally_.causes.back(), attempt));
    }
    return command ? Result<>() : command.error();
  }

  // These members never change.
  const Options& options_;
  const Runner runner_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  // These members change, and exist only in memory.
  std::vector<Profile> profiles_;
  RandomStream random_;
  Tally tally_ = options_.inherited;
};

}  // namespace

Result<Tally> hunt(const Options& options) {
  ENSURE(!options.profiles.empty());
  return Hunt(options).run();
}

}  // namespace faultline::harness
