#include "app/cli/app/app.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "app/cli/app/app_result.h"
#include "app/cli/app/app_scenario.h"
#include "app/cli/app/shards.h"
#include "app/explain/rules.h"
#include "app/model/applications.h"
#include "app/plan/control_runs.h"
#include "app/plan/retarget.h"
#include "app/search/less_load.h"
#include "app/system.h"
#include "cli/common/colour.h"
#include "cli/common/interruption.h"
#include "cli/common/progress.h"
#include "cli/testing/why.h"
#include "harness/campaign/files.h"
#include "harness/campaign/masked_output.h"
#include "harness/report/report_folder.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/spec/spec.h"
#include "reports/explanation_text.h"
#include "reports/json_text.h"
#include "reports/text.h"
#include "sim/process/copies.h"

namespace faultline::cli {
namespace {

constexpr Duration app_shrinking_time = 10s;
// Each fault of a batch that the shrinker tries to leave out costs a whole run.
constexpr Duration batch_shrinking_time = 2min;

bool is_default(harness::FaultCategory kind, const harness::Scenario& scenario) {
  using enum harness::FaultCategory;
  // Another order rightly gives other output, so only a check gives a verdict.
  if (kind == late_request) return has_checks(scenario);
  // A check need not hold for a record that is damaged or refused, or with a further instance.
  const auto writes = [](const harness::Program& one) { return !one.writes.empty(); };
  return (kind != bad_record && kind != refusal && kind != change) || !has_checks(scenario) ||
         std::ranges::any_of(programs_of(scenario), writes);
}

/// Returns the fault kinds that the options select. Combinations are left out.
Result<std::vector<harness::FaultCategory>> chosen_categories(const AppOptions& options,
                                                              const harness::Scenario& scenario) {
  std::vector<std::string_view> known;
  std::vector<harness::FaultCategory> categories;
  for (const harness::CategoryInfo& kind : harness::fault_categories()) {
    if (kind.is_combination()) continue;
    known.push_back(kind.name);
    const bool is_implied = kind.category == harness::FaultCategory::repeat
                                ? options.idempotent
                                : options.faults.empty() && is_default(kind.category, scenario);
    if ((is_implied || std::ranges::count(options.faults, kind.name) > 0) &&
        std::ranges::count(options.skipped_faults, kind.name) == 0)
      categories.push_back(kind.category);
  }

  for (const auto& [option, names] :
       {std::pair("--faults: ", &options.faults), {"--skip-faults: ", &options.skipped_faults}}) {
    for (const std::string& name : *names) {
      if (std::ranges::count(known, name) == 0)
        return Error(Errc::invalid_argument, option + harness::unknown_word("kind", name, known));
    }
  }
  if (categories.empty()) return Error(Errc::invalid_argument, "--skip-faults: no fault is left");
  return categories;
}

using harness::BaselineFailure;

const Result<harness::Prepared, BaselineFailure>& prepared_for(const harness::Scenario& scenario,
                                                               const harness::OnStatus& on_status) {
  return harness::prepare_applications(harness::sample(scenario, harness::baseline_seed).scenario,
                                       on_status);
}

// The files are not masked, so they stay outside the folder of the report, which users pass on.
std::string kept_folder_of(const AppOptions& options, const std::filesystem::path& of_report) {
  const std::filesystem::path out =
      (std::filesystem::absolute(options.out) / "").lexically_normal();
  const std::string suffix = of_report == options.out ? "" : "-" + of_report.filename().string();
  return std::filesystem::proximate(out.parent_path().string() + "-files" + suffix).string();
}

/// Removes the files of an earlier test, which would otherwise be taken for this one's.
Result<> prepare_kept_folder(const AppOptions& options, const std::filesystem::path& folder) {
  if (options.keep.empty()) return {};
  if (options.tested.real_time)
    return Error(Errc::invalid_argument, "--keep: in real time the program writes its own files");

  const std::filesystem::path mark = folder / ".faultline-kept";
  std::error_code ignored;
  if (std::filesystem::exists(folder) && !std::filesystem::exists(mark))
    return Error(Errc::already_exists,
                 "--keep: " + folder.string() + " is not from Faultline; move it, or change --out");
  std::filesystem::remove_all(folder, ignored);
  std::filesystem::create_directories(folder, ignored);
  return harness::save_text(mark.string(), "");
}

/// A program without servers, brokers, queues or topics to read needs no row that says so.
void drop_kinds_without_subject(harness::FaultPlan& plan) {
  using enum harness::FaultCategory;
  const harness::Scenario& scenario = plan.fault_free();
  const auto optional = {server_down, refusal, bad_record, change, lost_request, silence};
  for (const harness::FaultCategory kind : std::vector(plan.categories)) {
    const bool is_expected = kind == repeat || (kind == server_down && has_servers(scenario)) ||
                             (has_brokers(scenario) && std::ranges::count(optional, kind) == 0);
    if (!is_expected && std::ranges::count(plan.runs, kind, &harness::PlannedRun::category) == 0)
      std::erase(plan.categories, kind);
  }
}

std::string progress_text(const harness::SearchProgress& progress) {
  std::vector<std::string> parts;
  if (progress.runs > 0) parts.push_back(count_text(progress.runs, "run"));
  if (progress.failures > 0) parts.push_back(fmt::format("{} failed", progress.failures));
  if (progress.seconds_left)
    parts.push_back(fmt::format("about {:.0f} s left", *progress.seconds_left));
  if (!progress.status.empty()) parts.push_back(progress.status);
  return parts.empty() ? "making the first run" : fmt::format("{}", fmt::join(parts, ", "));
}

class AppTest {
 public:
  explicit AppTest(const AppOptions& options) : options_(options), result_{options} {}

