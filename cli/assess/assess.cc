#include "cli/assess/assess.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <thread>

#include "cli/assess/assessment.h"
#include "cli/assess/read_setup.h"
#include "cli/common/colour.h"
#include "cli/common/interruption.h"
#include "cli/common/progress.h"
#include "harness/campaign/files.h"
#include "harness/scenario/scenario_file.h"
#include "harness/scenario/text_values.h"
#include "harness/systems/kafka/assess/model.h"

namespace faultline::cli {
namespace {

using harness::assess::StandardFault;
using AssessColumn = harness::assess::Column;

constexpr Duration cell_shrinking_time = 4s;

constexpr auto required_columns =
    std::to_array<std::pair<std::string_view, AssessColumn>>({{"no-loss", AssessColumn::lost},
                                                              {"no-duplicates", AssessColumn::duplicated},
                                                              {"no-reordering", AssessColumn::reordered},
                                                              {"no-redelivery", AssessColumn::redelivered},
                                                              {"no-failed-sends", AssessColumn::failed}});

Result<> add_requirement(Assessment& assessment, const std::string& name) {
  constexpr std::string_view outage = "max-outage=";
  std::vector<std::string_view> known{"max-outage=TIME"};
  for (const auto& [word, column] : required_columns) {
    known.push_back(word);
    if (word != name) continue;
    assessment.requirements.push_back({name, {column}});
    return {};
  }
  if (!name.starts_with(outage))
    return Error(Errc::invalid_argument, "--require: " + harness::unknown_word("requirement", name, known));
  assessment.standard.outage_max = harness::parse_duration(name.substr(outage.size()));
  if (assessment.standard.outage_max < 1ms)
    return Error(Errc::invalid_argument, "--require " + name + ": expected a time such as 15s");
  assessment.requirements.push_back({name, {AssessColumn::no_writes, AssessColumn::no_reads}});
  return {};
}

// The row without a fault is always there: the others are read against it.
Result<std::vector<const StandardFault*>> chosen_faults(const std::vector<std::string>& names) {
  std::vector<std::string_view> known;
  std::vector<const StandardFault*> faults;
  for (const StandardFault& fault : harness::assess::standard_faults()) {
    known.push_back(fault.name);
    if (names.empty() || faults.empty() || std::ranges::count(names, fault.name) > 0) faults.push_back(&fault);
  }
  for (const std::string& name : names) {
    if (std::ranges::count(known, name) == 0)
      return Error(Errc::invalid_argument, "--faults: " + harness::unknown_word("fault", name, known));
  }
  return faults;
}

class AssessCommand {
 public:
  explicit AssessCommand(const AssessOptions& options)
      : options_(options),
        to_(options.json ? stderr : stdout),
        jobs_(options.jobs != 0 ? options.jobs : std::max(1u, std::thread::hardware_concurrency())),
        runs_(jobs_, [this](std::uint64_t runs) { return goes_on(runs); }) {}

  ExitCode run() {
    if (const ExitCode read = read_setup(options_, assessment_.setup); read != ExitCode::ok) return read;
    if (const Result<> ready = prepare(); !ready) return give_up(ready.error(), ExitCode::usage);
    if (!prepare_ci(options_.ci)) return ExitCode::usage;
    interruption_.emplace();
    if (const Result<> measured = measure(); !measured) return give_up(measured.error(), ExitCode::internal);
    const auto [verdict, sentence] = assessment_.verdict();
    const Colour colour = !assessment_.faults_with({AssessColumn::lost}).empty() || has_trouble() ? Colour::red
                          : assessment_.bad_cells.empty()                                         ? Colour::green
                                                                                                  : Colour::yellow;
    fmt::print(to_, "{} {}\n\n{}", coloured(to_, colour, verdict), sentence, table_text(assessment_));
    std::fflush(to_);
    if (const Result<> finished = finish(); !finished) return give_up(finished.error(), ExitCode::internal);
    fmt::print(to_, "\nPage: {}/index.html\n", options_.out);
    if (options_.json) fmt::print("{}\n", assessment_json(assessment_, static_cast<int>(exit_code()), seconds()));
    return tell_ci(options_.ci, "assess", test_cases(), seconds(), exit_code());
  }

