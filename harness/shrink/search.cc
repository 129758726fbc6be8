#include "harness/shrink/search.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "base/random.h"
#include "harness/scenario/scenario_file.h"
#include "harness/shrink/coarse.h"
#include "harness/shrink/parts.h"
#include "harness/shrink/times.h"
#include "harness/shrink/walk.h"

namespace faultline::harness {
namespace {

using harness::Scenario;

// At most this many scenarios are built at a time, because each is a full copy and a long run has
// thousands of faults.
constexpr std::size_t max_batch = 32;
// The search counts the seeds that the current scenario needs to fail this many times, and gives
// each candidate that many seeds. A candidate with the same failure rate then passes by chance in
// 5% of cases.
constexpr int measured_failures = 3;
// The search shortens the workload in steps of 1/duration_parts of its length.
constexpr int duration_parts = 8;
// The maximum number of seeds for a candidate with a shorter duration. It is low, because a
// scenario has many durations and each has many shorter values.
constexpr std::uint64_t most_tries_for_times = 4;
// The search spends about this many runs, with other seeds, on removing one more fault before it
// shrinks anything else.
constexpr std::uint64_t runs_for_fewer_faults = 96;
// The expensive ways to remove a fault are used only if the scenario has at least this many faults.
constexpr std::size_t many_faults = 4;
// The search first tries to keep only this many of the last faults, and then increases the number.
constexpr std::size_t last_faults = 8;
constexpr std::uint64_t walk_seeds = 10'000;

// A model may rest its expectation on any step and any setting, so only its test can remove those.
bool is_same_for_model(Scenario smaller, const Scenario& scenario) {
  smaller.faults = scenario.faults;
  smaller.branches = scenario.branches;
  smaller.properties = scenario.properties;
  smaller.duration = scenario.duration;
  return smaller == scenario;
}

bool is_allowed(const Scenario& smaller, const Scenario& scenario, std::string_view rule = {}) {
  if (rule == checkers::anomaly::model_violated && !is_same_for_model(smaller, scenario))
    return false;
  return harness::problems_of(smaller).empty() &&
         scenario.system->shrinking().may_shrink_to(smaller, scenario, rule);
}

Scenario without_chunk(const Division& division, const Scenario& scenario, std::size_t begin,
                       std::size_t chunk) {
  std::vector<bool> out(division.count(scenario));
  for (std::size_t i = begin; i < std::min(begin + chunk, out.size()); ++i) out[i] = true;
  return division.without(scenario, out);
}

class Search {
 public:
  Search(const Scenario& scenario, std::uint64_t seed, const FirstFailing& first_failing,
         const SearchOptions& options)
      : first_(scenario), first_failing_(first_failing), options_(options), first_seed_(seed) {
    best_.scenario = scenario;
    best_.seed = seed;
  }

  Smallest run() && {
    begin_stage("groups of faults", 1);
    remove_faults_coarsely(first_, options_.unfired, std::bind_front(&Search::step, this));
    options_.on_coarse_end();

    if (!first_.steps.empty()) leave_out(*find_division(divisions_, "steps"));
    end_sooner();
    begin_later();
    leave_out_faults();
    walk();
    make_smaller();
    while (best_.tries < options_.max_tries && !options_.stop()) {
      const std::uint64_t needed = needed_tries();
      if (needed <= best_.tries) break;
      best_.tries = needed;
      make_smaller();
    }
    best_.minimal = !options_.stop();
    return std::move(best_);
  }

 private:
  // Removes faults while the times and clients are still unchanged. Once those are reduced to fit
  // the current faults, a scenario with fewer faults rarely fails.
  void leave_out_faults() {
    leave_out(divisions_.front());
    const std::size_t left = best_.scenario.faults.size();
    if (left < 2) return;
    best_.tries =
        std::min(options_.max_tries, std::max<std::uint64_t>(runs_for_fewer_faults / left, 4));
    leave_out(divisions_.front());
    while (leave_out_stretch()) leave_out(divisions_.front());
    best_.tries = 1;
  }

  // Tries to drop all but the last faults. The workload now ends with its failure, so the causes
  // are probably among them. Such a run is also short enough to try the many seeds that a rare
  // failure needs.
  void begin_later() {
    begin_stage("the beginning of the workload", options_.max_tries);
    tries_ = options_.max_tries;
    const std::size_t count = best_.scenario.faults.size();
    for (std::size_t kept = last_faults; kept * 2 <= count; kept += kept / 2) {
      if (step({without_stretch(best_.scenario, 0, count - kept)})) return end_sooner();
    }
  }

