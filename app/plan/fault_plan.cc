#include "app/plan/fault_plan.h"

#include <algorithm>
#include <map>

#include "app/model/applications.h"
#include "app/plan/broker_faults.h"
#include "app/plan/file_kills.h"
#include "app/plan/input_runs.h"
#include "app/plan/occurrences.h"
#include "app/plan/reconnect_runs.h"
#include "app/plan/server_errors.h"
#include "app/plan/storms.h"
#include "app/plan/system_runs.h"
#include "app/plan/timing_runs.h"
#include "base/check.h"
#include "harness/faults/topology.h"

namespace faultline::harness {
namespace {

// This is twice as long as a failover and the clients' usual backoff.
constexpr Duration broker_away_at_first = 60s;
// A second fault comes this long after the beginning of one that holds the program up.
constexpr Duration within_hold = 5s;
constexpr std::size_t required_paths_max = 6;  // Each is a kill on one side of a request.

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

/// The brokers' reactions depend on where the leaders and coordinators are, and the seed decides
/// that. A fault of the process needs the baseline's exact timing instead.
bool depends_on_placement(FaultCategory category) {
  return category == FaultCategory::move || category == FaultCategory::cut_off ||
         category == FaultCategory::broker_down;
}

/// Returns whether such a fault keeps a write from succeeding for some time.
bool holds_write(FaultCategory category, const Moment& moment) {
  return moment.request->purpose == Purpose::write && !moment.is_after &&
         (category == FaultCategory::server_down || category == FaultCategory::outage ||
          category == FaultCategory::lasting_error);
}

const Moment* fetch_among(std::span<const Moment> moments) {
  const auto fetch = std::ranges::find(moments, Purpose::fetch,
                                       [](const Moment& one) { return one.request->purpose; });
  return fetch == moments.end() ? nullptr : &*fetch;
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
    const auto has_same_faults = [run](const PlannedRun& other) {
      return other.faults == run->faults && other.has_irregular_input == run->has_irregular_input &&
             other.input_waits == run->input_waits && other.tables == run->tables &&
             (run->category != FaultCategory::pairs || other.seed == run->seed) &&
             (!run->extension || other.extension == run->extension);
    };
    const auto same = std::ranges::find_if(runs, has_same_faults);
    if (same == runs.end()) {
      runs.push_back(*run);
    } else if (in_rounds && !run->target) {
      // The busiest request is also the first or the last one, which no batch could offer.
      same->target.reset();
    }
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

    for (const RequestKind* request : all_request_kinds()) {
      for (const std::string& server : servers) {
        add_moment({request, true, server});
        add_moment({request, false, server});
      }
    }
  }

  FaultPlan make() && {
    FaultPlan plan{.settings = {},
                   .categories = {},
                   .random = random_scenario(setting_, data_moments_, categories_)};
    add_findings_of_baselines();
    plan.matrix = matrix_of(setting_, categories_);
    if (baseline_.system->has_checks) add_runs_for_checks(plan.matrix);
    if (!baseline_.system->has_checks || !setting_.program.writes.empty()) {
      for (const FaultCategory category : categories_) add_required(category);
      add_errors_of_servers();
      add_stops_during_retries();
    }

    if (queues_[std::nullopt].empty()) plan.runs = most_telling_kills();
    take_turns(plan.runs, std::exchange(queues_, {}), true);
    if (setting_.program.guarantee != checkers::Guarantee::at_least_once &&
        !setting_.program.writes.empty())
      await_late_surplus(plan);
    const std::vector<PlannedRun> other_cells = require_cells(plan.matrix, setting_, plan.runs);
    std::ranges::move(reconnect_runs(plan.matrix, baseline_), std::back_inserter(plan.runs));
    plan.required = plan.runs.size();

    take_turns(plan.runs, rare_, true);
    if (setting_.is_thorough) plan.required = plan.runs.size();
    plan.rare = plan.runs.size() - plan.required;
    for (const FaultCategory category : categories_) add_further(category);
    queues_[std::nullopt] = other_cells;
    take_turns(plan.runs, queues_, false);
    for (const FaultCategory category : categories_) require_one_run(category, plan);
    return plan;
  }

 private:
  bool has_kind(FaultCategory category) const {
    return std::ranges::count(categories_, category) > 0;
  }

