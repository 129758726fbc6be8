#include "cli/app/app.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "base/shell_quote.h"
#include "broker/metadata/topic_name.h"
#include "cli/app/search.h"
#include "cli/common/colour.h"
#include "cli/testing/why.h"
#include "harness/campaign/files.h"
#include "harness/faults/words.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/programs/diagnosis.h"
#include "harness/systems/kafka/programs/mistakes.h"
#include "harness/systems/kafka/programs/oracle.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/spec.h"
#include "harness/systems/kafka/system.h"
#include "reports/explanation_text.h"
#include "reports/json_text.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

constexpr Duration app_shrinking_time = 10s;

Result<std::vector<const harness::AimedKind*>> chosen_kinds(const std::vector<std::string>& names) {
  std::vector<std::string_view> known;
  std::vector<const harness::AimedKind*> kinds;
  for (const harness::AimedKind& kind : harness::aimed_kinds()) {
    known.push_back(kind.name);
    if (names.empty() || std::ranges::count(names, kind.name) > 0) kinds.push_back(&kind);
  }
  for (const std::string& name : names) {
    if (std::ranges::count(known, name) == 0)
      return Error(Errc::invalid_argument, "--faults: " + harness::unknown_word("kind", name, known));
  }
  return kinds;
}

// Three brokers with the settings that Kafka's documentation recommends, and no fault yet.
Result<harness::Scenario> calm_scenario(const AppOptions& options) {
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
  program.input_time = Duration(options.input_time_ns);
  for (const auto& [guarantee, name] : names_of(program.guarantee)) {
    if (name == options.guarantee) program.guarantee = guarantee;
  }
  for (const std::string& variable : options.environment) {
    const std::size_t equals = variable.find('=');
    if (equals == 0 || equals == std::string::npos)
      return Error(Errc::invalid_argument, "--env " + variable + ": expected NAME=VALUE");
    program.environment[variable.substr(0, equals)] = {variable.substr(equals + 1)};
  }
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

// The first finding of a run.
struct RunFinding {
  std::string rule;
  std::string text;
  std::string mistake{};

  std::string remedy() const { return std::string(harness::mistakes::remedy_of(mistake)); }
};

RunFinding first_finding(const harness::SeedReport& report) {
  if (!report.crash.empty()) return {"crash", "the process of the run was " + report.crash};
  const nlohmann::json finding = nlohmann::json::parse(report.findings).at(0);
  return {finding.at("anomaly"), finding.at("text"), finding.value("variant", "")};
}

std::string result_of_kind(const KindResult& kind) {
  if (kind.runs == 0) return kind.planned == 0 ? "no request to aim at" : "not tried";
  if (!kind.example)
    return kind.most_duplicated == 0 ? "held" : fmt::format("held (up to {} duplicated, as it may)", kind.most_duplicated);
  const harness::SeedReport& report = *kind.example;
  std::vector<std::string> harm;
  for (const char* what : {"lost", "duplicated", "wrong", "reordered"}) {
    if (const std::uint64_t count = figure_of(report, std::string("records_") + what))
      harm.push_back(fmt::format("{} {}", count, what));
  }
  if (exit_code_of_run(report) != ExitCode::safety_violated)
    harm = {exit_code_of_run(report) == ExitCode::liveness_violated ? "does not catch up" : "no verdict"};
  return fmt::format("{} (fails in {})", fmt::join(harm, ", "),
                     harness::counted(static_cast<std::int64_t>(kind.failures), "run"));
}

class AppTest {
 public:
  explicit AppTest(const AppOptions& options) : options_(options), to_(options.json ? stderr : stdout) {}

  ExitCode run() {
    if (!prepare_ci(options_.ci)) return ExitCode::usage;
    if (const Result<> searched = search(); !searched) return give_up(searched.error());
    if (search_.worst) explain(*search_.worst);
    print();
    if (options_.json) fmt::print("{}\n", reports::json_text(json(), 2));
    return tell_ci(options_.ci, "app", test_cases(), seconds(), exit_code());
  }

 private:
  double seconds() const { return std::chrono::duration<double>(std::chrono::steady_clock::now() - started_).count(); }

  Result<> search() {
    const std::vector<const harness::AimedKind*> kinds = TRY(chosen_kinds(options_.faults));
    const harness::Scenario calm = TRY(calm_scenario(options_));
    conditions_ = calm.system->conditions(calm);
    if (options_.tested.real_time)
      fmt::print(
          stderr,
          "In real time the program has your own network and files, each run takes as long as it says, and none repeats.\n");
    const Result<harness::Observation>& oracle = harness::oracle_of(harness::draw(calm, harness::oracle_seed).scenario);
    if (!oracle) return oracle.error();
    oracle_ = &*oracle;
    const harness::FaultPlan plan = plan_faults(calm, *oracle, kinds);
    if (oracle->moments.empty())
      return Error(Errc::truncated, "the program sent no request to Kafka; give it $KAFKA_BOOTSTRAP_SERVERS or localhost:9092");
    if (!options_.save.empty()) TRY(harness::save_text(options_.save, harness::write_scenario(plan.random)));
    search_ = search_app(options_, plan, kinds, std::chrono::duration<double>(Duration(options_.budget_ns)).count() - seconds());
    return {};
  }

  ExitCode give_up(const Error& error) const {
    const bool is_vacuous = error == Errc::truncated;
    const std::string verdict = is_vacuous ? "tested nothing" : "cannot test";
    fmt::print(stderr, "{}: {}\n", coloured(stderr, Colour::red, verdict), error.detail);
    if (options_.json) fmt::print("{}\n", reports::json_text({{"verdict", verdict}, {"reason", error.detail}}, 2));
    const reports::TestCase only{.name = "without faults", .status = reports::TestCase::Status::error, .message = error.detail};
    return tell_ci(options_.ci, "app", std::span(&only, 1), seconds(), is_vacuous ? ExitCode::vacuous : ExitCode::usage);
  }

  void explain(const FailedRun& failed) {
    finding_ = first_finding(failed.report);
    if (options_.tested.real_time) return;
    const auto deadline = std::chrono::steady_clock::now() + app_shrinking_time;
    const harness::Failure found{
        .scenario = failed.scenario, .seed = failed.report.seed, .rule = finding_.rule, .program = options_.program};
    using enum harness::InvestigateOptions::Shrinking;
    harness::InvestigateOptions how{.shrinking = to_the_end, .out = options_.out, .jobs = options_.jobs, .max_tries = 1};
    how.stop = [&] { return std::chrono::steady_clock::now() > deadline; };
    // A single fault is as small as a failure gets.
    if (search_.interrupted || failed.scenario.faults.size() == 1) how.shrinking = none;
    Result<harness::Failure> known = investigate_in_terminal(found, how);
    if (!known && known.error() == Errc::cancelled) known = investigate_in_terminal(found, {.out = options_.out});
    // The same seed has given another verdict, or the simulator has crashed while it recorded the run.
    if (!known && known.error() == Errc::not_found) search_.repeats = false;
    if (!known) return fmt::print(stderr, "no page: {}\n", known.error().detail);
    failure_ = *std::move(known);
    finding_.text = failure_->explanation.chain.back().text;
  }

  bool has_struck() const { return std::ranges::any_of(search_.kinds, &KindResult::runs); }

  ExitCode exit_code() const {
    if (search_.worst) return exit_code_of_run(search_.worst->report);
    return search_.interrupted ? ExitCode::interrupted : has_struck() ? ExitCode::ok : ExitCode::vacuous;
  }

  std::string verdict() const {
    if (search_.worst) return exit_code() == ExitCode::internal ? "no verdict" : options_.guarantee + " is broken";
    if (!has_struck()) return search_.interrupted ? "interrupted" : "tested nothing";
    return (search_.interrupted ? "interrupted, so far " : "") + options_.guarantee + " held";
  }

  std::string page() const { return failure_->written_to + "/report.html"; }
  std::string command() const { return shell_quote(options_.program) + " run " + shell_quote(page()); }

  std::string unwritten_topics() const {
    std::string text;
    for (const std::string& topic : options_.tested.writes) {
      const std::string name = topic == harness::standard_output ? "" : topic;
      if (std::ranges::count(oracle_->output, name, &checkers::OutputRecord::topic) == 0) text += "; nothing to '" + topic + "'";
    }
    return text;
  }

  void print() const {
    std::string summary =
        fmt::format("{} with faults, {:.0f} s", harness::counted(static_cast<std::int64_t>(search_.runs), "run"), seconds());
    const auto untried =
        std::ranges::count_if(search_.kinds, [](const KindResult& kind) { return kind.planned > 0 && kind.runs == 0; });
    if (untried > 0) summary += fmt::format("; {} of fault not tried", harness::counted(untried, "kind"));
    if (search_.worst) summary = failure_ ? finding_.text.substr(0, finding_.text.find(": ")) : finding_.text;
    fmt::print(to_, "{}: {}\n\n", coloured(to_, exit_code() == ExitCode::ok ? Colour::green : Colour::red, verdict()), summary);
    const auto row = [&](std::string_view name, std::string_view what, const std::string& runs, std::string_view result) {
      fmt::print(to_, "  {:<16}{:<42}{:>4}  {}\n", name, what, runs, result);
    };
    row("FAULT", "", "RUNS", "RESULT");
    const std::string input = oracle_->input.empty() ? "" : fmt::format("{} in, ", oracle_->input.size());
    row("none", "", options_.tested.confirms.empty() ? "2" : "1",
        fmt::format("{}{} out{}", input, oracle_->output.size(), unwritten_topics()));
    for (const KindResult& kind : search_.kinds) row(kind.name, kind.what, std::to_string(kind.runs), result_of_kind(kind));
    fmt::print(to_, "\n{}", reports::rows_text(conditions_));
    if (search_.repeats == false)
      fmt::print(
          to_,
          "\nA run did not repeat: the program has an input that Faultline does not control (docs/applications/reference.md).\n");
    if (!search_.worst && search_.kinds.back().runs == 0 && !search_.interrupted && search_.runs < options_.runs)
      fmt::print(to_, "\nTime ran out before all aimed faults were tried; --budget gives more.\n");
    if (failure_) {
      fmt::print(to_, "\n{}\nPage: {}\nTo repeat it:\n{}\n", reports::chain_text(failure_->explanation), page(),
                 coloured(to_, Colour::plain, command()));
    } else if (!finding_.remedy().empty()) {
      fmt::print(to_, "\n{}", reports::remedy_text(finding_.remedy()));
    }
  }

  nlohmann::ordered_json json() const {
    nlohmann::ordered_json json{{"verdict", verdict()},
                                {"exit_code", static_cast<int>(exit_code())},
                                {"guarantee", options_.guarantee},
                                {"like", options_.like},
                                {"without_faults", {{"input", oracle_->input.size()}, {"output", oracle_->output.size()}}},
                                {"runs", search_.runs},
                                {"wall_seconds", seconds()}};
    for (const reports::Row& row : conditions_) json["conditions"][row.label] = row.text;
    if (search_.repeats) json["repeats"] = *search_.repeats;
    for (const KindResult& kind : search_.kinds) {
      nlohmann::ordered_json& row = json["faults"][kind.name] = {{"runs", kind.runs}, {"failures", kind.failures}};
      for (const harness::Figure& figure : kind.example ? kind.example->figures : std::vector<harness::Figure>())
        row[figure.id] = figure.count;
    }
    if (!search_.worst) return json;
    nlohmann::ordered_json& failure = json["failure"] = {
        {"rule", finding_.rule}, {"text", finding_.text}, {"mistake", finding_.mistake}, {"remedy", finding_.remedy()}};
    if (!failure_) return json;
    failure["faults"] = failure_->scenario.faults.size();
    failure["page"] = page();
    failure["command"] = command();
    return json;
  }

  std::vector<reports::TestCase> test_cases() const {
    using Status = reports::TestCase::Status;
    std::vector<reports::TestCase> cases;
    for (const KindResult& kind : search_.kinds) {
      reports::TestCase& one = cases.emplace_back(reports::TestCase{.name = kind.name, .message = result_of_kind(kind)});
      if (kind.runs == 0) one.status = Status::skipped;
      if (!kind.example) continue;
      const RunFinding finding = first_finding(*kind.example);
      one = {kind.name,    "",           exit_code_of_run(*kind.example) == ExitCode::internal ? Status::error : Status::failure,
             finding.rule, finding.text, finding.remedy()};
    }
    return cases;
  }

  // Constant after construction.
  const AppOptions& options_;
  std::FILE* const to_;  // for people
  const std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
  // Volatile.
  const harness::Observation* oracle_ = nullptr;
  std::vector<reports::Row> conditions_;
  AppSearch search_;
  RunFinding finding_;
  std::optional<harness::Failure> failure_;
};

}  // namespace

ExitCode test_app(const AppOptions& options) { return AppTest(options).run(); }

}  // namespace faultline::cli
