#include "app/plan/storms.h"

#include <algorithm>
#include <set>

#include "base/random.h"

namespace faultline::harness {
namespace {

// Storms should add at most half to the cost of a search. `./dev bench app cost` measures that.
constexpr std::uint64_t required_runs_per_storm = 5;
constexpr std::uint64_t default_storms_min = 4;
constexpr std::uint64_t default_storms_max = 16;
constexpr std::uint64_t thorough_storms = 32;

constexpr Duration storm_time = 60s;
constexpr Duration long_storm_fault_max = 90s;
// The last faults need this time to meet their requests.
constexpr Duration storm_tail = 5s;
// An endless producer goes on after the storm, and a run can hold only so many records.
constexpr std::int64_t storm_records_max = output_records_max / 5;

enum class StormStyle : std::uint8_t {
  one_kind,    // Dozens of faults of one kind, for a counter that is never reset, or a leak.
  mixed,       // About half of the kinds, and late threads.
  restarts,    // Also restarts. They come early, because a restart cures a stall.
  long_fault,  // Also one fault that outlasts the program's session.
};

constexpr StormStyle storm_styles[] = {
    StormStyle::one_kind, StormStyle::mixed, StormStyle::one_kind, StormStyle::long_fault,
    StormStyle::restarts, StormStyle::mixed, StormStyle::one_kind, StormStyle::mixed};

bool restarts_program(FaultCategory kind) {
  return kind == FaultCategory::kill || kind == FaultCategory::sigterm;
}

/// These faults are over at once, so the program still gets work done between many of them.
bool is_momentary(FaultCategory kind) {
  return kind == FaultCategory::lost_response || kind == FaultCategory::error_response;
}

/// Returns when the program has its first input. No fault comes earlier, because a program need not
/// get what is written before it has subscribed, and `prepare` must not fail.
Duration first_input_of(const FaultSetting& setting) {
  const AppTrace& baseline = setting.baseline;
  const Time first = baseline.input.empty() ? baseline.began : baseline.input.front().written;
  return baseline.skipped.between(baseline.began,
                                  std::max(baseline.system->began.value_or(first), baseline.began));
}

class StormMaker {
 public:
  StormMaker(const FaultPlan& plan, std::span<const MatrixRow> provoked, std::uint64_t number)
      : plan_(plan),
        number_(number),
        style_(storm_styles[number % std::size(storm_styles)]),
        random_(hash_text("storm", number)) {
    for (const std::span<const MatrixRow> rows : {std::span(plan.matrix), provoked}) {
      for (const MatrixRow& row : rows) {
        for (const auto& [kind, faults] : row.storm_faults) rows_[kind].push_back(&row);
      }
    }
  }

  PlannedRun make() && {
    choose_period();
    length_ = std::min(length_, length_max_);
    std::vector<FaultCategory> kinds;
    for (const auto& [kind, rows] : rows_) {
      if (!restarts_program(kind)) kinds.push_back(kind);
    }

    if (style_ == StormStyle::restarts || kinds.empty()) add_restarts();
    if (style_ == StormStyle::long_fault) add_long_fault();
    length_ = std::min(length_, length_max_);
    if (style_ == StormStyle::one_kind && !kinds.empty()) {
      add_series(kind_in_turn(kinds));
    } else if (!kinds.empty()) {
      add_mix(swarm_of(kinds));
    }
    if (style_ == StormStyle::mixed && rows_.contains(FaultCategory::pause)) add_late_threads();

    PlannedRun run{
        .category = FaultCategory::storm,
        .wait = storm_tail + std::max(std::min(storm_time, length_max_) - length_, Duration{}),
        .input_until = begin_ + length_,
        .input_waits = true,
        .input_flows = true,
        // A late timer changes all that follows, so no shortcut could be confirmed.
        .is_exact = true};
    for (auto& [at, fault] : faults_) run.faults.push_back(std::move(fault));
    return run;
  }

 private:
  void choose_period() {
    Duration work_end{};
    bool has_lasting_work = false;
    begin_ = Duration::max();
    for (const FaultSetting& setting : plan_.settings) {
      const Expectation& expectation = setting.expectation;
      if (expectation.has_input || setting.baseline.system->began)
        begin_ = std::min(begin_, first_input_of(setting));
      work_end = std::max(work_end, setting.baseline.last_output() - setting.baseline.began);
      if (expectation.is_endless && !setting.baseline.output.empty())
        length_max_ = std::min(length_max_,
                               work_end / std::ssize(setting.baseline.output) * storm_records_max);
      has_lasting_work = has_lasting_work || expectation.is_endless ||
                         setting.baseline.system->began ||
                         (expectation.has_input && !setting.program.input_time);
    }
    if (begin_ == Duration::max()) begin_ = {};
    begin_ = std::chrono::ceil<std::chrono::milliseconds>(begin_) + 1ms;

    // A program that sets its own pace would be done before most of the faults. They slow it down.
    if (!has_lasting_work) length_ = std::clamp<Duration>(3 * (work_end - begin_), 1s, storm_time);
  }

