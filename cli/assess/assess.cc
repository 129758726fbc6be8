#include "cli/assess/assess.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "cli/assess/assessment.h"
#include "cli/assess/read_setup.h"
#include "cli/assess/recommendation_text.h"
#include "cli/common/colour.h"
#include "cli/common/conclude.h"
#include "cli/common/interruption.h"
#include "cli/common/progress.h"
#include "harness/campaign/output_files.h"
#include "harness/faults/words.h"
#include "harness/scenario/scenario_file.h"
#include "harness/scenario/text_values.h"
#include "harness/systems/broker/assess/model.h"

namespace faultline::cli {
namespace {

using harness::assess::StandardFault;
using AssessColumn = harness::assess::Column;

// These constants limit the time spent on shrinking the runs of bad table cells.
constexpr Duration cell_shrinking_time = 2s;
constexpr std::size_t shrunk_cells_max = 5;
constexpr std::uint64_t seeds_of_fault_max = 10'000;
constexpr std::string_view hunt_word = "hunt";

Result<> add_requirement(Assessment& assessment, const std::string& name) {
  using enum AssessColumn;
  const std::map<std::string_view, std::vector<AssessColumn>> columns{
      {"no-loss", {lost}},
      {"no-duplicates", {duplicated}},
      {"no-reordering", {reordered}},
      {"no-redelivery", {redelivered}},
      {"no-failed-sends", {failed}},
      {"at-least-once", {lost}},
      {"exactly-once", {lost, duplicated, redelivered}}};
  if (columns.contains(name)) {
    assessment.requirements.push_back({name, columns.at(name)});
    return {};
  }

  constexpr std::string_view outage = "max-outage=";
  std::vector<std::string_view> known{"max-outage=TIME"};
  for (const auto& [word, of_word] : columns) known.push_back(word);
  if (!name.starts_with(outage))
    return Error(Errc::invalid_argument,
                 "--guarantee: " + harness::unknown_word("guarantee", name, known));

  assessment.standard.outage_max = harness::parse_duration(name.substr(outage.size()));
  if (assessment.standard.outage_max < 1ms)
    return Error(Errc::invalid_argument, "--guarantee " + name + ": expected a time such as 15s");
  assessment.requirements.push_back({name, {AssessColumn::no_writes, AssessColumn::no_reads}});
  return {};
}

// The fault-free row is always included, because the other rows are compared with it.
Result<std::vector<const StandardFault*>> chosen_faults(const std::vector<std::string>& names) {
  std::vector<std::string_view> known{hunt_word};
  std::vector<const StandardFault*> faults;
  for (const StandardFault& fault : harness::assess::standard_faults()) {
    known.push_back(fault.name);
    if (names.empty() || faults.empty() || std::ranges::count(names, fault.name) > 0)
      faults.push_back(&fault);
  }

  const std::span<const StandardFault> combinations = harness::assess::fault_combinations();
  for (const std::string& name : names) {
    const auto combination = std::ranges::find(combinations, name, &StandardFault::name);
    if (combination != combinations.end()) {
      if (std::ranges::count(faults, &*combination) == 0) faults.push_back(&*combination);
    } else if (std::ranges::count(known, name) == 0) {
      return Error(Errc::invalid_argument,
                   "--faults: " + harness::unknown_word("fault", name, known));
    }
  }
  return faults;
}

class AssessCommand {
 public:
  explicit AssessCommand(const AssessOptions& options)
      : options_(options),
        to_(options.json ? stderr : stdout),
        hunts_(options.faults.empty() || std::ranges::count(options.faults, hunt_word) > 0),
        runs_(options.jobs, [this](std::uint64_t runs) { return goes_on(runs); }) {}

