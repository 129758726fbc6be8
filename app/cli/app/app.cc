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
#include "app/cli/app/failure_output.h"
#include "app/cli/app/failure_report.h"
#include "app/cli/app/prompt_exit.h"
#include "app/cli/app/shards.h"
#include "app/explain/rules.h"
#include "app/model/applications.h"
#include "app/plan/control_runs.h"
#include "app/system.h"
#include "cli/common/colour.h"
#include "cli/common/interruption.h"
#include "cli/common/progress.h"
#include "harness/campaign/files.h"
#include "harness/campaign/masked_output.h"
#include "harness/campaign/output_files.h"
#include "harness/campaign/private_files.h"
#include "harness/report/report_folder.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/spec/spec.h"
#include "reports/json_text.h"
#include "reports/text.h"
#include "sim/process/copies.h"

namespace faultline::cli {
namespace {

bool is_default(harness::FaultCategory kind, const harness::Scenario& scenario) {
  using enum harness::FaultCategory;
  // Another order rightly gives other output, so only a check gives a verdict.
  if (kind == late_request) return has_checks(scenario);
  // A check need not hold for a record that is damaged or refused, or with a further instance.
  const auto writes = [](const harness::Program& one) { return !one.writes.empty(); };
  return (kind != bad_record && kind != refusal && kind != change) || !has_checks(scenario) ||
         std::ranges::any_of(programs_of(scenario), writes);
}

bool wants_only_storms(const AppOptions& options) {
  return options.faults.size() == 1 && options.faults.front() == "storm";
}

/// Returns the fault kinds that the options select. Combinations are left out.
Result<std::vector<harness::FaultCategory>> chosen_categories(const AppOptions& options,
                                                              const harness::Scenario& scenario) {
  std::vector<std::string_view> known{"storm"};
  const bool takes_defaults = options.faults.empty() || wants_only_storms(options);
  std::vector<harness::FaultCategory> categories;
  for (const harness::CategoryInfo& kind : harness::fault_categories()) {
    if (kind.is_combination()) continue;
    known.push_back(kind.name);
    const bool is_implied = kind.category == harness::FaultCategory::repeat
                                ? options.idempotent
                                : takes_defaults && is_default(kind.category, scenario);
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
  TRY(harness::create_private_folder(folder));  // Its files are not masked.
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

std::string printed_by(const std::function<void(std::FILE*)>& print) {
  const auto append = [](void* text, const char* data, std::size_t size) {
    static_cast<std::string*>(text)->append(data, size);
    return static_cast<ssize_t>(size);
  };
  std::string text;
  std::FILE* stream = ::fopencookie(&text, "w", {nullptr, append, nullptr, nullptr});
  ENSURE(stream != nullptr);
  print(stream);
  std::fclose(stream);
  return text;
}

class AppTest {
 public:
  explicit AppTest(const AppOptions& options) : options_(options), result_{options} {}

  ExitCode run() {
    if (!prepare_ci(options_.ci)) return ExitCode::usage;
    sim::process::use_copies(!options_.no_copies);
    std::optional<PromptExit> exit(std::in_place, ending_in_baseline());
    const harness::BaselineCheck searched = search();
    progress_.reset();
    // The signal itself may have made a baseline fail.
    if (!searched && interruption_.requested()) PromptExit::exit_now();
    if (searched) report();
    exit.reset();
    if (!searched) return give_up(searched.error());

    result_.seconds = seconds();
    print_rest(text_file());
    if (options_.json) fmt::print("{}\n", reports::json_text(result_json(result_), 2));
    return tell_ci(options_.ci, "app", test_cases_of(result_), seconds(), result_.exit_code());
  }

 private:
  double seconds() const {
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - started_).count();
  }

  std::FILE* text_file() const { return options_.json ? stderr : stdout; }

  // --- the output ---
  //
  // Its parts are the verdict, and then the heading and the ending of each failure. The verdict
  // comes first, because the replays for a report may be interrupted or killed.

  void print_part(std::FILE* to, std::size_t part) const {
    if (part == 0) print_verdict(to, result_);
    if (part > 0) fmt::print(to, "{}", failure_ending(to, result_.failures[part - 1], result_));
    fmt::print(to, "{}", failure_heading(part, result_));
    if (part < result_.failures.size()) fmt::print(to, "{}", result_.failures[part].held_text);
  }

  void print_rest(std::FILE* to) const {
    for (std::size_t part = parts_printed_; part == 0 || part < result_.failures.size(); ++part)
      print_part(to, part);
    print_ending(to, result_);
  }

  PreparedEnding ending_with(ExitCode code, const std::string& text,
                             const nlohmann::ordered_json& json,
                             std::span<const reports::TestCase> cases) const {
    PreparedEnding ending{code, text, "", reports::junit_xml("app", cases, seconds()),
                          options_.ci.junit};
    if (options_.json)
      ending.errors = std::exchange(ending.out, reports::json_text(json, 2) + "\n");
    if (options_.ci.github) ending.errors += reports::github_annotations("app", cases);
    if (folder_ != nullptr) ending.temporary_paths = folder_->temporary_paths();
    return ending;
  }

  PreparedEnding ending_in_baseline() const {
    const std::string reason = "interrupted during the baselines";
    const reports::TestCase only{"without faults", "", reports::TestCase::Status::error,
                                 "incomplete", reason};
    return ending_with(ExitCode::interrupted, "incomplete: " + reason + "\n",
                       {{"verdict", "incomplete"},
                        {"exit_code", static_cast<int>(ExitCode::interrupted)},
                        {"violated", false},
                        {"stopped_by", name_of(harness::StopReason::interrupted)},
                        {"reason", reason}},
                       {&only, 1});
  }

  /// Makes the change, which may print. Ctrl-C then ends the test with what is left to print.
  void checkpoint(const std::function<void()>& change) {
    PromptExit::prepare([&] {
      result_.seconds = seconds();
      change();
      result_.stale_reports = stale_reports();
      return ending_with(result_.exit_code(), printed_by([this](std::FILE* to) { print_rest(to); }),
                         result_json(result_), test_cases_of(result_));
    });
  }

  /// Runs in real time are not reproducible, so they get no scenario and no report.
  void take_search(const harness::AppSearch& search) {
    checkpoint([&] {
      for (const ReportedFailure& one : result_.failures) {
        if (!one.scenario_file.empty()) harness::remove_output(one.scenario_file);
      }
      result_.set_search(search);
      for (std::size_t index = 0; index < result_.failures.size() && !options_.tested.real_time;
           ++index)
        save_scenario_of(result_.failures[index], folder_->path_of_failure(index));
    });
  }

  void report() {
    if (result_.search.worst)
      save_verdict_early(options_.ci, "app", test_cases_of(result_), seconds());
    const auto print = [this](const std::string& text) {
      // The progress line of the replays must not stay before the text.
      if (::isatty(STDERR_FILENO) == 1) fmt::print(stderr, "\r\033[K");
      checkpoint([&] { fmt::print(text_file(), "{}", text); });
    };

    for (std::size_t index = 0; index < result_.failures.size() && !options_.tested.real_time;
         ++index) {
      ReportedFailure& failure = result_.failures[index];
      // All that is printed about a storm comes from its shrunk run.
      const bool is_storm = harness::is_storm(failure.example.result);
      const auto print_heading = [this] { print_part(text_file(), parts_printed_++); };
      if (is_storm)
        fmt::print(stderr, "progress: shrinking a failed storm: {}\n", failure.finding.impact);
      if (!is_storm) checkpoint(print_heading);
      write_report_of(
          failure, result_,
          {folder_->path_of_failure(index), [this] { return interruption_.requested(); },
           [&](const std::string& text) {
             if (is_storm) failure.held_text += text;
             print(is_storm ? "" : text);
           }});
      print("");
      if (is_storm) checkpoint(print_heading);
      checkpoint([&] {
        const Result<> kept =
            result_.failures[index].report ? folder_->keep_new_report() : Result<>();
        if (!kept) fmt::print(stderr, "--out {}\n", kept.error().detail);
      });
    }
    keep_files();
  }

  // --- the search ---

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
    PromptExit::prepare([this] { return ending_in_baseline(); });
    TRY(prepare_kept_folder(options_, kept_folder()));
    result_.program = spec_of(fault_free).programs.front();
    result_.conditions = fault_free.system->reporting().conditions(fault_free);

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
    take_search(search_app(plan, how, early));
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
    if (wants_only_storms(options_)) plan.keep_only_storms();
    if (std::ranges::count(options_.skipped_faults, "storm") > 0) {
      plan.storms = 0;
    } else if (std::ranges::count(options_.faults, "storm") > 0) {
      plan.categories.push_back(harness::FaultCategory::storm);
    }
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
        .is_interrupted = [this] { return interruption_.requested(); },
        .on_progress =
            [this](const harness::SearchProgress& progress) {
              progress_->show_text(progress_text(progress));
            },
        .on_failure = on_failure,
        .on_checkpoint = std::bind_front(&AppTest::take_search, this),
        .known = {options_.keep_going, options_.accepted}};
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

  // The search has already saved the files of all runs, if it was asked to.
  void keep_files() {
    if (options_.keep.empty()) return;
    if (options_.keep_from == "all") result_.kept_folder = kept_folder();
    for (std::size_t index = 0; index < result_.failures.size(); ++index) {
      const std::optional<harness::Failure>& report = result_.failures[index].report;
      if (!report || options_.keep_from == "all") continue;
      result_.kept_folder = kept_folder();
      const std::string name = index == 0 ? "/failure" : fmt::format("/failure-{}", index + 1);
      harness::run_and_check(report->scenario, report->seed, {options_.keep, kept_folder() + name});
    }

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
  const Interruption interruption_;
  std::size_t parts_printed_ = 0;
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