  ExitCode run() {
    if (!prepare_ci(options_.ci)) return ExitCode::usage;
    sim::process::use_copies(!options_.no_copies);
    const harness::BaselineCheck searched = search();
    progress_.reset();
    if (!searched) return give_up(searched.error());

    // The verdict comes first, because the replays for a report may be interrupted or killed.
    if (result_.search.worst) result_.finding = result_.search.worst->result.findings.front();
    result_.seconds = seconds();
    if (result_.search.worst)
      save_verdict_early(options_.ci, "app", test_cases_of(result_), seconds());
    print_verdict(text_file(), result_);
    if (result_.search.worst) explain(with_least_load(*result_.search.worst));

    keep_files();
    result_.stale_reports = stale_reports();
    result_.seconds = seconds();
    print_ending(text_file(), result_);
    if (options_.json) fmt::print("{}\n", reports::json_text(result_json(result_), 2));
    return tell_ci(options_.ci, "app", test_cases_of(result_), seconds(), result_.exit_code());
  }

 private:
  double seconds() const {
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - started_).count();
  }

  std::FILE* text_file() const { return options_.json ? stderr : stdout; }

  void print_now(const std::string& text) const {
    // The progress line of the replays must not stay before the text.
    if (::isatty(STDERR_FILENO) == 1) fmt::print(stderr, "\r\033[K");
    fmt::print(text_file(), "{}", text);
    std::fflush(text_file());
  }

  std::string kept_folder() const { return kept_folder_of(options_, folder_->path()); }

  /// Names the reports that could be taken for this run's.
  std::vector<reports::Row> stale_reports() const {
    std::vector<reports::Row> rows;
    if (folder_ == nullptr) return rows;
    for (const std::filesystem::path& stale : folder_->stale())
      rows.push_back({"stale", "the report of an earlier run was moved to " + stale.string()});
    if (folder_->has_met_other_report())
      rows.push_back({"stale", fmt::format("the report in {} is that of an earlier test, with "
                                           "another command, input, output or variable",
                                           options_.out)});
    return rows;
  }

