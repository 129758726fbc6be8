// With faults only at requests that move a record, a waiting worker would meet no outage, and a
// SELECT that writes would meet no error. Later input is not held back under `last-value`, because
// that changes the expected values, and the input after a fault is what shows a stall.
#include "app/plan/matrix.h"
#include "app/plan/random_faults.h"
#include "app/trace/trace_view.h"

#include <algorithm>
#include <set>

namespace faultline::harness {
namespace {

// A program whose start has failed is running again after this time.
constexpr Duration restart_time = 30s;
// A default search does not wait longer for a request.
constexpr Duration required_wait_max = 3min;

/// How many cells of a column a default search adds to the runs at the busiest requests.
constexpr std::pair<FaultCategory, std::size_t> required_cells[] = {
    {FaultCategory::server_down, 5},
    {FaultCategory::lost_response, 6},
    {FaultCategory::error_response, 5},
    {FaultCategory::outage, 1}};

bool is_after_request(const FaultSpec& fault) {
  const RequestKind* kind = kind_with_probe(fault.when);
  return kind != nullptr && kind->after.name == fault.when;
}

bool is_outage(FaultCategory category) {
  return category == FaultCategory::server_down || category == FaultCategory::outage;
}

/// Returns the forms for the row, the most telling one first.
std::vector<FaultForm> forms_at_row(FaultCategory category, const RequestRow& row,
                                    const FaultSetting& setting) {
  const Moment before{row.kind, false, row.server, &row};
  // Such a request may never get a response, and the program is to be hit while it waits.
  if (category == FaultCategory::lost_response && !is_of_file(*row.kind) &&
      (row.blocks || row.after.empty()))
    return {{FaultMaker(before).fault(FaultKind::lost_response, actor)}};

  std::vector<FaultForm> forms;
  for (const bool is_after : {false, true}) {
    if (!row.times(is_after).empty())
      std::ranges::move(forms_of(category, {row.kind, is_after, row.server, &row}, setting),
                        std::back_inserter(forms));
  }
  return forms;
}

void arm(PlannedRun& run, Duration armed, Duration wait) {
  const Duration at = std::chrono::floor<std::chrono::microseconds>(armed);
  for (FaultSpec& fault : run.faults) fault.at = {at, at};
  run.wait = wait;
}

class MatrixMaker {
 public:
  MatrixMaker(const FaultSetting& setting, std::span<const FaultCategory> categories)
      : setting_(setting), baseline_(setting.baseline), categories_(categories) {
    for (const auto& [moment, times] : baseline_.moments) {
      if (kind_with_probe(moment.first)->purpose == Purpose::other) continue;
      for (const Reached& one : times) {
        if (one.at >= baseline_.system->began)
          at_work_[one.context.row][moment.first].insert(one.at);
      }
    }
  }

  std::vector<MatrixRow> make() && {
    std::map<std::string_view, std::multimap<std::int64_t, std::string>> by_verb;
    for (const auto& [name, row] : baseline_.rows) {
      if (!row.times().empty()) by_verb[verb_of_row(name)].emplace(-std::ssize(row.times()), name);
    }

    // Within a phase, each verb gets its turn before any gets a second, and writes come first.
    std::multimap<std::tuple<RowPhase, std::size_t, int, std::int64_t>, MatrixRow> by_rank;
    std::set<std::string> input_servers;
    for (const auto& [verb, names] : by_verb) {
      std::size_t place = 0;
      for (const auto& [rarity, name] : names) {
        if (place == rows_per_verb_max) break;
        const RequestRow& row = baseline_.rows.at(name);
        MatrixRow made = row_for(name, row);
        if (++place == rows_per_verb_max) made.stands_for = names.size() - place;
        by_rank.insert({{made.phase, place, -static_cast<int>(row.kind->purpose), rarity}, made});

        if ((row.kind->purpose == Purpose::fetch || row.blocks) && setting_.expectation.has_input &&
            !setting_.expectation.exits && input_servers.insert(row.server).second)
          by_rank.insert({{RowPhase::wait, 1, 1, 0}, idle_row_for(name, row)});
      }
    }

    std::vector<MatrixRow> rows;
    for (auto& [rank, row] : by_rank) {
      row.application = setting_.program.name;
      rows.push_back(std::move(row));
    }
    return rows;
  }

