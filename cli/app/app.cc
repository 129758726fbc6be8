#include "cli/app/app.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "broker/metadata/topic_name.h"
#include "cli/app/app_result.h"
#include "cli/common/colour.h"
#include "cli/testing/why.h"
#include "harness/campaign/files.h"
#include "harness/programs/service_manager.h"
#include "harness/report/artifact.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/programs/baseline.h"
#include "harness/systems/kafka/programs/findings/warnings.h"
#include "harness/systems/kafka/programs/programs.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/spec.h"
#include "harness/systems/kafka/system.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

constexpr Duration app_shrinking_time = 10s;

Result<std::vector<harness::Aim>> chosen_aims(const std::vector<std::string>& names) {
  std::vector<std::string_view> known;
  std::vector<harness::Aim> aims;
  for (const harness::AimedKind& kind : harness::aimed_kinds()) {
    if (kind.is_combination()) continue;
    known.push_back(kind.name);
    if (names.empty() || std::ranges::count(names, kind.name) > 0) aims.push_back(kind.aim);
  }
  for (const std::string& name : names) {
    if (std::ranges::count(known, name) == 0)
      return Error(Errc::invalid_argument, "--faults: " + harness::unknown_word("kind", name, known));
  }
  return aims;
}

Result<std::vector<harness::Warning>> chosen_warnings(const std::vector<std::string>& names) {
  std::vector<std::string_view> known;
  for (const auto& [warning, name] : names_of(harness::Warning{})) known.push_back(name);

  std::vector<harness::Warning> warnings;
  for (const std::string& name : names) {
    const std::optional<harness::Warning> warning = harness::named<harness::Warning>(name);
    if (!warning) return Error(Errc::invalid_argument, "--fail-on: " + harness::unknown_word("warning", name, known));
    warnings.push_back(*warning);
  }
  return warnings;
}

// The values go into the environment of this process, from which a repeat takes them too. Returns: the names.
Result<std::vector<std::string>> export_variables(const std::vector<std::string>& arguments) {
  std::vector<std::string> names;
  for (const std::string& argument : arguments) {
    const std::size_t equals = argument.find('=');
    const std::string& name = names.emplace_back(argument.substr(0, equals));
    if (name.empty()) return Error(Errc::invalid_argument, "--env: expected NAME=VALUE, or the name of a variable that is set");
    if (equals != std::string::npos) ::setenv(name.c_str(), argument.c_str() + equals + 1, 1);
  }
  return names;
}

// Three brokers with the settings that Kafka's documentation recommends, and no fault yet.
Result<harness::Scenario> fault_free_scenario(const AppOptions& options) {
  harness::Scenario scenario(harness::kafka_system());
  scenario.name = "app";
  harness::KafkaSpec& spec = spec_of(scenario);
  spec.cluster.brokers = {3, 3};
  spec.cluster.config = {{"default.replication.factor", {"3"}},
                         {"min.insync.replicas", {"2"}},
                         {"num.partitions", {std::to_string(options.partitions)}}};
  spec.like = *harness::named<harness::Like>(options.like);
  // Otherwise all the input would be there before the program has joined its group, and it would read everything at once.
  if (is_like_kafka(scenario)) spec.cluster.config["group.initial.rebalance.delay.ms"] = {"100"};
  harness::Program& program = spec.programs.emplace_back(options.tested);
  program.directory = std::filesystem::current_path().string();
  if (options.input_time_ns) program.input_time = Duration(*options.input_time_ns);
  program.fail_on = TRY(chosen_warnings(options.fail_on));
  for (const auto& [guarantee, name] : names_of(program.guarantee)) {
    if (name == options.guarantee) program.guarantee = guarantee;
  }
  program.pass_environment = TRY(export_variables(options.environment));
  for (const std::vector<std::string>* names : {&options.tested.reads, &options.tested.writes, &options.topics}) {
    for (const std::string& name : *names) {
      if (name == harness::standard_output || std::ranges::count(spec.topics, name, &harness::Topic::name) > 0) continue;
      if (const auto legal = metadata::check_topic_name(name); !legal)
        return Error(Errc::invalid_argument, "'" + name + "': " + legal.error().message);
      spec.topics.push_back({.name = name, .partitions = {options.partitions, options.partitions}, .config = {}});
    }
  }
  const std::vector<harness::Problem> problems = harness::problems_of(scenario);
  if (problems.empty()) return scenario;
  const std::string key = problems.front().path.substr(problems.front().path.rfind('.') + 1);
  return Error(Errc::invalid_argument, fmt::format("--{}: {}", key == "count" ? "instances" : key, problems.front().message));
}