  harness::BaselineCheck search() {
    const harness::Shard shard = TRY(shard_of(options_));
    const harness::Scenario fault_free = TRY(fault_free_scenario(options_));
    std::vector<harness::FaultCategory> categories = TRY(chosen_categories(options_, fault_free));
    harness::keep_public(options_.exec_prefix + std::filesystem::absolute(options_.out).string());
    harness::mask_secrets_of(fault_free);
    if (!options_.shard.empty()) result_.identity = identity_of(options_, fault_free, categories);

    folder_ =
        TRY(harness::ReportFolder::reserve(options_.out, report_key_of(options_, fault_free)));
    TRY(prepare_kept_folder(options_, kept_folder()));
    result_.program = spec_of(fault_free).programs.front();
    result_.conditions = fault_free.system->conditions(fault_free);

    if (options_.tested.real_time)
      fmt::print(stderr,
                 "In real time the program has your own network and files, each run takes its full "
                 "duration, and none is reproducible.\n");

    const Result<harness::Prepared, BaselineFailure>& prepared = prepared_for(
        fault_free,
        [this](const std::string& status) { progress_->show_text("without faults, " + status); });
    if (!prepared) return prepared.error();
    result_.prepared = &*prepared;
    const auto sends_nothing = [](const harness::Baseline& one) {
      return one.trace.moments.empty();
    };
    if (std::ranges::all_of(prepared->baselines, sends_nothing))
      return BaselineFailure(
          BaselineFailure::Kind::tested_nothing,
          has_checks(fault_free) || !has_brokers(fault_free)
              ? "no program sent a request to a server or to another service, so no fault applies"
              : "the program sent no request to Kafka; point it at "
                "$KAFKA_BOOTSTRAP_SERVERS or localhost:9092");

    interruption_.emplace();
    const harness::AppSearchOptions how = search_options();
    harness::FaultPlan draft = plan_for(fault_free, categories);
    draft.keep_only(shard);
    harness::BaselineCheck irregular;
    const harness::EarlyRuns early = search_beside(
        [&](const harness::OnStatus& on_status) {
          irregular = prepare_irregular_input(fault_free, on_status);
        },
        draft, how);
    TRY(irregular);

    harness::FaultPlan plan = plan_for(fault_free, categories);
    if (!options_.shard.empty()) add_plan(result_.identity, plan);
    plan.keep_only(shard);
    if (!options_.save.empty()) {
      const std::string saved = harness::write_scenario(with_control_runs(plan.random));
      harness::keep_public(saved);
      TRY(harness::save_text(options_.save, saved));
    }
    result_.search = search_app(plan, how, early);
    return {};
  }

  harness::FaultPlan plan_for(const harness::Scenario& fault_free,
                              const std::vector<harness::FaultCategory>& categories) const {
    std::vector<harness::FaultSetting> settings;
    for (const auto& [trace, expectation] : result_.prepared->baselines)
      settings.push_back({fault_free, expectation.program, trace, expectation,
                          options_.fatal_faults, options_.thorough});
    harness::FaultPlan plan = plan_faults(settings, result_.irregular, categories);
    if (options_.faults.empty()) drop_kinds_without_subject(plan);
    return plan;
  }

  harness::AppSearchOptions search_options() {
    const auto on_failure = [this](const harness::AppFinding& finding, bool is_confirmed) {
      // Many failures may follow the first one while the table is filled.
      if (!std::exchange(is_confirmed ? has_told_failure_ : has_told_suspicion_, true))
        progress_->say(fmt::format("progress: {} a failure: {}",
                                   is_confirmed ? "found" : "confirming", finding.text()));
    };
    return {
        .budget = options_.budget_ns ? std::optional(Duration(*options_.budget_ns)) : std::nullopt,
        .runs = options_.runs,
        .jobs = options_.jobs,
        .in_real_time = options_.tested.real_time,
        .batches_faults = !options_.no_batching,
        .coalesces_timers = !options_.no_coalescing,
        .kept = {options_.keep_from == "all" ? options_.keep : std::vector<std::string>(),
                 kept_folder()},
        .runner = harness::real_runner(),
        .seconds = [this] { return seconds(); },
        .is_interrupted = [this] { return interruption_->requested(); },
        .on_progress =
            [this](const harness::SearchProgress& progress) {
              progress_->show_text(progress_text(progress));
            },
        .on_failure = on_failure};
  }

  /// Runs the program without faults on input with aborted transactions and gaps from compaction.
  /// In real time that is skipped, because the compaction would take too long.
  harness::BaselineCheck prepare_irregular_input(const harness::Scenario& fault_free,
                                                 const harness::OnStatus& on_status) {
    if (!takes_irregular_input(fault_free) || options_.tested.real_time) return {};
    const Result<harness::Prepared, BaselineFailure>& irregular =
        prepared_for(harness::with_irregular_input(fault_free), on_status);
    // Some clients hand transaction markers to the program. That must not keep it from its test.
    if (!irregular && irregular.error().kind == BaselineFailure::Kind::crashed &&
        !is_failure(result_.program, harness::Warning::crash)) {
      result_.crashes_on_irregular_input = true;
      return {};
    }
    if (!irregular)
      return BaselineFailure(
          irregular.error().kind,
          "with aborted transactions and gaps from compaction in its input, and " +
              irregular.error().text);
    result_.irregular = &irregular->baselines.front();
    return {};
  }