  void add_runs_for_checks(std::span<const MatrixRow> matrix) {
    for (PlannedRun& run : system_runs(matrix, setting_))
      queues_[run.category].push_back(std::move(run));
    if (has_kind(FaultCategory::kill)) add_file_kills();
    if (has_kind(FaultCategory::repeat)) add_required(FaultCategory::repeat);
    for (const FaultCategory category : categories_) {
      std::vector<PlannedRun>& queue =
          (category == FaultCategory::pause ? queues_ : rare_)[category];
      std::ranges::move(timing_runs(category, data_moments_, setting_), std::back_inserter(queue));
      std::ranges::move(cluster().faults().own_runs(category, setting_), std::back_inserter(queue));
    }
  }

  /// Returns the kills that find most mistakes and give the shortest explanations: after a commit
  /// that the baseline makes suspicious, and around a COMMIT or a call to a server.
  std::vector<PlannedRun> most_telling_kills() {
    const std::vector<PlannedRun>& kills = queues_[FaultCategory::kill];
    std::vector<PlannedRun> first;
    if (commits_ahead_of_output(baseline_)) {
      const auto after_commit = std::ranges::find(
          kills, baseline_.commits.front().kind->after.name,
          [](const PlannedRun& run) -> std::string_view { return run.faults.front().when; });
      if (after_commit != kills.end()) first.push_back(*after_commit);
    }
    const bool writes_to_server = !data_moments_.empty() && !data_moments_.front().server.empty();
    if (writes_to_server && kills.size() >= 2) first.insert(first.end(), {kills[0], kills[1]});

    // They come before all batches, so that the usual failure is known early.
    for (PlannedRun& run : first) run.target.reset();
    return first;
  }

  /// A verdict needs a run of each kind, also of one that applies to no request with a record.
  static void require_one_run(FaultCategory category, FaultPlan& plan) {
    const auto end = plan.runs.begin() + static_cast<std::ptrdiff_t>(plan.required);
    const auto first = std::ranges::find(plan.runs, category, &PlannedRun::category);
    if (first < end || first == plan.runs.end()) return;
    if (std::cmp_less(first - end, plan.rare)) --plan.rare;
    std::rotate(end, first, first + 1);
    ++plan.required;
  }

