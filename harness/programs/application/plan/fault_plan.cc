#include "harness/programs/application/plan/fault_plan.h"

#include <algorithm>
#include <map>

#include "harness/faults/topology.h"
#include "harness/programs/application/plan/broker_faults.h"
#include "harness/programs/application/plan/occurrences.h"
#include "harness/programs/application/records/applications.h"

namespace faultline::harness {
namespace {

constexpr std::int64_t random_faults_per_run = 6;  // Swarm testing disables half of these faults.
// After the required runs, the plan has one random run for this many targeted runs.
constexpr std::size_t targeted_runs_per_random = 10;
constexpr Duration random_fault_length_max = 60s;
// This is twice as long as a failover and the clients' usual backoff.
constexpr Duration broker_away_at_first = 60s;

using Queues = std::map<std::optional<FaultCategory>, std::vector<PlannedRun>>;

/// Returns whether this fault kind is best injected just after a request, like faults in the
/// program. Broker faults reveal more just before a request.
bool prefers_after(FaultCategory category) {
  return category == FaultCategory::sigterm || category == FaultCategory::error_response;
}

/// Returns whether the required runs inject this kind both before and after the request.
bool needs_both_sides(FaultCategory category, const Moment& moment) {
  if (moment.request->purpose == Purpose::lookup) return false;
  return category == FaultCategory::kill || category == FaultCategory::outage ||
         category == FaultCategory::server_down ||
         (category == FaultCategory::error_response && is_http(*moment.request));
}

/// The forms of these kinds are different faults rather than variants of one fault, so the required
/// runs cycle through the forms.
bool rotates_forms(FaultCategory category) {
  return category == FaultCategory::metadata || category == FaultCategory::network;
}

/// Returns false for faults that are unsafe to combine with others. In combination they could make
/// even a correct program lose records, or leave a group without partitions.
bool suits_random_runs(const FaultSpec& fault) {
  using enum FaultKind;
  return fault.kind != power_loss && fault.kind != missing_topic && fault.kind != missing_partition;
}

void set_length(FaultSpec& fault, Duration length) {
  (fault.lasts ? fault.lasts : fault.restart_after) = {{length, length}};
}

/// Keeps the broker away for the whole time only if the program waits for it.
void shorten_absence(PlannedRun& run) {
  const Duration length = length_of(run.faults.front());
  if (length <= broker_away_at_first) return;
  run.extension = {.after_hold = broker_away_at_first / 2, .length = length};
  set_length(run.faults.front(), broker_away_at_first);
}

/// Merges the queues into `runs`, and spreads each queue evenly. With `in_rounds`, takes runs from
/// the queues in round-robin order instead.
void take_turns(std::vector<PlannedRun>& runs, const Queues& queues, bool in_rounds) {
  constexpr std::size_t scale = 1'000'000;
  std::multimap<std::size_t, const PlannedRun*> by_turn;
  for (const auto& [category, queue] : queues) {
    for (std::size_t i = 0; i < queue.size(); ++i)
      by_turn.emplace(in_rounds ? i : i * scale / queue.size(), &queue[i]);
  }
  for (const auto& entry : by_turn) {
    const PlannedRun* run = entry.second;
    const auto has_same_faults = [run](PlannedRun other) {
      other.settles = run->settles;
      return other == *run;
    };
    if (run->category == FaultCategory::random || std::ranges::none_of(runs, has_same_faults))
      runs.push_back(*run);
  }
}

class Planner {
 public:
  Planner(const FaultSetting& setting, const Baseline* irregular,
          std::span<const FaultCategory> categories)
      : setting_(setting),
        baseline_(setting.baseline),
        irregular_(irregular),
        categories_(categories) {
    std::set<std::string> servers;
    for (const auto& [moment, times] : baseline_.moments) servers.insert(moment.second);

    for (const RequestKind* request : with_server_requests(setting.broker.request_kinds())) {
      for (const std::string& server : servers) {
        add_moment({request, true, server});
        add_moment({request, false, server});
      }
    }
  }