  // Reports why there was no search.
  ExitCode give_up(BaselineFailure failure) const {
    using enum BaselineFailure::Kind;
    failure.text = options_.with_place(failure.text);
    if (failure.kind == loses_records)
      return fail_without_faults(options_.guarantee + " is broken", harness::program_rules::lost,
                                 failure.text);
    if (failure.kind == duplicates_records)
      return fail_without_faults(options_.guarantee + " is broken",
                                 harness::program_rules::duplicated, failure.text);
    if (failure.kind == breaks_check)
      return fail_without_faults("a check failed", harness::program_rules::check_failed,
                                 failure.text);
    if (failure.kind == crashed && is_failure(result_.program, harness::Warning::crash))
      return fail_without_faults("failed", harness::program_rules::crashed, failure.text);

    std::pair<std::string, ExitCode> result{"cannot test", ExitCode::usage};
    if (failure.kind == tested_nothing) result = {"tested nothing", ExitCode::vacuous};
    if (failure.kind == possible_race) result = {"possible race", ExitCode::no_verdict};
    const auto& [verdict, code] = result;
    fmt::print(stderr, "{}: {}\n", coloured(stderr, Colour::red, verdict), failure.text);
    fmt::print(stderr, "{}", reports::rows_text(stale_reports()));
    if (options_.json)
      fmt::print("{}\n",
                 reports::json_text(
                     {{"verdict", verdict}, {"violated", false}, {"reason", failure.text}}, 2));
    const reports::TestCase only{.name = "without faults",
                                 .status = reports::TestCase::Status::error,
                                 .message = failure.text};
    return tell_ci(options_.ci, "app", std::span(&only, 1), seconds(), code);
  }

  ExitCode fail_without_faults(const std::string& verdict, std::string_view rule,
                               const std::string& text) const {
    fmt::print(text_file(), "{}: {}\n", coloured(text_file(), Colour::red, verdict), text);
    fmt::print(text_file(), "{}", reports::rows_text(stale_reports()));
    nlohmann::ordered_json json{
        {"verdict", verdict},        {"exit_code", static_cast<int>(ExitCode::safety_violated)},
        {"violated", true},          {"runs", 0},
        {"wall_seconds", seconds()}, {"failure", {{"rule", rule}, {"text", text}}}};
    if (!options_.shard.empty())
      json["shard"] = {{"part", options_.shard}, {"of_test", result_.identity}};
    if (options_.json) fmt::print("{}\n", reports::json_text(json, 2));
    const reports::TestCase only{"without faults", "", reports::TestCase::Status::failure,
                                 std::string(rule), text};
    return tell_ci(options_.ci, "app", std::span(&only, 1), seconds(), ExitCode::safety_violated);
  }

  harness::FailedRun with_least_load(const harness::FailedRun& failed) {
    const std::int64_t clients = result_.prepared->baselines.front().trace.system->clients_started;
    const std::int64_t load =
        clients > 0 ? clients : static_cast<std::int64_t>(result_.prepared->input_size());
    const auto deadline = std::chrono::steady_clock::now() + 2 * app_shrinking_time;
    const std::optional<harness::FailedRun> smaller = with_less_load(
        failed, load, harness::real_runner(),
        [&] { return interruption_->requested() || std::chrono::steady_clock::now() > deadline; });
    if (!smaller) return failed;

    result_.finding = smaller->result.findings.front();
    print_now(fmt::format("\nIt also fails with {} of the {} {}:\n",
                          *system_owner(smaller->scenario)->input_limit, load,
                          clients > 0 ? "clients" : "requests"));
    return *smaller;
  }