 private:
  Time work_began() const {
    if (baseline_.system->began) return *baseline_.system->began;
    if (baseline_.client.first_delivery) return *baseline_.client.first_delivery;
    if (!baseline_.input.empty()) return baseline_.input.front().written;
    return baseline_.output_times.empty() ? baseline_.began : baseline_.output_times.front();
  }

  RowPhase phase_of(const std::string& name, const RequestRow& row) const {
    if (row.idle_time) return RowPhase::background;
    if (row.blocks || (row.kind->purpose == Purpose::fetch && !row.before.empty()))
      return RowPhase::wait;
    if (at_work_.contains(name)) return RowPhase::work;
    // A pool opens its connections when the first record comes.
    const bool recurs = row.times().back() >= work_began() + 500ms;
    return recurs ? RowPhase::background : RowPhase::start_up;
  }

  MatrixRow row_for(const std::string& name, const RequestRow& row) const {
    MatrixRow made{.name = name, .phase = phase_of(name, row), .is_of_cluster = row.server.empty()};
    made.needs_last_request = setting_.program.guarantee == checkers::Guarantee::last_value &&
                              setting_.expectation.has_input && made.phase == RowPhase::work;
    made.runs = cells_of(name, row, setting_, categories_);
    if (!is_of_file(*row.kind))
      made.storm_faults = storm_faults_of(name, row, setting_, categories_);
    for (PlannedRun& run : made.runs) {
      // A program counts its attempts where it waits or works.
      if (is_outage(*run.category) && made.phase > RowPhase::work) shorten(run);
      if (row.idle_time) {
        arm_when_idle(run, {}, 2 * *row.idle_time);
      } else {
        arm_at_request(run, row, made);
      }
    }
    return made;
  }

  static void shorten(PlannedRun& run) {
    run.shorten_to(short_fault_time);
    run.extension.reset();
  }

  /// The last part of the input waits until the fault is over, so that a stall shows.
  void arm_when_idle(PlannedRun& run, Duration idle_for, Duration wait) const {
    arm(run, baseline_.last_input() - baseline_.began + idle_for, wait);
    run.input_until = Duration{};
    run.input_waits = true;
  }

  /// A row of a system may also poll, and no run at the busiest request makes up for that. The
  /// first request has the most others to be overtaken by, and finds nothing sold out.
  std::optional<Time> working_time(const PlannedRun& run, const std::string& row,
                                   Time early_end) const {
    const std::string& probe = run.faults.front().when;
    if (!baseline_.system->has_checks || !at_work_.contains(row) ||
        !at_work_.at(row).contains(probe))
      return std::nullopt;
    const std::set<Time>& times = at_work_.at(row).at(probe);
    if (run.category == FaultCategory::late_request) return *times.begin();
    const std::deque<ClientRequest>& requests = baseline_.system->requests;
    const auto next = times.lower_bound(requests.at(requests.size() / 4).sent);
    return next != times.end() && *next < early_end ? *next : *times.begin();
  }

  void arm_at_request(PlannedRun& run, const RequestRow& row, const MatrixRow& made) const {
    const std::vector<Time>& times = row.times(is_after_request(run.faults.front()));
    ENSURE(!times.empty());
    const Time early_end = baseline_.first_part_ended.value_or(baseline_.last_output());
    const auto first = std::ranges::lower_bound(times, work_began());
    auto chosen = first + (std::lower_bound(first, times.end(), early_end) - first) / 2;
    if (chosen == times.end() || made.phase == RowPhase::start_up) chosen = times.begin();
    if (const std::optional<Time> working = working_time(run, made.name, early_end))
      chosen = std::ranges::lower_bound(times.begin(), std::prev(times.end()), *working);
    if (made.needs_last_request) chosen = std::prev(times.end());

    // No time is skipped while a fault is still to come.
    const Time previous = chosen == times.begin() ? baseline_.began : *std::prev(chosen);
    const Duration gap = baseline_.skipped.between(previous, *chosen);
    arm(run, baseline_.skipped.between(baseline_.began, previous) + gap / 2, gap / 2);
    if (*chosen >= early_end && made.phase == RowPhase::work) run.input_waits = false;
    if (*chosen < work_began()) run.wait += restart_time + setting_.expectation.limits.silent_start;
    if (made.phase != RowPhase::start_up && !made.needs_last_request) run.target = {row.server, ""};
  }