  // A duplicate may come long after its fault, but the wait for it is too costly for each run. The
  // first run of a kind has its fault at the most important write.
  static void await_late_surplus(FaultPlan& plan) {
    std::set<FaultCategory> kinds;
    for (PlannedRun& run : plan.runs)
      run.settles = run.category && run.category != FaultCategory::bad_record &&
                    run.category != FaultCategory::refusal && kinds.insert(*run.category).second;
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
    queues_[category].push_back(
        run_at(category, std::move(form), time_of(occurrence, moment, baseline)));
    queues_[category].back().has_irregular_input = has_irregular_input;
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

  /// An extra record moves the later ones, and with them each last value that shows an offset.
  bool can_insert_record() const {
    return has_changeable_input(setting_) &&
           !(irregular_ != nullptr && irregular_->expectation.depends_on_positions &&
             setting_.program.guarantee == checkers::Guarantee::last_value);
  }

  // A baseline run has no verdict and no report, so a baseline that showed a problem is
  // repeated as an ordinary run.
  void add_findings_of_baselines() {
    const bool has_failed_assertion = std::ranges::any_of(
        baseline_.assertions, [](const auto& one) { return one.second.has_failed; });
    if (has_failed_assertion || baseline_.system->has_violation() ||
        !baseline_.client.rewinds.empty() ||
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
      // The end of a process at a lookup is like one before its next write.
      if (targets_process(category) && moment.request->purpose == Purpose::lookup) continue;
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
    std::vector<PlannedRun>& queue = queues_[category];
    const std::vector<Moment> moments = required_moments(category);
    if (category == FaultCategory::change && !moments.empty()) {
      // A rebalance matters most while the program holds input.
      const Moment* fetch = fetch_among(moments);
      add_round(category, {fetch != nullptr ? fetch : moments.data(), 1}, Occurrence::busiest,
                SIZE_MAX);
      // The rolling deployment also begins with a new instance.
      std::erase_if(queue, [](const PlannedRun& run) {
        return run.faults.size() == 1 && run.faults.front().kind == FaultKind::add_instance;
      });
    } else {
      add_at_each(category, moments);
    }

    // A process loads its state when it takes partitions over, and often when it is started again.
    const bool starts_process =
        category == FaultCategory::change || category == FaultCategory::kill;
    if (starts_process && !queue.empty()) queue.front().disturbs_restore = true;

    if (category == FaultCategory::cut_off)
      add_round(category, moments, Occurrence::busiest, SIZE_MAX);
    if (category == FaultCategory::kill && !moments.empty()) add_more_kills(moments);
    if (category == FaultCategory::kill) add_file_kills();
    if (category == FaultCategory::bad_record && can_insert_record()) {
      BadRecordRuns runs = bad_record_runs(setting_);
      queue = std::move(runs.usual);
      rare_[category] = std::move(runs.rare);
    }
    if (category == FaultCategory::repeat && can_insert_record()) {
      for (const IoChannel& topic : setting_.program.reads)
        queue.push_back(input_run(category, FaultKind::repeat_record, topic, setting_));
    }
    std::ranges::move(cluster().faults().own_runs(category, setting_), std::back_inserter(queue));
    std::ranges::move(timing_runs(category, data_moments_, setting_), std::back_inserter(queue));
  }

  void add_at_each(FaultCategory category, std::span<const Moment> moments) {
    std::vector<PlannedRun>& queue = queues_[category];
    for (std::size_t i = 0; i < moments.size(); ++i) {
      const Moment& moment = moments[i];
      const std::vector<FaultForm> forms = forms_of(category, moment, setting_);
      add(category, forms[rotates_forms(category) ? i % forms.size() : 0], moment,
          Occurrence::busiest);
      PlannedRun& run = queue.back();
      if (depends_on_placement(category)) run = run.with_seed(baseline_seed + i);
      if (!setting_.expectation.has_input) continue;

      if (category == FaultCategory::broker_down) run.shorten_to(broker_away_at_first);
      if (holds_write(category, moment)) add_longer_holds(run, moment);
      if (category == FaultCategory::lasting_error) add_other_errors(forms, moment);
    }
  }

  /// Programs treat a status of 4xx unlike one of 5xx. And only while the later records pass can a
  /// program commit past the one that it retries.
  void add_other_errors(std::span<const FaultForm> forms, const Moment& moment) {
    for (const FaultForm& form : forms.subspan(1)) {
      const bool hits_one = form.front().form == one_record_form;
      if (!hits_one && !is_http(*moment.request)) continue;
      add(FaultCategory::lasting_error, form, moment, Occurrence::busiest);
      queues_[FaultCategory::lasting_error].back().follows_up = hits_one;
      if (hits_one && !held_record_) held_record_ = {moment, form.front()};
    }
  }

  void add_errors_of_servers() {
    std::vector<PlannedRun> planned = queues_[FaultCategory::lasting_error];
    std::ranges::copy(queues_[FaultCategory::error_response], std::back_inserter(planned));
    for (const PlannedRun& run : runs_for_other_errors(planned, categories_, setting_))
      queues_[run.category].push_back(run);
  }

  /// The most important write is held up for as long as the program retries it. The others get
  /// that only among the rare runs. The hour goes to the first kind in FaultCategory's order. So a
  /// broker has errors for that time, and no outage, in which a client may wait for one response
  /// all the time, so that the program's own retries never begin.
  void add_longer_holds(PlannedRun& run, const Moment& moment) {
    const bool is_commit =
        !baseline_.commits.empty() && baseline_.commits.front().kind == moment.request;
    const bool has_errors = run.category == FaultCategory::lasting_error;
    run.follows_up = !is_commit && has_kind(FaultCategory::kill);

    if (has_errors && !held_write_) held_write_ = moment;
    if (setting_.program.real_time) return;

    PlannedRun longest = run;
    if (has_errors && held_write_->request == moment.request) run.outlast_retries(outage_time);
    if (!is_commit && !std::exchange(has_longest_fault_, true))
      return run.outlast_retries(longest_fault_time);

    if (has_errors) longest.faults.front().lasts = {{outage_time, outage_time}};
    longest.outlast_retries(longest_fault_time);
    rare_[run.category].push_back(std::move(longest));
  }

  /// A program that is stopped or loses partitions while it retries may commit what it has not
  /// written.
  void add_stops_during_retries() {
    if (held_write_)
      add_stops_during(
          *held_write_,
          forms_of(FaultCategory::lasting_error, *held_write_, setting_).front().front());
    if (held_record_) add_stops_during(held_record_->first, held_record_->second);
  }

  // The threads of a program race when it stops, so the rare runs repeat this under another seed.
  void add_stops_during(const Moment& write, const FaultSpec& hold) {
    for (const FaultCategory category : {FaultCategory::sigterm, FaultCategory::change}) {
      const std::vector<FaultForm> forms =
          forms_of(category, {write.request, true, write.server}, setting_);
      if (!has_kind(category) || forms.empty()) continue;
      FaultSpec second = FaultMaker::delayed(forms.front().front(), within_hold);
      second.when = hold.when;
      add(FaultCategory::pairs, {hold, second}, write, Occurrence::busiest);
      rare_[FaultCategory::pairs].push_back(
          queues_[FaultCategory::pairs].back().with_seed(baseline_seed + 1));
    }
  }

  std::vector<PlannedRun> runs_on_other_paths(FaultCategory category,
                                              std::span<const Moment> moments) const {
    // A suspicious path comes first, then another statement, and then the rarest path.
    std::multimap<std::tuple<bool, bool, std::size_t>, PlannedRun> by_rank;
    for (const Moment& moment : moments) {
      const std::vector<FaultForm> forms = forms_of(category, moment, setting_);
      if (forms.empty()) continue;
      for (const PathTime& path : other_paths_of(moment, baseline_)) {
        PlannedRun run = run_at(category, forms.front(), path.time);
        if (path.is_late) run.input_waits = false;
        by_rank.emplace(std::tuple(!path.is_suspicious, !path.has_other_subject, path.occurrences),
                        std::move(run));
      }
    }

    std::vector<PlannedRun> runs;
    for (auto& [rank, run] : by_rank) runs.push_back(std::move(run));
    return runs;
  }

  /// The baseline's input is too dense for most timers to flush a batch. So in this run it thins
  /// out, and the kill follows a commit in that time.
  void add_kill_in_trickle() {
    constexpr Duration trickle_time = 2min;
    constexpr Duration after_burst = 8s;
    if (baseline_.commits.empty() || !baseline_.first_part_ended || !has_changeable_input(setting_))
      return;
    const Moment commit{baseline_.commits.front().kind, true};
    if (setting_.expectation.late_probes.contains(commit.probe().name)) return;

    const Duration armed =
        std::chrono::ceil<std::chrono::seconds>(*baseline_.first_part_ended - baseline_.began) +
        after_burst;
    queues_[FaultCategory::kill].push_back(
        run_at(FaultCategory::kill, forms_of(FaultCategory::kill, commit, setting_).front(),
               {armed, armed + trickle_time}));
  }

  void add_file_kills() {
    std::size_t count = 0;
    for (PlannedRun& run : file_kills(setting_))
      (count++ < required_file_kills_max ? queues_ : rare_)[run.category].push_back(run);
  }

  void add_more_kills(const std::vector<Moment>& moments) {
    constexpr FaultCategory category = FaultCategory::kill;
    // Add a kill at the first fetch, because a program that has not committed yet restarts from its
    // auto.offset.reset.
    if (const Moment* fetch = fetch_among(moments))
      add_round(category, {fetch, 1}, Occurrence::first, 1);
    add_round(category, std::span(moments).first(1), Occurrence::last, SIZE_MAX);
    if (can_compare_irregular())
      add_round(category, std::span(moments).first(1), Occurrence::busiest, /*count=*/1,
                /*has_irregular_input=*/true);

    // A kill before a commit of input can only make the program repeat work, on whichever path.
    std::vector<Moment> telling = moments;
    std::erase_if(telling, [&](const Moment& one) {
      return !one.is_after && !baseline_.commits.empty() &&
             one.request == baseline_.commits.front().kind;
    });
    std::size_t paths = 0;
    for (PlannedRun& run : runs_on_other_paths(category, telling))
      (paths++ < required_paths_max ? queues_ : rare_)[category].push_back(std::move(run));

    add_kill_in_trickle();

    // If a request comes only after all input, as a rare commit does, the state that a kill
    // destroys is missed only by the input that arrives later.
    for (const Moment& moment : moments) {
      if (!moment.is_after || !setting_.expectation.late_probes.contains(moment.probe().name))
        continue;
      // No time is skipped while input is still to come.
      const Time at = moment.times_in(baseline_)->front().at;
      PlannedRun run = run_at(category, forms_of(category, moment, setting_).front(),
                              time_of(Occurrence::first, moment, baseline_));
      run.wait += baseline_.skipped.between(baseline_.began, at) - (at - baseline_.began);
      run.input_waits = true;
      run.input_until = Duration{};
      (run.duration() <= outage_time ? queues_ : rare_)[category].push_back(std::move(run));
    }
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
    std::ranges::move(runs_on_other_paths(category, data_moments_),
                      std::back_inserter(queues_[category]));
    add_round(category, data_moments_, Occurrence::last, 1);
    add_round(category, data_moments_, Occurrence::middle, 1);
    add_round(category, others_, Occurrence::middle, 1);
  }

  const FaultSetting& setting_;
  const AppTrace& baseline_;
  const Baseline* const irregular_;
  const std::span<const FaultCategory> categories_;
  std::vector<Moment> data_moments_;
  std::vector<Moment> others_;
  Queues queues_;
  Queues rare_;
  std::optional<Moment> held_write_;  // The most important write that a lasting error can hold up.
  std::optional<std::pair<Moment, FaultSpec>> held_record_;  // The same for one record.
  bool has_longest_fault_ = false;
};

}  // namespace

Scenario FaultPlan::scenario(const PlannedRun& run) const { return scenario_of(run, fault_free()); }

const FaultSetting& FaultPlan::sole_setting() const {
  ENSURE(settings.size() == 1);
  return settings.back();
}

const FaultSetting& FaultPlan::setting_of(const std::string& application) const {
  const auto found = std::ranges::find(settings, application,
                                       [](const FaultSetting& one) { return one.program.name; });
  ENSURE(found != settings.end());
  return *found;
}

bool FaultPlan::has_kind(FaultCategory category) const {
  return std::ranges::count(categories, category) > 0;
}

void FaultPlan::keep_only(Shard own) {
  shard = own;
  const auto own_among = [own](std::size_t first_runs) {
    return (first_runs + own.count - 1 - own.index) / own.count;
  };
  std::vector<PlannedRun> kept;
  for (std::size_t index = own.index; index < runs.size(); index += own.count)
    kept.push_back(std::move(runs[index]));
  runs = std::move(kept);
  rare = own_among(required + rare) - own_among(required);
  required = own_among(required);
  storms = (storms + own.count - 1) / own.count;
}

void FaultPlan::keep_only_storms() {
  has_only_storms = true;
  std::erase_if(runs, [](const PlannedRun& run) { return run.category.has_value(); });
  required = runs.size();
  rare = 0;
}

FaultPlan plan_faults(std::vector<FaultSetting> settings, const Baseline* irregular,
                      std::vector<FaultCategory> categories) {
  std::vector<FaultPlan> plans;
  for (const FaultSetting& setting : settings)
    plans.push_back(Planner(setting, irregular, categories).make());

  // The runs alternate between the applications within each of the three groups.
  FaultPlan all{std::move(settings), std::move(categories), plans.front().random};
  std::multimap<std::pair<int, std::size_t>, PlannedRun> by_turn;
  for (FaultPlan& plan : plans) {
    all.required += plan.required;
    all.rare += plan.rare;
    std::ranges::move(plan.matrix, std::back_inserter(all.matrix));
    all.random.chaos.families.merge(plan.random.chaos.families);
    for (std::size_t turn = 0; turn < plan.runs.size(); ++turn) {
      const int group = int{turn >= plan.required} + int{turn >= plan.required + plan.rare};
      by_turn.insert({{group, turn}, plan.runs[turn]});
    }
  }

  for (const auto& [turn, run] : by_turn) all.runs.push_back(run);
  all.storms = storm_count(all);
  return all;
}

}  // namespace faultline::harness