  FaultPlan make() && {
    FaultPlan plan{.fault_free = setting_.fault_free, .random = random_scenario()};
    const FaultPairs pairs = setting_.broker.pairs(setting_, data_moments_, categories_);

    add_findings_of_baselines();
    for (const FaultCategory category : categories_) add_required(category);
    queues_[FaultCategory::pairs] = pairs.required;

    // Run the kills just after and just before a COMMIT or a server call first. They find most
    // mistakes, and give the shortest explanations.
    const std::vector<PlannedRun>& kills = queues_[FaultCategory::kill];
    const bool writes_to_server = !data_moments_.empty() && !data_moments_.front().server.empty();
    if (writes_to_server && kills.size() >= 2 && queues_[std::nullopt].empty())
      plan.runs = {kills[0], kills[1]};
    take_turns(plan.runs, std::exchange(queues_, {}), true);
    plan.required = plan.runs.size();
    if (setting_.program.guarantee != checkers::Guarantee::at_least_once) await_late_surplus(plan);

    for (const FaultCategory category : categories_) add_further(category);
    queues_[FaultCategory::pairs] = pairs.further;
    std::size_t targeted = 0;
    for (const auto& [category, queue] : queues_) targeted += queue.size();
    queues_[FaultCategory::random].resize(targeted / targeted_runs_per_random,
                                          {FaultCategory::random});
    take_turns(plan.runs, queues_, false);
    return plan;
  }

 private:
  // A duplicate may come long after its fault, but the wait for it is too costly for each run. The
  // first run of a kind has its fault at the most important write.
  static void await_late_surplus(FaultPlan& plan) {
    std::set<FaultCategory> kinds;
    for (PlannedRun& run : plan.runs)
      run.settles = run.category && kinds.insert(*run.category).second;
  }

  void add_moment(const Moment& moment) {
    const Purpose purpose = moment.request->purpose;
    const bool moves_data =
        purpose != Purpose::other && (moment.is_after || purpose != Purpose::fetch);
    if (moment.times_in(baseline_) != nullptr)
      (moves_data ? data_moments_ : others_).push_back(moment);
  }

  void add(FaultCategory category, FaultForm form, const Moment& moment, Occurrence occurrence,
           bool has_irregular_input = false) {
    const AppTrace& baseline = has_irregular_input ? irregular_->trace : baseline_;
    if (moment.times_in(baseline) == nullptr) return;
    const InjectionTime time = time_of(occurrence, moment, baseline);
    for (FaultSpec& fault : form) fault.at = {time.armed, time.armed};
    queues_[category].push_back(
        {category, std::move(form), time.reached - time.armed, has_irregular_input});
  }

  /// Adds up to `count` forms at each of the moments.
  void add_round(FaultCategory category, std::span<const Moment> moments, Occurrence occurrence,
                 std::size_t count, bool has_irregular_input = false) {
    for (const Moment& moment : moments) {
      std::vector<FaultForm> forms = forms_of(category, moment, setting_);
      forms.resize(std::min(forms.size(), count));
      for (const FaultForm& form : forms)
        add(category, form, moment, occurrence, has_irregular_input);
    }
  }

  bool has_irregular_finding() const {
    return irregular_->expectation.lacks_output ||
           !irregular_->expectation.output_from_aborted.empty();
  }
  bool can_compare_irregular() const {
    return irregular_ != nullptr && !has_irregular_finding() &&
           !irregular_->expectation.depends_on_positions;
  }

  // A baseline run has no verdict and no report, so a baseline that showed a problem is
  // repeated as an ordinary run.
  void add_findings_of_baselines() {
    const bool has_failed_assertion = std::ranges::any_of(
        baseline_.assertions, [](const auto& one) { return one.second.has_failed; });
    if (has_failed_assertion || baseline_.client.has_rewound ||
        std::ranges::any_of(baseline_.starts, &ProgramStart::has_crashed))
      queues_[std::nullopt].push_back({});
    if (irregular_ != nullptr && has_irregular_finding())
      queues_[std::nullopt].push_back({.category = std::nullopt, .has_irregular_input = true});
  }

  /// Returns whether a kill or pause at an SQL write is redundant because all writes are in
  /// transactions. Ending in the middle of a transaction loses no more data than ending just before
  /// its COMMIT.
  bool is_covered_by_commit(FaultCategory category, const Moment& moment) const {
    const bool is_of_process = category == FaultCategory::kill || category == FaultCategory::pause;
    if (!is_of_process || moment.request != &request_kinds::sql_write) return false;
    return std::ranges::none_of(baseline_.calls, [&](const ServerCall& call) {
      return call.kind == moment.request && call.has_taken_effect;
    });
  }