  ExitCode run() {
    if (!prepare_conclusion(options_.ci)) return ExitCode::usage;
    harness::assess::ReadSetup read;
    const ExitCode code = read_setup(options_, read);
    if (code == ExitCode::no_verdict)
      return end_without_table(reports::Outcome::no_verdict, "the cluster cannot be read");
    if (code != ExitCode::ok) return code;
    if (const Result<> ready = prepare(std::move(read)); !ready) {
      fmt::print(stderr, "faultline assess: {}\n", ready.error().detail);
      return ExitCode::usage;
    }

    interruption_.emplace();
    if (const Result<> measured = measure(); !measured) {
      return measured.error() == Errc::cancelled
                 ? end_without_table(reports::Outcome::interrupted, "not all faults were simulated")
                 : end_without_table(reports::Outcome::error, measured.error().detail);
    }

    const auto [verdict, sentence] = assessment_.verdict();
    say(fmt::format("{} {}\n\n{}", coloured(to_, colour(), verdict), sentence,
                    table_text(assessment_)));
    const Result<> finished = finish();

    reports::Conclusion conclusion = conclusion_of(assessment_);
    const reports::Outcome of_table = conclusion.verdict();
    if (!finished)
      conclusion.add_further(
          reports::Part::not_passed("fixes", reports::Outcome::error, finished.error().detail));
    if (interruption_->requested())
      conclusion.add_further(reports::Part::not_passed("fixes", reports::Outcome::interrupted,
                                                       "some fixes or shrunk runs are missing"));
    conclusion.record_output("--out", written_);
    return conclude(std::move(conclusion), options_.ci, "assess", seconds(),
                    [&](const reports::Conclusion& final) {
                      if (written_) say(fmt::format("\nReport: {}/index.html\n", options_.out));
                      // The first line was printed before this was known.
                      if (final.outcome() != of_table) say(headline_for(to_, final) + "\n");
                      if (options_.json)
                        fmt::print("{}\n", assessment_json(assessment_, final, seconds()));
                    });
  }

 private:
  double seconds() const {
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - started_).count();
  }

  // An error stays in the stream, where conclude() finds it.
  void say(const std::string& text) const {
    std::fputs(text.c_str(), to_);
    std::fflush(to_);
  }

  Colour colour() const {
    if (!assessment_.faults_with({AssessColumn::lost}).empty() ||
        conclusion_of(assessment_).verdict() != reports::Outcome::passed)
      return Colour::red;
    return assessment_.bad_cells.empty() && assessment_.risks.empty() ? Colour::green
                                                                      : Colour::yellow;
  }

  ExitCode end_without_table(reports::Outcome outcome, std::string reason) const {
    reports::Conclusion conclusion(1, "tables");
    conclusion.add(reports::Part::not_passed("the table", outcome, std::move(reason)));
    return conclude(std::move(conclusion), options_.ci, "assess", seconds(),
                    [&](const reports::Conclusion& final) {
                      say(headline_for(to_, final) + "\n");
                      if (options_.json) fmt::print("{}\n", json_without_table(final));
                    });
  }

  bool goes_on(std::uint64_t runs) {
    if (progress_) progress_->show(runs, doing_);
    return !interruption_->requested();
  }

  // The differences from Kafka that the result names depend on the faults of all its runs.
  harness::Scenario with_all_faults(const harness::Scenario& model) const {
    harness::Scenario all = model;
    const auto add = [&](const StandardFault& fault) {
      const std::optional<harness::Scenario> one = with_fault(model, fault, 1);
      if (!one) return;
      all.faults.insert(all.faults.end(), one->faults.begin(), one->faults.end());
      all.duration = std::max(all.duration, one->duration);
    };
    for (const StandardFault* fault : faults_) add(*fault);
    if (hunts_) std::ranges::for_each(harness::assess::fault_combinations(), add);
    return all;
  }