  /// The momentary kinds have the first turns.
  FaultCategory kind_in_turn(std::span<const FaultCategory> kinds) const {
    std::vector<FaultCategory> order;
    std::ranges::copy_if(kinds, std::back_inserter(order), is_momentary);
    std::ranges::remove_copy_if(kinds, std::back_inserter(order), is_momentary);

    return order[earlier_series() % order.size()];
  }

  /// Returns how many storms before this one have only one kind.
  std::size_t earlier_series() const {
    const auto among = [](std::size_t styles) {
      return static_cast<std::size_t>(
          std::count(storm_styles, storm_styles + styles, StormStyle::one_kind));
    };
    constexpr std::size_t cycle = std::size(storm_styles);
    return number_ / cycle * among(cycle) + among(number_ % cycle);
  }

  std::vector<FaultCategory> swarm_of(std::span<const FaultCategory> kinds) {
    std::vector<FaultCategory> chosen;
    while (chosen.empty()) {
      for (const FaultCategory kind : kinds) {
        if (random_.chance(is_momentary(kind) ? Ratio{4, 5} : Ratio{2, 5})) chosen.push_back(kind);
      }
    }
    return chosen;
  }

  /// Returns the rows that the program sends even if nothing fails, or all if there are none.
  std::vector<const MatrixRow*> recurring_rows(FaultCategory kind) const {
    std::vector<const MatrixRow*> rows = rows_.at(kind);
    std::erase_if(rows, [](const MatrixRow* row) { return row->phase > RowPhase::work; });
    return rows.empty() ? rows_.at(kind) : rows;
  }

  /// Returns whether this storm hits the row. In a system, work has to reach a service before a
  /// fault can hit it there, so the services take turns as the main target.
  bool is_target(const MatrixRow& row) const {
    const std::size_t turn = number_ - earlier_series();
    const std::string& main = plan_.settings[turn % plan_.settings.size()].program.name;
    return RandomStream(hash_text(row.name, number_))
        .chance({row.application == main ? 4u : 1u, 5});
  }

  Duration time_within(Duration length) { return begin_ + random_.between(Duration{}, length); }

  /// Most faults are short, or the program would only wait.
  Duration brief_length() {
    const Duration least = 250ms * (1 << random_.below(6));
    return random_.between(least, 2 * least);
  }

  FaultSpec& add(const MatrixRow& row, FaultCategory kind, Duration at, Duration length) {
    using std::chrono::milliseconds;
    FaultSpec fault = random_.pick(std::span(row.storm_faults.at(kind)));
    at = std::chrono::floor<milliseconds>(at);
    fault.at = {at, at};
    // No fault lasts longer than it does alone.
    for (auto* time : {&fault.lasts, &fault.latency, &fault.restart_after}) {
      if (!*time) continue;
      (*time)->low = (*time)->high =
          std::min<Duration>((*time)->high, std::chrono::floor<milliseconds>(length));
    }
    return faults_.emplace(at, std::move(fault))->second;
  }

  void add_series(FaultCategory kind) {
    const std::int64_t count = is_momentary(kind) ? 60 : 12;
    const std::vector<const MatrixRow*> rows = recurring_rows(kind);
    const Duration interval = length_ / count;
    for (std::int64_t index = 0; index < count; ++index) {
      const MatrixRow& row = *random_.pick(std::span(rows));
      add(row, kind, time_within(interval) + index * interval,
          std::max<Duration>(interval / 3, 1s));
    }

    // Many programs exit if a request of their start fails. The series needs one process.
    for (const MatrixRow* row : rows_.at(kind)) {
      for (int left = 2; left > 0 && is_momentary(kind) && row->phase > RowPhase::work; --left)
        add(*row, kind, time_within(length_ / 3) + length_ * 2 / 3, {});
    }
  }

