#include "cli/app/app.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "cli/app/app_result.h"
#include "cli/app/app_scenario.h"
#include "cli/common/colour.h"
#include "cli/testing/why.h"
#include "harness/campaign/files.h"
#include "harness/programs/application/baseline.h"
#include "harness/programs/application/dependencies/addresses.h"
#include "harness/programs/application/findings/warnings.h"
#include "harness/programs/application/records/channel.h"
#include "harness/programs/application/records/comparison.h"
#include "harness/programs/application/system.h"
#include "harness/programs/service_manager.h"
#include "harness/report/artifact.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/spec/spec.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

constexpr Duration app_shrinking_time = 10s;

/// Returns the fault kinds that --faults selects, or all kinds if `names` is empty. Combinations
/// are left out.
Result<std::vector<harness::FaultCategory>> chosen_categories(
    const std::vector<std::string>& names) {
  std::vector<std::string_view> known;
  std::vector<harness::FaultCategory> categories;
  for (const harness::CategoryInfo& kind : harness::fault_categories()) {
    if (kind.is_combination()) continue;
    known.push_back(kind.name);
    if (names.empty() || std::ranges::count(names, kind.name) > 0)
      categories.push_back(kind.category);
  }
  for (const std::string& name : names) {
    if (std::ranges::count(known, name) == 0)
      return Error(Errc::invalid_argument,
                   "--faults: " + harness::unknown_word("kind", name, known));
  }
  return categories;
}

/// Adds rows that qualify the verdict, such as how outputs were compared and what was not tested.
void add_conditions(const harness::Program& program, const harness::Observation& baseline,
                    std::vector<reports::Row>& rows) {
  const auto add = [&](const std::string& label, const std::string& text) {
    const auto known = std::ranges::find(rows, label, &reports::Row::label);
    if (known == rows.end()) return rows.push_back({label, text});
    known->text += "; " + text;
  };

  for (const auto& [output, comparison] : baseline.identity.comparisons) {
    const std::string how = comparison_text(comparison);
    if (!how.empty())
      add("compared", "the records of " + harness::channels_text({output}) + " " + how);
  }
  for (const std::string& output : baseline.dead_letter)
    add("dead letters", "an input that reaches '" + output + "' is expected nowhere else");
  for (const std::string& output : program.writes) {
    const bool is_empty =
        output != harness::standard_output &&
        std::ranges::count(baseline.written, output, &harness::WrittenRecord::output) == 0;
    if (is_empty && !baseline.dead_letter.contains(output))
      add("not tested",
          "'" + output + "' stays empty in the baseline, so a loss cannot be detected there");
  }
  if (!baseline.missing_addresses.empty())
    add("not there", harness::missing_addresses_text(baseline.missing_addresses));

  const std::set<std::string>& refused = baseline.starts.back().refused_calls;
  if (!refused.empty()) add("not simulated", harness::refused_calls_text(refused));
}

const Result<harness::Baseline>& baseline_for(const harness::Scenario& scenario) {
  return harness::baseline_of(harness::sample(scenario, harness::baseline_seed).scenario);
}

class AppTest {
 public:
  explicit AppTest(const AppOptions& options) : options_(options), result_{options} {}

  ExitCode run() {
    if (!prepare_ci(options_.ci)) return ExitCode::usage;
    const Result<> searched = search();
    if (::isatty(STDERR_FILENO) == 1) fmt::print(stderr, "\033[K");
    if (!searched) return give_up(searched.error());
    if (result_.search.worst) explain(*result_.search.worst);

    result_.seconds = seconds();
    print_result(options_.json ? stderr : stdout, result_);
    if (options_.json) fmt::print("{}\n", reports::json_text(result_json(result_), 2));
    return tell_ci(options_.ci, "app", test_cases_of(result_), seconds(), result_.exit_code());
  }