  // Tries to remove several consecutive faults, because faults that undo each other can only be
  // removed together. An example is two kills that move the leadership away and back.
  bool leave_out_stretch() {
    const std::size_t count = best_.scenario.faults.size();
    if (count < many_faults) return false;
    std::vector<Scenario> smaller;
    for (std::size_t length = 1; length < count - 1; ++length) {
      for (std::size_t first = 0; first + length < count && smaller.size() < max_batch; ++first)
        smaller.push_back(without_stretch(best_.scenario, first, length));
    }
    std::ranges::reverse(smaller);
    return step(std::move(smaller)).has_value();
  }

  // Runs the random walk of harness/shrink/walk.h. The walk comes before the shortening of times,
  // because shorter times make a rare failure rarer.
  void walk() {
    if (options_.max_tries == 1 || walk_runs_max() == 0 || fails_with_new_seeds(best_.scenario))
      return;
    end_sooner();
    // Fewer clients make the runs faster.
    if (const Division* clients = find_division(divisions_, "clients")) leave_out(*clients);

    begin_stage("faults, at other times", 1);
    RandomStream random = RandomSource(first_seed_).stream("shrink: walk");
    Scenario here = best_.scenario;
    std::uint64_t seed = best_.seed;
    std::uint64_t runs_without_progress = 0;
    while (runs_without_progress < walk_runs_max() && !options_.stop()) {
      std::vector<Scenario> near(max_batch);
      std::vector<Candidate> candidates;
      for (Scenario& scenario : near) {
        scenario = wandered(here, first_, random);
        // The old seed repeats the failing run up to the first change. That helps to remove a
        // fault, but does not show that the scenario fails often.
        const bool keeps_seed =
            scenario.faults.size() < here.faults.size() && random.chance({1, 2});
        if (is_allowed(scenario, first_, options_.rule))
          candidates.push_back({&scenario, keeps_seed ? seed : new_seed(random.below(walk_seeds))});
      }

      const std::optional<std::size_t> failing = first_failing_(candidates);
      runs_without_progress += failing ? *failing + 1 : max_batch;
      if (!failing || !options_.same_cause(candidates[*failing])) continue;

      here = *candidates[*failing].scenario;
      seed = candidates[*failing].seed;
      if (here.faults.size() == best_.scenario.faults.size()) continue;
      go_on_with(here, seed);
      runs_without_progress = 0;
    }
  }

  // Returns how many runs a walk may make without removing a fault. A scenario with more faults
  // gets more runs.
  std::uint64_t walk_runs_max() const {
    const std::size_t faults = best_.scenario.faults.size();
    if (faults < many_faults) return 0;
    return options_.max_tries * (faults == many_faults ? 8 : 128);
  }

  // Shrinks the scenario until nothing more can be removed with the current number of seeds.
  void make_smaller() {
    std::uint64_t before = 0;
    do {
      before = steps_;
      leave_out(divisions_.front());
      // There are many times to try, and they depend mostly on the faults, so they are shortened
      // only when the fault count has changed. This step makes all later runs shorter.
      if (std::exchange(faults_when_timed_, best_.scenario.faults.size()) !=
          best_.scenario.faults.size()) {
        end_sooner();
        shorten_times();
      }
      for (const Division& division : std::span(divisions_).subspan(1)) leave_out(division);
    } while (steps_ != before && !options_.stop());
  }

  // Begins the stage that shrinks `what`, with at most `most_tries` seeds per candidate.
  void begin_stage(std::string_view what, std::uint64_t most_tries) {
    tries_ = std::min(best_.tries, most_tries);
    what_ = what;
    options_.on_search(best_.scenario, what_);
  }

  // Cuts off the workload after the failure, which does not change any earlier event.
  void end_sooner() {
    if (!has_own_duration(best_.scenario)) return;
    begin_stage("the end of the workload", most_tries_for_times);
    while (true) {
      std::vector<Scenario> sooner;
      for (int i = 1; i < duration_parts; ++i) {
        const Duration end = best_.scenario.duration * i / duration_parts;
        sooner.push_back(
            ending_at(best_.scenario, std::chrono::ceil<std::chrono::milliseconds>(end)));
      }
      if (!step(std::move(sooner))) return;
    }
  }