  // Shrinks the failed run and writes its report. Runs in real time are not reproducible, so
  // they get no report.
  void explain(const harness::FailedRun& failed) {
    if (options_.tested.real_time) return;

    const auto deadline =
        std::chrono::steady_clock::now() +
        (failed.result.failing_batch.empty() ? app_shrinking_time : batch_shrinking_time);
    harness::Failure found{
        .scenario = harness::as_saved_failure(
            harness::sample(failed.scenario, failed.seed).scenario, failed.result.injected),
        .seed = failed.seed,
        .rule = result_.finding.rule,
        .program = options_.program,
        .matrix = result_.search.matrix};
    using enum harness::InvestigateOptions::Shrinking;
    harness::InvestigateOptions how{
        .shrinking = to_the_end, .out = folder_->path(), .jobs = options_.jobs, .max_tries = 1};
    how.stop = [&] { return std::chrono::steady_clock::now() > deadline; };
    how.on_chain = [this](const harness::Failure& so_far) {
      print_now("\n" + (so_far.shrunk ? so_far.origin + "\n" : "") +
                reports::causes_text(so_far.explanation));
    };
    how.on_stack_trace = [this](const harness::Failure& so_far) {
      print_now(reports::stack_and_fix_text(so_far.explanation));
      result_.has_printed_fix = true;
    };
    // A failure with a single fault cannot be shrunk further.
    const bool is_targeted = failed.scenario.chaos.families.empty();
    if (result_.search.is_interrupted() || (is_targeted && found.scenario.faults.size() <= 1))
      how.shrinking = none;
    // The shrinker keeps only the first mistake.
    const auto has_fix = [](const reports::CauseGroup& group) { return !group.fix.empty(); };
    const std::span groups(result_.finding.groups);
    if (!groups.empty() && std::ranges::any_of(groups.subspan(1), has_fix)) how.shrinking = none;

    Result<harness::Failure> known = investigate_in_terminal(found, how);
    // Even a fault that was not injected can change the timing of the input.
    if (!known && known.error() == Errc::not_found) {
      found.scenario.faults = harness::sample(failed.scenario, failed.seed).scenario.faults;
      known = investigate_in_terminal(found, how);
    }
    if (!known && known.error() == Errc::cancelled) {
      how.shrinking = none;
      how.stop = [] { return false; };
      known = investigate_in_terminal(found, how);
    }
    // Errc::not_found means that the same seed gave another verdict, or that the simulator crashed
    // while recording the run.
    if (!known && known.error() == Errc::not_found && !interruption_->requested())
      result_.search.is_deterministic = false;
    if (!known) return fmt::print(stderr, "no report: {}\n", known.error().detail);
    result_.failure = *std::move(known);
    if (const Result<> kept = folder_->keep_new_report(); !kept)
      fmt::print(stderr, "--out {}\n", kept.error().detail);
    const bool is_same_run = result_.failure->recorded_hash == failed.result.hash;
    const bool has_same_faults =
        !result_.failure->shrunk && options_.keep_from != "all" &&
        found.scenario.faults == harness::sample(failed.scenario, failed.seed).scenario.faults;
    if (is_same_run || has_same_faults)
      result_.search.is_deterministic = is_same_run && result_.search.is_deterministic != false;
    if (is_same_run) return;

    // Shrinking has changed the run, and with it the counts and maybe the cause.
    const std::vector<harness::AppFinding> shrunk =
        harness::run_and_check(result_.failure->scenario, result_.failure->seed).whole.findings;
    const auto same = std::ranges::find(shrunk, result_.finding.rule, &harness::AppFinding::rule);
    if (same != shrunk.end()) result_.finding = *same;
  }

  // The search has already saved the files of all runs, if it was asked to.
  void keep_files() {
    if (options_.keep.empty() || (options_.keep_from != "all" && !result_.failure)) return;
    result_.kept_folder = kept_folder();
    if (options_.keep_from != "all")
      harness::run_and_check(result_.failure->scenario, result_.failure->seed,
                             {options_.keep, result_.kept_folder + "/failure"});

    std::error_code ignored;
    for (std::filesystem::recursive_directory_iterator entry(result_.kept_folder, ignored), end;
         entry != end; ++entry) {
      if (entry->path().filename() == harness::not_kept_file) {
        fmt::print(stderr, "--keep: some files are missing; see {}\n", entry->path().string());
      } else if (entry.depth() > 0 && entry->is_regular_file()) {
        ++result_.kept_files;
      }
    }
  }

  const AppOptions& options_;
  const std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
  std::unique_ptr<harness::ReportFolder> folder_;
  AppResult result_;

  std::optional<Progress> progress_{std::in_place, "runs"};
  std::optional<Interruption> interruption_;  // From the first run with faults to the end.
  bool has_told_failure_ = false;
  bool has_told_suspicion_ = false;
};

}  // namespace

std::string AppOptions::with_place(const std::string& message) const {
  const std::size_t end = std::min(message.find_first_of(": "), message.size());
  const auto place = places.find(message.substr(0, end));
  return place == places.end() ? message : place->second + message.substr(end);
}

ExitCode test_app(const AppOptions& options) { return AppTest(options).run(); }

}  // namespace faultline::cli