 private:
  double seconds() const {
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - started_).count();
  }

  Result<> search() {
    std::vector<harness::FaultCategory> categories = TRY(chosen_categories(options_.faults));
    const harness::Scenario fault_free = TRY(fault_free_scenario(options_));
    if (std::filesystem::exists(options_.out)) TRY(harness::prepare_artifact_folder(options_.out));

    result_.program = spec_of(fault_free).programs.front();
    for (const harness::Program* application : applications_of(fault_free))
      result_.applications.push_back(*application);
    if (!has_servers(fault_free) && options_.faults.empty())
      std::erase(categories, harness::FaultCategory::server_down);
    result_.conditions = fault_free.system->conditions(fault_free);

    if (options_.tested.real_time)
      fmt::print(stderr,
                 "In real time the program has your own network and files, each run takes its full "
                 "duration, and none is reproducible.\n");
    if (::isatty(STDERR_FILENO) == 1) fmt::print(stderr, "running the fault-free baseline\r");

    const Result<harness::Baseline>& baseline = baseline_for(fault_free);
    if (!baseline) return baseline.error();
    if (std::ranges::all_of(*baseline,
                            [](const harness::Observation& seen) { return seen.moments.empty(); }))
      return Error(Errc::truncated,
                   "the program sent no request to Kafka; point it at $KAFKA_BOOTSTRAP_SERVERS or "
                   "localhost:9092");
    result_.baseline = &*baseline;
    result_.baseline_runs = baseline_runs_of(fault_free);

    std::vector<harness::FaultSetting> settings;
    for (const harness::Observation& seen : *baseline) {
      add_conditions(result_.applications[settings.size()], seen, result_.conditions);
      settings.push_back(
          {fault_free, result_.applications[settings.size()], seen, options_.fatal_faults});
    }

    const harness::Observation* irregular = TRY(baseline_of_irregular_input(fault_free));

    const harness::FaultPlan plan = plan_faults(settings, irregular, categories);
    if (!options_.save.empty())
      TRY(harness::save_text(options_.save, harness::write_scenario(plan.random)));
    result_.search = search_app(options_, plan, categories);
    return {};
  }

  /// Runs the program without faults on irregular input, which has aborted transactions and
  /// compaction gaps. Returns nullptr if such input is not tested. In real time it is skipped,
  /// because compacting it would take too long.
  Result<const harness::Observation*> baseline_of_irregular_input(
      const harness::Scenario& fault_free) {
    if (!takes_irregular_input(fault_free) || options_.tested.real_time) return nullptr;
    const Result<harness::Baseline>& irregular =
        baseline_for(harness::with_irregular_input(fault_free));
    ++result_.baseline_runs;
    if (!irregular) {
      const std::string where =
          "with aborted transactions and gaps from compaction in its input, and ";
      return Error(irregular.error().code, where + irregular.error().detail);
    }

    if (irregular->front().depends_on_offsets && irregular->front().output_from_aborted.empty())
      result_.irregular_input_note =
          "The output changes with the offsets of the input, so no run with faults had "
          "transactions or gaps in it.";
    return &irregular->front();
  }

  // Reports an error that prevented the search. Errc::closed means that the program crashed without
  // faults, and Errc::truncated means that nothing was tested.
  ExitCode give_up(const Error& error) const {
    const bool fails_by_crash =
        error == Errc::closed && is_failure(result_.program, harness::Warning::crash);
    if (fails_by_crash) return fail_without_faults(error.detail);

    const bool is_vacuous = error == Errc::truncated;
    const std::string verdict = is_vacuous ? "tested nothing" : "cannot test";
    fmt::print(stderr, "{}: {}\n", coloured(stderr, Colour::red, verdict), error.detail);
    if (options_.json)
      fmt::print("{}\n",
                 reports::json_text(
                     {{"verdict", verdict}, {"violated", false}, {"reason", error.detail}}, 2));
    const reports::TestCase only{.name = "without faults",
                                 .status = reports::TestCase::Status::error,
                                 .message = error.detail};
    return tell_ci(options_.ci, "app", std::span(&only, 1), seconds(),
                   is_vacuous ? ExitCode::vacuous : ExitCode::usage);
  }

  ExitCode fail_without_faults(const std::string& crashes) const {
    const std::string rule(harness::program_rules::crashed);
    fmt::print(options_.json ? stderr : stdout, "{}: {}\n",
               coloured(options_.json ? stderr : stdout, Colour::red, "failed"), crashes);
    const nlohmann::ordered_json json{
        {"verdict", "failed"},       {"exit_code", static_cast<int>(ExitCode::safety_violated)},
        {"violated", true},          {"runs", 0},
        {"wall_seconds", seconds()}, {"failure", {{"rule", rule}, {"text", crashes}}}};
    if (options_.json) fmt::print("{}\n", reports::json_text(json, 2));
    const reports::TestCase only{"without faults", "", reports::TestCase::Status::failure, rule,
                                 crashes};
    return tell_ci(options_.ci, "app", std::span(&only, 1), seconds(), ExitCode::safety_violated);
  }

  // Shrinks the failed run and writes its report. Runs in real time are not reproducible, so
  // they get no report.
  void explain(const FailedRun& failed) {
    result_.finding = first_finding(failed.report);
    if (options_.tested.real_time) return;

    const auto deadline = std::chrono::steady_clock::now() + app_shrinking_time;
    const harness::Failure found{.scenario = failed.scenario,
                                 .seed = failed.report.seed,
                                 .rule = result_.finding.rule,
                                 .program = options_.program};
    using enum harness::InvestigateOptions::Shrinking;
    harness::InvestigateOptions how{
        .shrinking = to_the_end, .out = options_.out, .jobs = options_.jobs, .max_tries = 1};
    how.stop = [&] { return std::chrono::steady_clock::now() > deadline; };
    // A failure with a single fault cannot be shrunk further.
    const bool is_targeted = failed.scenario.chaos.families.empty();
    if (result_.search.interrupted || (is_targeted && failed.scenario.faults.size() <= 1))
      how.shrinking = none;

    Result<harness::Failure> known = investigate_in_terminal(found, how);
    if (!known && known.error() == Errc::cancelled)
      known = investigate_in_terminal(found, {.out = options_.out});
    // Errc::not_found means that the same seed gave another verdict, or that the simulator crashed
    // while recording the run.
    if (!known && known.error() == Errc::not_found) result_.search.is_deterministic = false;
    if (!known) return fmt::print(stderr, "no report: {}\n", known.error().detail);
    result_.failure = *std::move(known);
    result_.finding.text = result_.failure->explanation.chain.back().text;
  }

  const AppOptions& options_;
  const std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
  AppResult result_;
};

}  // namespace

ExitCode test_app(const AppOptions& options) { return AppTest(options).run(); }

}  // namespace faultline::cli