  /// Returns the moments for the required runs, usually one for each request that transfers data.
  /// If the fault kind applies both before and after a request, prefers_after() decides.
  std::vector<Moment> required_moments(FaultCategory category) const {
    std::vector<Moment> moments;
    for (const Moment& moment : data_moments_.empty() ? others_ : data_moments_) {
      if (forms_of(category, moment, setting_).empty() || is_covered_by_commit(category, moment))
        continue;
      const bool has_request = !moments.empty() && moments.back().request == moment.request &&
                               moments.back().server == moment.server;
      if (!has_request || needs_both_sides(category, moment)) {
        moments.push_back(moment);
      } else if (moment.is_after == prefers_after(category)) {
        moments.back() = moment;
      }
    }
    return moments;
  }

  void add_required(FaultCategory category) {
    const std::vector<Moment> moments = required_moments(category);
    if (moments.empty()) return;
    for (std::size_t i = 0; i < moments.size(); ++i) {
      const std::vector<FaultForm> forms = forms_of(category, moments[i], setting_);
      add(category, forms[rotates_forms(category) ? i % forms.size() : 0], moments[i],
          Occurrence::busiest);
    }
    if (category == FaultCategory::broker_down && setting_.expectation.has_input)
      std::ranges::for_each(queues_[category], shorten_absence);
    if (category == FaultCategory::cut_off)
      add_round(category, moments, Occurrence::busiest, SIZE_MAX);
    if (category != FaultCategory::kill) return;

    // Add a kill at the first fetch, because a program that has not committed yet restarts from its
    // auto.offset.reset.
    const auto fetch = std::ranges::find(moments, Purpose::fetch,
                                         [](const Moment& one) { return one.request->purpose; });
    if (fetch != moments.end()) add_round(category, {fetch, 1}, Occurrence::first, 1);
    add_round(category, std::span(moments).first(1), Occurrence::last, SIZE_MAX);
    if (can_compare_irregular())
      add_round(category, std::span(moments).first(1), Occurrence::busiest, /*count=*/1,
                /*has_irregular_input=*/true);
  }

  // A client handles the errors of each request type separately. So every request type is tested
  // with one error code before any type gets a second code.
  void add_error_codes() {
    std::multimap<std::size_t, std::tuple<FaultForm, Moment, Occurrence>> by_round;
    for (const auto& [moments, occurrence] :
         {std::pair(&others_, Occurrence::first), {&data_moments_, Occurrence::busiest}}) {
      for (const Moment& moment : *moments) {
        const std::vector<FaultForm> forms =
            forms_of(FaultCategory::error_response, moment, setting_);
        for (std::size_t i = 0; i < forms.size(); ++i)
          by_round.emplace(i, std::tuple(forms[i], moment, occurrence));
      }
    }

    for (const auto& [round, run] : by_round) {
      const auto& [form, moment, occurrence] = run;
      add(FaultCategory::error_response, form, moment, occurrence);
    }
  }

  void add_further(FaultCategory category) {
    if (category == FaultCategory::error_response) {
      add_error_codes();
    } else {
      add_round(category, data_moments_, Occurrence::busiest, SIZE_MAX);
    }
    add_round(category, data_moments_, Occurrence::first, 1);
    add_round(category, others_, Occurrence::first, 1);
    if (can_compare_irregular())
      add_round(category, data_moments_, Occurrence::middle, /*count=*/1,
                /*has_irregular_input=*/true);
    add_round(category, data_moments_, Occurrence::last, 1);
    add_round(category, data_moments_, Occurrence::middle, 1);
    add_round(category, others_, Occurrence::middle, 1);
  }

  // Adds a family of random faults modelled on `fault`. If `waits` is set, they wait for the probe
  // of `fault`. Otherwise they occur at random times.
  void add_family(Chaos& chaos, FaultCategory category, const FaultSpec& fault, bool waits) const {
    FaultFamily family{fault, fault.kind};
    if (family.lasts)
      family.lasts = {{100ms, std::min(family.lasts->high, random_fault_length_max)}};
    if (family.latency) family.latency->low = std::min<Duration>(family.latency->low, 100ms);
    family.restart_after.reset();

    if (!waits) {
      family.when.clear();
      family.error.clear();
      if (family.node == actor) family.node = "clients";
      if (family.node == subject) family.node = "brokers";
    }

    std::string name = std::string(fault_categories()[static_cast<std::size_t>(category)].name) +
                       (waits ? " " + family.when : "");
    std::ranges::replace(name, ' ', '-');
    chaos.families.emplace(name, family);
  }