  Result<> prepare(harness::assess::ReadSetup read) {
    assessment_.setup = std::move(read.setup);
    assessment_.sources = std::move(read.sources);
    assessment_.risks = risks_of(assessment_.setup);
    assessment_.assumptions = assumptions_of(assessment_.setup);
    if (!read.knows_brokers)
      assessment_.assumptions.emplace_back("there are 3 brokers; --brokers gives another number");

    if (options_.seeds.size() > seeds_of_fault_max)
      return Error(Errc::invalid_argument, "--seeds: expected at most 10000");
    for (const std::string& name : options_.guarantees) TRY(add_requirement(assessment_, name));
    faults_ = TRY(chosen_faults(options_.faults));

    const harness::Scenario model = TRY(harness::assess::model_of(assessment_.setup));
    assessment_.model = model.system->reporting().conditions(with_all_faults(model));
    std::ranges::move(model_rows(assessment_.setup, model), std::back_inserter(assessment_.model));

    std::vector<std::string>& impossible = assessment_.impossible;
    for (const StandardFault* fault : faults_) {
      if (!with_fault(model, *fault, 1)) impossible.emplace_back(fault->title);
    }
    if (!impossible.empty() && !options_.faults.empty())
      return Error(
          Errc::invalid_argument,
          fmt::format("--faults: '{}' is not possible in this cluster", impossible.front()));
    if (!impossible.empty())
      assessment_.model.push_back(reports::list_row("not possible", impossible));

    std::vector<std::string> files{"index.html"};
    for (const StandardFault* fault : faults_) files.push_back(fault->name + ".toml");
    return harness::prepare_folder(options_.out, files);
  }

  Result<> measure_table() {
    assessment_.rows = TRY(measure_rows(runs_, assessment_.setup, faults_, options_.seeds));
    if (!hunts_) return {};

    const harness::assess::Hunt hunt =
        TRY(hunt_combinations(runs_, assessment_.setup, assessment_.rows, options_.seeds.first));
    if (!options_.faults.empty()) assessment_.required_hunt_runs = hunt.runs;
    for (const StandardFault* found : hunt.found) {
      if (std::ranges::count(faults_, found) == 0) faults_.push_back(found);
    }
    assessment_.rows = TRY(measure_rows(runs_, assessment_.setup, faults_, options_.seeds));
    assessment_.model.push_back(
        {"hunt",
         fmt::format(
             "{} of two or three faults, which added {}",
             harness::counted(hunt.runs, "combination"),
             hunt.found.empty() ? "no row" : harness::counted(std::ssize(hunt.found), "row"))});
    return {};
  }

  Result<> measure() {
    progress_.emplace(faults_.size() * options_.seeds.size() +
                          (hunts_ ? harness::assess::fault_combinations().size() : 0),
                      "runs");
    const Result<> measured = measure_table();
    progress_.reset();
    TRY(measured);

    for (const AssessColumn column : harness::assess::all_columns) {
      for (const Assessment::FaultRow& row : assessment_.rows) {
        if (assessment_.standard.is_bad(row, column))
          assessment_.bad_cells.push_back({&row, column});
      }
    }
    return {};
  }

  // The page is written after each stage, so that the user can open it while the next stage runs.
  // Ctrl-C keeps the results so far.
  Result<> finish() {
    for (const Assessment::FaultRow& row : assessment_.rows) {
      const std::uint64_t seed = row.first_aborted() != nullptr
                                     ? row.first_aborted()->seed
                                     : row.worst(AssessColumn::lost).seed;
      const std::string head = fmt::format(
          "# {}. To replay the run: faultline run FILE\n# seed {}\n", row.fault->title, seed);
      const harness::Scenario scenario =
          TRY(scenario_of(harness::assess::PlannedRun{assessment_.setup, row.fault, seed}));
      save(row.fault->name + ".toml", head + harness::write_scenario(scenario));
    }

    write_report();
    if (options_.table_only || !written_) return {};

    progress_.emplace("runs");
    Result<> searched = find_fixes();
    progress_.reset();
    say(recommendation_text(assessment_));
    write_report();

    if (searched) shrink_cells();
    if (!searched && searched.error() != Errc::cancelled) return searched;
    write_report();
    return {};
  }