  // Removes as many parts of `division` as possible, halving the chunk size whenever no chunk can
  // be removed.
  void leave_out(const Division& division) {
    begin_stage(division.name, options_.max_tries);
    std::size_t chunk = division.count(best_.scenario);
    // Large chunks have already been tried.
    if (tries_ > 1) chunk = std::min(chunk, std::max<std::size_t>(chunk / 4, 1));
    std::size_t next = 0;  // The index at which to continue after a chunk is removed.
    while (chunk > 0) {
      if (const std::optional<std::size_t> gone = leave_out_chunk(division, chunk, next)) {
        next = *gone;
      } else {
        chunk = chunk == 1 ? 0 : (chunk + 1) / 2;
        next = 0;
      }
    }
  }

  // Tries to remove a chunk. Returns the index of the first part of the removed chunk.
  std::optional<std::size_t> leave_out_chunk(const Division& division, std::size_t chunk,
                                             std::size_t next) {
    const std::size_t count = division.count(best_.scenario);
    std::vector<std::size_t> begins;
    for (std::size_t begin = 0; begin < count; begin += chunk) begins.push_back(begin);
    std::ranges::rotate(begins, std::ranges::lower_bound(begins, next));

    for (std::size_t done = 0; done < begins.size(); done += max_batch) {
      const std::span<const std::size_t> batch =
          std::span(begins).subspan(done, std::min(max_batch, begins.size() - done));
      std::vector<Scenario> smaller;
      for (const std::size_t begin : batch)
        smaller.push_back(without_chunk(division, best_.scenario, begin, chunk));
      if (const std::optional<std::size_t> taken = step(std::move(smaller))) return batch[*taken];
    }
    return std::nullopt;
  }

  // A shorter time must not turn a failure that always occurs into a rare failure.
  void shorten_times() {
    begin_stage("times", most_tries_for_times);
    const bool always_fails = fails_with_new_seeds(best_.scenario);
    for (std::size_t i = 0; i < times_of(best_.scenario).size(); ++i) {
      while (shorten_time(i, always_fails)) {
      }
    }
  }

  bool shorten_time(std::size_t index, bool always_fails) {
    std::vector<Duration> times = times_of(best_.scenario);
    std::vector<Scenario> smaller;
    for (const Duration time : shorter_than(times[index])) {
      times[index] = time;
      smaller.push_back(with_times(best_.scenario, times));
    }

    while (const std::optional<Found> found = find_failing(smaller)) {
      if (!always_fails || fails_with_new_seeds(smaller[found->position])) {
        go_on_with(std::move(smaller[found->position]), found->seed);
        return true;
      }
      smaller.erase(smaller.begin(),
                    smaller.begin() + static_cast<std::ptrdiff_t>(found->position) + 1);
    }
    return false;
  }

  // Continues with the first scenario in `smaller` that fails, and returns its index.
  std::optional<std::size_t> step(std::vector<Scenario> smaller) {
    const std::optional<Found> found = find_failing(smaller);
    if (!found) return std::nullopt;
    go_on_with(std::move(smaller[found->position]), found->seed);
    return found->position;
  }

  void go_on_with(Scenario scenario, std::uint64_t seed) {
    best_.scenario = std::move(scenario);
    best_.seed = seed;
    ++steps_;
    options_.on_search(best_.scenario, what_);
  }

  struct Found {
    std::size_t position;
    std::uint64_t seed;
  };

  // Runs all scenarios in `smaller` with one seed, then with the next seed, until a run fails.
  std::optional<Found> find_failing(const std::vector<Scenario>& smaller) {
    if (options_.stop()) return std::nullopt;

    const std::uint64_t present = name_of(best_.scenario);
    std::vector<std::uint64_t> names;
    std::vector<bool> worth_it;
    for (const Scenario& scenario : smaller) {
      names.push_back(name_of(scenario));
      worth_it.push_back(names.back() != present && is_allowed(scenario, first_, options_.rule));
    }

    std::vector<Candidate> candidates;
    const auto position_of = [&](const Candidate& candidate) {
      return static_cast<std::size_t>(candidate.scenario - smaller.data());
    };
    for (const std::uint64_t seed : seeds()) {
      for (std::size_t i = 0; i < smaller.size(); ++i) {
        if (!worth_it[i] || passed_.contains({names[i], seed})) continue;
        candidates.push_back({&smaller[i], seed});
      }
    }

    while (!candidates.empty()) {
      const std::optional<std::size_t> failing = first_failing_(candidates);
      if (!failing && options_.stop()) break;  // Not all candidates have run.
      for (std::size_t i = 0; i < failing.value_or(candidates.size()); ++i)
        passed_.emplace(names[position_of(candidates[i])], candidates[i].seed);
      if (!failing) break;

      const Candidate found = candidates[*failing];
      if (options_.same_cause(found))
        return Found{.position = position_of(found), .seed = found.seed};
      candidates.erase(candidates.begin(),
                       candidates.begin() + static_cast<std::ptrdiff_t>(*failing));
      std::erase_if(candidates,
                    [&](const Candidate& other) { return other.scenario == found.scenario; });
    }
    return std::nullopt;
  }