 private:
  double seconds() const { return std::chrono::duration<double>(std::chrono::steady_clock::now() - started_).count(); }
  bool has_trouble() const { return std::ranges::any_of(assessment_.rows, &Assessment::FaultRow::troubled); }

  static ExitCode give_up(const Error& error, ExitCode code) {
    const bool is_interrupted = error == Errc::cancelled;
    fmt::print(stderr, "faultline assess: {}\n", is_interrupted ? "interrupted before the table was complete" : error.detail);
    return is_interrupted ? ExitCode::interrupted : code;
  }

  bool goes_on(std::uint64_t runs) {
    if (progress_) progress_->show(runs, doing_);
    return !interruption_->requested();
  }

  Result<> prepare() {
    for (const std::string& name : options_.require) TRY(add_requirement(assessment_, name));
    faults_ = TRY(chosen_faults(options_.faults));
    const harness::Scenario model = TRY(harness::assess::model_of(assessment_.setup));
    assessment_.model = model.system->conditions(model);
    std::ranges::move(model_rows(assessment_.setup, model), std::back_inserter(assessment_.model));
    std::vector<std::string> impossible;
    for (const StandardFault* fault : faults_) {
      if (!with_fault(model, *fault, 1)) impossible.emplace_back(fault->title);
    }
    if (!impossible.empty() && !options_.faults.empty())
      return Error(Errc::invalid_argument, fmt::format("--faults: '{}' is not possible in this cluster", impossible.front()));
    if (!impossible.empty()) assessment_.model.push_back(reports::list_row("not possible", impossible));
    return harness::prepare_folder(options_.out);
  }

  Result<> measure() {
    progress_.emplace(faults_.size() * options_.seeds, "runs");
    auto rows = measure_rows(runs_, assessment_.setup, faults_, options_.seeds);
    progress_.reset();
    assessment_.rows = TRY(std::move(rows));
    for (const AssessColumn column : harness::assess::all_columns) {
      for (const Assessment::FaultRow& row : assessment_.rows) {
        if (assessment_.standard.is_bad(row, column)) assessment_.bad_cells.push_back({&row, column});
      }
    }
    return {};
  }

  // The page is written after each stage, so that it can be opened while the next one runs. Ctrl-C keeps what is known.
  Result<> finish() {
    for (const Assessment::FaultRow& row : assessment_.rows) {
      const std::uint64_t seed = row.troubled() != nullptr ? row.troubled()->seed : row.worst(AssessColumn::lost).seed;
      const std::string head = fmt::format("# {}. To repeat the run: faultline run FILE --seed {}\n", row.fault->title, seed);
      const harness::Scenario scenario = TRY(scenario_of(harness::assess::PlannedRun{assessment_.setup, row.fault, seed}));
      TRY(harness::save_text(fmt::format("{}/{}.toml", options_.out, row.fault->name), head + harness::write_scenario(scenario)));
    }
    TRY(write_page());
    if (options_.table_only || assessment_.bad_cells.empty()) return {};
    progress_.emplace("runs");
    Result<> searched = find_remedies();
    progress_.reset();
    fmt::print(to_, "{}", remedies_text(assessment_));
    std::fflush(to_);
    TRY(write_page());
    if (searched) shrink_cells();
    if (!searched && searched.error() != Errc::cancelled) return searched;
    if (interruption_->requested()) fmt::print(to_, "\nInterrupted: some remedies or shrunk runs are missing.\n");
    return write_page();
  }

  Result<> write_page() const { return harness::save_text(options_.out + "/index.html", assessment_html(assessment_)); }