  /// A consumer to which the server pushes sends no request while it waits, so these faults wait
  /// for no probe.
  MatrixRow idle_row_for(const std::string& fetch, const RequestRow& row) const {
    const std::size_t prefix = fetch.rfind(": ");
    MatrixRow made{
        .name = fetch.substr(0, prefix == std::string::npos ? 0 : prefix + 2) + "idle wait",
        .phase = RowPhase::wait};
    const FaultMaker make({row.kind, true});
    const std::string node = setting_.program.nodes().front();
    const auto add = [&](FaultCategory category, FaultSpec fault) {
      if (std::ranges::count(categories_, category) == 0) return;
      fault.when.clear();
      if (info_of(fault.kind).takes_peer)
        fault.peer = row.server.empty() ? "all brokers" : row.server;

      // The other kinds could hit a server that is still starting.
      if (category == FaultCategory::lost_response) made.storm_faults[category] = {fault};
      PlannedRun& run = made.runs.emplace_back(run_at(category, {fault}, {}));
      arm_when_idle(run, std::min(setting_.expectation.limits.surplus, short_fault_time), {});
      run.cell = {made.name, category};
      // A turn begins when the program has caught up.
      if (!targets_process(category)) run.target = {row.server, ""};
    };

    add(FaultCategory::kill, make.fault(FaultKind::kill, node));
    add(FaultCategory::lost_response, make.fault(FaultKind::reset, node));
    if (row.server.empty()) {
      add(FaultCategory::outage,
          make.lasting(FaultKind::partition, node, beyond_session(baseline_)));
    } else {
      add(FaultCategory::server_down, make.away(row.server, short_fault_time));
    }
    return made;
  }