  void save(const std::string& name, const std::string& text) {
    if (written_) written_ = harness::save_output(options_.out + "/" + name, text);
  }
  void write_report() { save("index.html", assessment_html(assessment_)); }

  Result<> find_fixes() {
    harness::assess::FixSearch search(runs_, assessment_.setup, assessment_.standard);
    std::vector<std::vector<harness::assess::Change>> fixes;
    for (Assessment::BadCell& cell : assessment_.bad_cells) {
      doing_ =
          fmt::format(", proving fixes: {}, {}", cell.row->fault->name, to_string(cell.column));
      cell.fix = TRY(search.find(*cell.row, cell.column));
      fixes.push_back(*cell.fix);
    }
    for (const harness::assess::Risk& risk : assessment_.risks) {
      if (risk.fix) fixes.push_back({*risk.fix});
    }

    doing_ = ", running the table with the recommended settings";
    assessment_.recommendation = TRY(
        recommend(runs_, assessment_.setup, assessment_.rows, fixes, assessment_.standard, hunts_));
    return {};
  }

  // Selects one bad cell per cause. Cells in the same column with the same fix share a cause.
  std::vector<Assessment::BadCell*> cells_to_shrink() {
    std::vector<Assessment::BadCell*> cells;
    std::set<std::pair<AssessColumn, std::string>> causes;
    for (Assessment::BadCell& cell : assessment_.bad_cells) {
      if (cells.size() < shrunk_cells_max && causes.emplace(cell.column, fix_text(cell)).second)
        cells.push_back(&cell);
    }
    return cells;
  }

  void shrink_cells() {
    const std::vector<Assessment::BadCell*> cells = cells_to_shrink();
    Progress progress(cells.size(), "cells");
    for (std::size_t i = 0; i < cells.size() && !interruption_->requested(); ++i) {
      Assessment::BadCell& cell = *cells[i];
      std::string folder = fmt::format("{}-{}", cell.row->fault->name, to_string(cell.column));
      std::ranges::replace(folder, ' ', '-');
      harness::Failure failure =
          failure_of(assessment_.setup, *cell.row, cell.column, assessment_.standard);
      failure.program = options_.program;

      const auto deadline = std::chrono::steady_clock::now() + cell_shrinking_time;
      const harness::InvestigateOptions how{
          .shrinking = harness::InvestigateOptions::Shrinking::to_the_end,
          .out = options_.out + "/" + folder,
          .jobs = options_.jobs,
          .max_tries = 1,
          .on_progress = [&](std::string_view,
                             std::uint64_t) { progress.show(i, ", shrinking their worst runs"); },
          .stop =
              [&] {
                return interruption_->requested() || std::chrono::steady_clock::now() > deadline;
              }};

      // Shrink only if the failure has a rule. Otherwise the shrinker would pursue a different
      // finding.
      Result<harness::Failure> known =
          failure.rule.empty() ? Error(Errc::not_found) : investigate(failure, how);
      if (!known && !interruption_->requested())
        known = investigate(failure, {.out = how.out, .must_fail = false});
      if (known) cell.report = folder + "/report.html";
      if (!known && known.error() == Errc::io_error && written_) written_ = known.error();
      if (!known && !interruption_->requested())
        progress.say(fmt::format("no report for {}: {}", folder, known.error().detail));
    }
  }

  // These members never change.
  const AssessOptions& options_;
  std::FILE* const to_;  // The stream for human-readable output.
  const bool hunts_;
  const std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
  // These members change, and exist only in memory.
  harness::assess::Runs runs_;
  std::vector<const StandardFault*> faults_;
  Assessment assessment_;
  std::optional<Interruption> interruption_;
  std::optional<Progress> progress_;
  std::string doing_;
  Result<> written_;  // The first error in writing a file of --out.
};

}  // namespace

ExitCode assess(const AssessOptions& options) { return AssessCommand(options).run(); }

}  // namespace faultline::cli