  // Returns a scenario with several faults of the same kinds, at random requests or times and with
  // random lengths. Only short outages are used.
  Scenario random_scenario() const {
    Scenario scenario = setting_.fault_free;
    scenario.swarm = {SwarmGroup::chaos};
    const Duration until = std::chrono::ceil<std::chrono::seconds>(
        std::max<Duration>(baseline_.last_output() - baseline_.began, 1s));
    scenario.chaos.until = until;
    scenario.duration = until + baseline_.client.timeouts.session + 10s;

    for (const FaultCategory category : categories_) {
      const auto add_first_form = [&](const Moment& moment, bool waits) {
        const std::vector<FaultForm> forms = forms_of(category, moment, setting_);
        if (!forms.empty() && suits_random_runs(forms.front().front()))
          add_family(scenario.chaos, category, forms.front().front(), waits);
      };
      for (const Moment& moment : data_moments_) add_first_form(moment, true);
      add_first_form({setting_.broker.request_kinds().front(), true}, false);
    }

    const Duration every = until * std::ssize(scenario.chaos.families) / random_faults_per_run;
    for (auto& [name, family] : scenario.chaos.families)
      family.every = std::chrono::ceil<std::chrono::seconds>(every);
    return scenario;
  }

  const FaultSetting& setting_;
  const AppTrace& baseline_;
  const Baseline* const irregular_;
  const std::span<const FaultCategory> categories_;
  std::vector<Moment> data_moments_;
  std::vector<Moment> others_;
  Queues queues_;
};

}  // namespace

PlannedRun PlannedRun::prolonged() const {
  PlannedRun longer = *this;
  set_length(longer.faults.front(), extension->length);
  longer.extension.reset();
  return longer;
}

PlannedRun FaultPlan::run(std::uint64_t number) const {
  return number < runs.size() ? runs[number] : PlannedRun{FaultCategory::random};
}

Scenario FaultPlan::scenario(const PlannedRun& planned) const {
  if (planned.category == FaultCategory::random) return random;

  Scenario scenario = planned.has_irregular_input ? with_irregular_input(fault_free) : fault_free;
  scenario.faults = planned.faults;
  for (Program& program : spec_of(scenario).programs)
    program.settle_always = planned.settles && program.role() == Role::client;
  Duration end{};
  for (const FaultSpec& fault : planned.faults)
    end = std::max(end, fault.at.high + length_of(fault));
  scenario.duration = std::chrono::ceil<std::chrono::seconds>(end + planned.wait) + 2s;
  return scenario;
}

std::uint64_t FaultPlan::seed(std::uint64_t number) const {
  return baseline_seed + (run(number).category == FaultCategory::random ? number + 1 : 0);
}

Scenario with_irregular_input(Scenario scenario) {
  for (Program& program : spec_of(scenario).programs)
    program.input_transactions = program.input_gaps = program.role() == Role::client;
  return scenario;
}

FaultPlan plan_faults(std::span<const FaultSetting> settings, const Baseline* irregular,
                      std::span<const FaultCategory> categories) {
  std::vector<FaultPlan> plans;
  for (const FaultSetting& setting : settings)
    plans.push_back(Planner(setting, irregular, categories).make());

  // The runs alternate between the applications, and all required runs come first.
  FaultPlan all{plans.front().fault_free, plans.front().random};
  std::multimap<std::pair<bool, std::size_t>, PlannedRun> by_turn;
  for (FaultPlan& plan : plans) {
    all.required += plan.required;
    all.random.chaos.families.merge(plan.random.chaos.families);
    for (std::size_t turn = 0; turn < plan.runs.size(); ++turn)
      by_turn.insert({{turn >= plan.required, turn}, plan.runs[turn]});
  }

  for (const auto& [turn, run] : by_turn) all.runs.push_back(run);
  return all;
}

}  // namespace faultline::harness