  Result<> find_remedies() {
    std::vector<Assessment::Remedy>& remedies = assessment_.remedies;
    std::vector<AssessColumn> first_column;  // of each remedy. Cells that no setting mends are kept apart by their columns
    for (Assessment::BadCell& cell : assessment_.bad_cells) {
      doing_ = fmt::format(", proving remedies: {}, {}", cell.row->fault->title, to_string(cell.column));
      const auto changes = TRY(find_remedy(runs_, assessment_.setup, *cell.row, cell.column, assessment_.standard));
      std::size_t place = 0;
      while (place < remedies.size() &&
             (remedies[place].changes != changes || (changes.empty() && first_column[place] != cell.column)))
        ++place;
      if (place == remedies.size()) {
        remedies.push_back({changes});
        first_column.push_back(cell.column);
      }
      cell.remedy = place;
    }
    doing_ = ", measuring what the remedies cost";
    for (Assessment::Remedy& remedy : remedies) {
      if (!remedy.changes.empty()) remedy.costs = TRY(costs_of(runs_, assessment_.setup, assessment_.rows, remedy.changes));
    }
    return {};
  }

  void shrink_cells() {
    Progress progress(assessment_.bad_cells.size(), "cells");
    for (std::size_t i = 0; i < assessment_.bad_cells.size() && !interruption_->requested(); ++i) {
      Assessment::BadCell& cell = assessment_.bad_cells[i];
      std::string folder = fmt::format("{}-{}", cell.row->fault->name, to_string(cell.column));
      std::ranges::replace(folder, ' ', '-');
      harness::Failure failure = failure_of(assessment_.setup, *cell.row, cell.column, assessment_.standard);
      failure.program = options_.program;
      const auto deadline = std::chrono::steady_clock::now() + cell_shrinking_time;
      const harness::InvestigateOptions how{
          .shrinking = harness::InvestigateOptions::Shrinking::to_the_end,
          .out = options_.out + "/" + folder,
          .jobs = jobs_,
          .max_tries = 1,
          .on_progress = [&](std::string_view, std::uint64_t) { progress.show(i, ", shrinking their worst runs"); },
          .stop = [&] { return interruption_->requested() || std::chrono::steady_clock::now() > deadline; }};
      Result<harness::Failure> known = investigate(failure, how);
      if (!known && !interruption_->requested()) known = investigate(failure, {.out = how.out, .must_fail = false});
      if (known) cell.page = folder + "/report.html";
      if (!known && !interruption_->requested()) progress.say(fmt::format("no page for {}: {}", folder, known.error().detail));
    }
  }

  ExitCode exit_code() const {
    const auto is_unmet = [&](const Assessment::Requirement& one) { return !assessment_.faults_with(one.columns).empty(); };
    if (std::ranges::any_of(assessment_.requirements, is_unmet)) return ExitCode::failed;
    return has_trouble() ? ExitCode::internal : ExitCode::ok;
  }

  // A case for each fault. It fails by a requirement; a bad cell that none forbids is only told.
  std::vector<reports::TestCase> test_cases() const {
    using Status = reports::TestCase::Status;
    std::vector<reports::TestCase> cases;
    for (const Assessment::FaultRow& row : assessment_.rows) {
      reports::TestCase& one =
          cases.emplace_back(reports::TestCase{.name = std::string(row.fault->title), .message = trouble_text(row)});
      if (row.troubled() != nullptr) one.status = Status::error;
      for (const Assessment::BadCell& cell : assessment_.bad_cells) {
        if (cell.row != &row) continue;
        one.message +=
            fmt::format("{}{} {}", one.message.empty() ? "" : ", ", to_string(cell.column), median_and_worst(row, cell.column));
        if (cell.remedy) one.details += remedy_text(assessment_.remedies[*cell.remedy], cell.column) + "\n";
        if (one.status == Status::passed) one.status = Status::harmed;
        for (const Assessment::Requirement& requirement : assessment_.requirements) {
          if (std::ranges::count(requirement.columns, cell.column) == 0) continue;
          one.status = Status::failure;
          one.type = requirement.name;
        }
      }
    }
    return cases;
  }

  // Constant after construction.
  const AssessOptions& options_;
  std::FILE* const to_;  // for people
  const unsigned jobs_;
  const std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
  // Volatile.
  harness::assess::Runs runs_;
  std::vector<const StandardFault*> faults_;
  Assessment assessment_;
  std::optional<Interruption> interruption_;
  std::optional<Progress> progress_;
  std::string doing_;
};

}  // namespace

ExitCode assess(const AssessOptions& options) { return AssessCommand(options).run(); }

}  // namespace faultline::cli