  void add_mix(std::span<const FaultCategory> kinds) {
    for (const FaultCategory kind : kinds) {
      std::vector<const MatrixRow*> rows = rows_.at(kind);
      const auto is_spared = [this](const MatrixRow* row) { return !is_target(*row); };
      if (!std::ranges::all_of(rows, is_spared)) std::erase_if(rows, is_spared);
      random_.shuffle(std::span(rows));

      const std::size_t count = is_momentary(kind)
                                    ? std::clamp<std::size_t>(2 * rows.size(), 12, 28)
                                    : std::max<std::size_t>(12 / kinds.size(), 2);
      for (std::size_t index = 0; index < count; ++index) {
        const MatrixRow& row = *rows[index % rows.size()];
        const Duration at = time_within(length_);
        add(row, kind, at, brief_length());

        // The next such request is usually the retry.
        const FaultCategory second = random_.pick(kinds);
        if (row.storm_faults.contains(second) &&
            random_.chance({1, is_momentary(second) ? 1u : 8u})) {
          FaultSpec& at_retry = add(row, second, at, brief_length());
          if (!at_retry.when.empty()) at_retry.occurrence = 2;
        }
      }
    }
  }

  // Most threads of a program take no part in a race, so several are tried in turn.
  void add_late_threads() {
    using std::chrono::milliseconds;
    constexpr int count = 6;
    const auto is_real = [](const FaultSetting& one) { return one.program.real_time; };
    if (std::ranges::any_of(plan_.settings, is_real)) return;

    const Duration length = std::chrono::ceil<milliseconds>(length_ / count);
    for (int index = 0; index < count; ++index) {
      const Program& program = random_.pick(std::span(plan_.settings)).program;
      FaultSpec fault;
      fault.kind = FaultKind::late_thread;
      fault.node = program.nodes()[random_.below(static_cast<std::uint64_t>(program.count))];
      fault.at = {begin_ + index * length, begin_ + index * length};
      fault.lasts = {{length, length}};
      const Duration latency = milliseconds(random_.between(20, 300));
      fault.latency = {{latency, latency}};
      fault.count = {{1, 1}};
      faults_.emplace(fault.at.low, fault);
    }
  }

  void add_restarts() {
    for (const auto& [kind, rows] : rows_) {
      if (!restarts_program(kind)) continue;
      const std::vector<const MatrixRow*> recurring = recurring_rows(kind);
      for (const std::vector<const MatrixRow*>* among : {&recurring, &rows}) {
        const MatrixRow& row = *random_.pick(std::span(*among));
        add(row, kind, time_within(length_ / 3), 1s);
      }
    }
    // A group may wait for the session of a killed member.
    length_ += std::min(plan_.settings.front().baseline.client.timeouts.session, storm_time) / 2;
  }

  void add_long_fault() {
    using enum FaultCategory;
    std::vector<FaultCategory> kinds{outage, silence, pause, late_response};
    std::erase_if(kinds, [this](FaultCategory kind) { return !rows_.contains(kind); });
    if (kinds.empty()) return;

    const FaultCategory kind = kinds[number_ / std::size(storm_styles) % kinds.size()];
    const std::vector<const MatrixRow*> rows = recurring_rows(kind);
    const MatrixRow& row = *random_.pick(std::span(rows));
    const Duration length = std::min({beyond_session(plan_.setting_of(row.application).baseline),
                                      long_storm_fault_max, length_max_});
    add(row, kind, time_within(length_ / 4), length);
    length_ += length * 2 / 3;
  }

  // These members never change.
  const FaultPlan& plan_;
  const std::uint64_t number_;
  const StormStyle style_;
  std::map<FaultCategory, std::vector<const MatrixRow*>> rows_;

  // These members change, and exist only in memory.
  RandomStream random_;
  Duration begin_{};
  Duration length_ = storm_time;
  Duration length_max_ = Duration::max();
  std::multimap<Duration, FaultSpec> faults_;
};

}  // namespace

std::uint64_t storm_count(const FaultPlan& plan) {
  std::set<FaultCategory> kinds;
  for (const MatrixRow& row : plan.matrix) {
    for (const auto& [kind, faults] : row.storm_faults) kinds.insert(kind);
  }
  if (kinds.empty()) return 0;
  if (plan.settings.back().is_thorough) return thorough_storms;

  const std::uint64_t count = std::clamp<std::uint64_t>(plan.required / required_runs_per_storm,
                                                        default_storms_min, default_storms_max);
  // Few kinds have few combinations.
  return std::min<std::uint64_t>(count, 2 * kinds.size());
}

PlannedRun storm_of(const FaultPlan& plan, std::span<const MatrixRow> provoked,
                    std::uint64_t number) {
  return StormMaker(plan, provoked, number * plan.shard.count + plan.shard.index).make();
}

}  // namespace faultline::harness