const Result<harness::Observation>& baseline_for(const harness::Scenario& scenario) {
  return harness::baseline_of(harness::draw(scenario, harness::baseline_seed).scenario);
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
  double seconds() const { return std::chrono::duration<double>(std::chrono::steady_clock::now() - started_).count(); }

  Result<> search() {
    const std::vector<harness::Aim> aims = TRY(chosen_aims(options_.faults));
    const harness::Scenario fault_free = TRY(fault_free_scenario(options_));
    if (std::filesystem::exists(options_.out)) TRY(harness::prepare_artifact_folder(options_.out));
    result_.program = *harness::program_of(fault_free);
    result_.conditions = fault_free.system->conditions(fault_free);
    if (options_.tested.real_time)
      fmt::print(
          stderr,
          "In real time the program has your own network and files, each run takes as long as it says, and none repeats.\n");
    if (::isatty(STDERR_FILENO) == 1) fmt::print(stderr, "running the program without faults\r");

    const Result<harness::Observation>& baseline = baseline_for(fault_free);
    if (!baseline) return baseline.error();
    if (baseline->moments.empty())
      return Error(Errc::truncated, "the program sent no request to Kafka; give it $KAFKA_BOOTSTRAP_SERVERS or localhost:9092");
    result_.baseline = &*baseline;
    if (const std::set<std::string>& refused = baseline->starts.back().refused_calls; !refused.empty())
      result_.conditions.push_back({"not simulated", harness::refused_calls_text(refused)});
    result_.baseline_runs = options_.tested.reads.empty() && !options_.tested.confirms.empty() ? 1 : 2;
    const harness::Observation* irregular = TRY(baseline_of_irregular_input(fault_free));

    const harness::FaultPlan plan = plan_faults({fault_free, *baseline, options_.fatal_faults}, irregular, aims);
    if (!options_.save.empty()) TRY(harness::save_text(options_.save, harness::write_scenario(plan.random)));
    result_.search = search_app(options_, plan, aims);
    return {};
  }

  /// Returns: nullptr if such input is not tried. In real time its compaction would take too long.
  Result<const harness::Observation*> baseline_of_irregular_input(const harness::Scenario& fault_free) {
    if (options_.tested.reads.empty() || options_.tested.real_time) return nullptr;
    const Result<harness::Observation>& irregular = baseline_for(harness::with_irregular_input(fault_free));
    ++result_.baseline_runs;
    if (!irregular) {
      const std::string where = "with aborted transactions and gaps from compaction in its input, and ";
      return Error(irregular.error().code, where + irregular.error().detail);
    }

    if (irregular->depends_on_offsets && irregular->output_from_aborted.empty())
      result_.irregular_input_note =
          "The output changes with the offsets of the input, so no run with faults had transactions or gaps in it.";
    return &*irregular;
  }

  ExitCode give_up(const Error& error) const {
    const bool fails_by_crash = error == Errc::closed && is_failure(result_.program, harness::Warning::crash);
    if (fails_by_crash) return fail_without_faults(error.detail);

    const bool is_vacuous = error == Errc::truncated;
    const std::string verdict = is_vacuous ? "tested nothing" : "cannot test";
    fmt::print(stderr, "{}: {}\n", coloured(stderr, Colour::red, verdict), error.detail);
    if (options_.json) fmt::print("{}\n", reports::json_text({{"verdict", verdict}, {"reason", error.detail}}, 2));
    const reports::TestCase only{.name = "without faults", .status = reports::TestCase::Status::error, .message = error.detail};
    return tell_ci(options_.ci, "app", std::span(&only, 1), seconds(), is_vacuous ? ExitCode::vacuous : ExitCode::usage);
  }

  ExitCode fail_without_faults(const std::string& crashes) const {
    const std::string rule(harness::program_rules::crashed);
    fmt::print(options_.json ? stderr : stdout, "{}: {}\n", coloured(options_.json ? stderr : stdout, Colour::red, "failed"),
               crashes);
    const nlohmann::ordered_json json{{"verdict", "failed"},
                                      {"exit_code", static_cast<int>(ExitCode::safety_violated)},
                                      {"runs", 0},
                                      {"wall_seconds", seconds()},
                                      {"failure", {{"rule", rule}, {"text", crashes}}}};
    if (options_.json) fmt::print("{}\n", reports::json_text(json, 2));
    const reports::TestCase only{"without faults", "", reports::TestCase::Status::failure, rule, crashes};
    return tell_ci(options_.ci, "app", std::span(&only, 1), seconds(), ExitCode::safety_violated);
  }

  void explain(const FailedRun& failed) {
    result_.finding = first_finding(failed.report);
    if (options_.tested.real_time) return;

    const auto deadline = std::chrono::steady_clock::now() + app_shrinking_time;
    const harness::Failure found{
        .scenario = failed.scenario, .seed = failed.report.seed, .rule = result_.finding.rule, .program = options_.program};
    using enum harness::InvestigateOptions::Shrinking;
    harness::InvestigateOptions how{.shrinking = to_the_end, .out = options_.out, .jobs = options_.jobs, .max_tries = 1};
    how.stop = [&] { return std::chrono::steady_clock::now() > deadline; };
    // A single fault is as small as a failure gets.
    const bool is_aimed = failed.scenario.chaos.families.empty();
    if (result_.search.interrupted || (is_aimed && failed.scenario.faults.size() <= 1)) how.shrinking = none;

    Result<harness::Failure> known = investigate_in_terminal(found, how);
    if (!known && known.error() == Errc::cancelled) known = investigate_in_terminal(found, {.out = options_.out});
    // The same seed has given another verdict, or the simulator has crashed while it recorded the run.
    if (!known && known.error() == Errc::not_found) result_.search.repeats = false;
    if (!known) return fmt::print(stderr, "no page: {}\n", known.error().detail);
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