  // The seed of the best scenario comes first, because removing something late in a run leaves the
  // beginning of the run unchanged.
  std::vector<std::uint64_t> seeds() const {
    std::vector<std::uint64_t> seeds{best_.seed};
    for (std::uint64_t seed = first_seed_; seeds.size() < tries_; ++seed) {
      if (seed != best_.seed) seeds.push_back(seed);
    }
    return seeds;
  }

  // Returns how many seeds the smallest scenario needs to fail `measured_failures` times.
  std::uint64_t needed_tries() const {
    std::uint64_t tries = 0;
    for (int i = 0; i < measured_failures && tries < options_.max_tries; ++i) {
      std::vector<Candidate> candidates;
      for (std::uint64_t next = tries; next < options_.max_tries; ++next)
        candidates.push_back({&best_.scenario, new_seed(next)});
      const std::optional<std::size_t> failing = first_failing_(candidates);
      if (!failing) return options_.max_tries;
      tries += *failing + 1;
    }
    return tries;
  }

  bool fails_with_new_seeds(const Scenario& scenario) const {
    for (int i = 0; i < measured_failures; ++i) {
      const Candidate candidate{&scenario, new_seed(static_cast<std::uint64_t>(i))};
      if (!first_failing_(std::span(&candidate, 1))) return false;
    }
    return true;
  }

  // Returns a seed that is not in seeds(). Those seeds are biased, because the search chose them
  // for making a scenario fail.
  std::uint64_t new_seed(std::uint64_t number) const {
    return first_seed_ + options_.max_tries + 1 + number;
  }

  static std::uint64_t name_of(const Scenario& scenario) {
    return hash_text(harness::write_scenario(scenario));
  }

  // These members never change.
  const Scenario& first_;
  const FirstFailing& first_failing_;
  const SearchOptions& options_;
  const std::uint64_t first_seed_;
  const std::vector<Division> divisions_ = divisions_of(*first_.system);
  // These members change, and exist only in memory.
  Smallest best_;
  std::uint64_t steps_ = 0;
  std::optional<std::size_t> faults_when_timed_;
  std::uint64_t tries_ = 1;  // The number of seeds per scenario in the current stage.
  std::string_view what_;    // The name of the part that the current stage shrinks.
  // The pairs (scenario hash, seed) that are known not to fail.
  std::set<std::pair<std::uint64_t, std::uint64_t>> passed_;
};

}  // namespace

std::vector<Scenario> one_step_smaller(const Scenario& scenario) {
  std::vector<Scenario> smaller;
  const auto add = [&](Scenario one) {
    // A comparison of whole scenarios writes out the system's tables, and most candidates differ
    // in their faults.
    const bool differs = one.faults != scenario.faults || one != scenario;
    if (differs && is_allowed(one, scenario)) smaller.push_back(std::move(one));
  };

  for (const Division& division : divisions_of(*scenario.system)) {
    const std::size_t count = division.count(scenario);
    for (std::size_t chunk = count; chunk > 0; chunk /= 2) {
      for (std::size_t begin = 0; begin < count; begin += chunk)
        add(without_chunk(division, scenario, begin, chunk));
    }
  }

  const std::vector<Duration> times = times_of(scenario);
  for (std::size_t i = 0; i < times.size(); ++i) {
    std::vector<Duration> changed = times;
    for (const Duration time : shorter_than(times[i])) {
      changed[i] = time;
      add(with_times(scenario, changed));
    }
  }
  return smaller;
}

Smallest find_smallest(const harness::Scenario& scenario, std::uint64_t seed,
                       const FirstFailing& first_failing, const SearchOptions& options) {
  return Search(scenario, seed, first_failing, options).run();
}

}  // namespace faultline::harness