  const FaultSetting& setting_;
  const AppTrace& baseline_;
  const std::span<const FaultCategory> categories_;
  /// When each row has moved or looked up data, for each of its probes.
  std::map<std::string, std::map<std::string_view, std::set<Time>>> at_work_;
};

/// Returns the cell that the run will hit if its program keeps to the baseline.
std::optional<Cell> expected_cell(const PlannedRun& run,
                                  TraceView<const RunTrace, const WireTrace> baseline) {
  if (run.faults.empty() || !run.category) return std::nullopt;
  if (run.cell) return run.cell;
  const FaultSpec& fault = run.faults.front();
  const Reached* first = nullptr;
  for (const auto& [moment, times] : baseline.wire().moments) {
    const auto next =
        std::ranges::lower_bound(times, baseline.run().began + fault.at.low, {}, &Reached::at);
    if (moment.first == fault.when && next != times.end() &&
        (first == nullptr || next->at < first->at))
      first = &*next;
  }
  return first != nullptr ? std::optional(cell_of(run, first->context.row)) : std::nullopt;
}

/// Returns whether a program may react to the fault by dropping the update that it is writing.
bool may_drop_update(const PlannedRun& run, const WireTrace& baseline) {
  using enum FaultCategory;
  const RequestKind* request = kind_with_probe(run.faults.front().when);
  if (run.category == kill) return is_after_request(run.faults.front());
  if (!baseline.commits.empty() && baseline.commits.front().kind == request) return false;
  return is_outage(*run.category) || run.category == error_response ||
         run.category == lasting_error || run.category == lost_response;
}

/// Puts a run at the last request before each required run whose effect later input would hide.
void add_last_requests(const MatrixRow& row, TraceView<const RunTrace, const WireTrace> baseline,
                       std::vector<PlannedRun>& required, std::set<Cell>& covered) {
  for (PlannedRun run : row.runs) {
    covered.erase(*run.cell);
    const auto hidden = std::ranges::find_if(required, [&](const PlannedRun& one) {
      return !one.cell && expected_cell(one, baseline) == run.cell &&
             one.faults.front().when == run.faults.front().when;
    });
    if (hidden == required.end() || !may_drop_update(run, baseline.wire()) ||
        run.wait > required_wait_max)
      continue;
    covered.insert(*run.cell);
    run.extension = hidden->extension;
    // The first kills of the plan are made before all batches, and keep that place.
    const auto place = run.category == FaultCategory::kill ? required.end() : hidden;
    required.insert(place, std::move(run));
  }
}

}  // namespace

std::string_view name_of(RowPhase phase) {
  constexpr std::string_view names[] = {"wait", "work", "background", "start-up", "provoked"};
  return names[static_cast<std::size_t>(phase)];
}

Cell cell_of(const PlannedRun& run, std::string row) {
  const FaultSpec& fault = run.faults.front();
  Cell cell{std::move(row), *run.category};
  if (cell.category == FaultCategory::kill)
    cell.variant = is_after_request(fault) ? "after" : "before";
  if (cell.category == FaultCategory::error_response) cell.variant = fault.error;
  if (cell.category == FaultCategory::late_request)
    cell.variant = fault.latency->low < late_by ? "short" : "long";
  return cell;
}

std::vector<PlannedRun> cells_of(const std::string& name, const RequestRow& row,
                                 const FaultSetting& setting,
                                 std::span<const FaultCategory> categories) {
  std::vector<PlannedRun> runs;
  for (const FaultCategory category : categories) {
    for (FaultForm& form : forms_at_row(category, row, setting)) {
      for (FaultSpec& fault : form) {
        if (row.kind->has_probe(fault.when)) fault.request = name;
      }
      PlannedRun run = run_at(category, std::move(form), {});
      run.cell = cell_of(run, name);
      if (std::ranges::count(runs, run.cell, &PlannedRun::cell) == 0)
        runs.push_back(std::move(run));
    }
  }
  return runs;
}

StormFaults storm_faults_of(const std::string& name, const RequestRow& row, FaultSetting setting,
                            std::span<const FaultCategory> categories) {
  setting.has_fatal_faults = false;
  StormFaults faults;
  for (const FaultCategory category : categories) {
    // After a change, a stall is only a warning.
    if (category == FaultCategory::change) continue;
    for (FaultForm& form : forms_at_row(category, row, setting)) {
      if (form.size() > 1 || !suits_combinations(form.front())) continue;
      form.front().request = name;
      faults[category].push_back(std::move(form.front()));
    }
  }
  return faults;
}

std::vector<MatrixRow> matrix_of(const FaultSetting& setting,
                                 std::span<const FaultCategory> categories) {
  return MatrixMaker(setting, categories).make();
}

std::vector<PlannedRun> require_cells(std::span<const MatrixRow> rows, const FaultSetting& setting,
                                      std::vector<PlannedRun>& required_runs) {
  if (setting.is_thorough) {
    for (const MatrixRow& row : rows)
      std::ranges::copy(row.runs, std::back_inserter(required_runs));
    return {};
  }

  std::set<Cell> covered;
  for (const PlannedRun& run : required_runs) {
    if (const std::optional<Cell> cell = expected_cell(run, setting.baseline))
      covered.insert(*cell);
  }

  std::map<FaultCategory, std::size_t> left(std::begin(required_cells), std::end(required_cells));
  // Each row of a system that does work has its runs already (system_runs.h).
  if (setting.baseline.system->has_checks) {
    for (auto& [category, count] : left) count = 1;
  }
  std::vector<PlannedRun> others;
  for (const MatrixRow& row : rows) {
    std::set<FaultCategory> met;
    for (const PlannedRun& run : row.runs) {
      if (covered.contains(*run.cell)) met.insert(*run.category);
    }
    if (row.needs_last_request) add_last_requests(row, setting.baseline, required_runs, covered);
    // The busiest fetch has brought input, so its faults have not met a program that waits.
    const bool is_wait = row.phase == RowPhase::wait && !row.is_of_cluster;

    for (const PlannedRun& run : row.runs) {
      const bool is_new_outage = is_wait && is_outage(*run.category);
      if (covered.contains(*run.cell) && !is_new_outage) continue;
      // A client library sends the other requests to a broker by itself, and handles their errors.
      const bool is_telling = (!row.is_of_cluster || row.phase == RowPhase::work) &&
                              run.wait <= required_wait_max && left[*run.category] > 0 &&
                              (met.insert(*run.category).second || is_new_outage);
      if (is_telling) --left[*run.category];
      // The start cannot be part of a batch, and its other requests still get a broken connection.
      if (is_telling && is_outage(*run.category) && row.phase == RowPhase::start_up)
        left[*run.category] = 0;
      (is_telling ? required_runs : others).push_back(run);
    }
  }
  return others;
}

}  // namespace faultline::harness
