#include "cli/conformance/conformance.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/text.h"
#include "cli/testing/scenario_input.h"
#include "harness/faults/words.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/cluster/program_brokers.h"
#include "harness/systems/kafka/deployment.h"
#include "harness/systems/kafka/scripts/files.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

using harness::AdminAction;
using harness::TestResult;

constexpr std::array<std::string_view, 6> outcome_words{"passed",        "differs", "FAILED",
                                                        "not supported", "skipped", "no verdict"};

// Some tests wait for these timers, or require these values.
constexpr std::pair<const char*, const char*> settings_for_tests[] = {
    {"group.initial.rebalance.delay.ms", "10"},
    {"group.min.session.timeout.ms", "1"},
    {"group.consumer.session.timeout.ms", "45000"},
    {"group.share.session.timeout.ms", "45000"},
    {"group.share.min.record.lock.duration.ms", "1000"},
    {"group.share.min.session.timeout.ms", "1"},
    {"group.share.min.heartbeat.interval.ms", "1"},
    {"offsets.retention.check.interval.ms", "200"},
    {"transaction.max.timeout.ms", "3600000"},
    {"log.cleaner.backoff.ms", "200"},
    {"log.retention.check.interval.ms", "200"},
    {"leader.imbalance.check.interval.seconds", "1"}};

std::string_view word_of(const TestResult& test) {
  return outcome_words[static_cast<std::size_t>(test.outcome)];
}

Result<harness::Admin> tester_of(const std::vector<std::string>& only) {
  harness::Admin tester{.name = "tester", .actions = {}, .once = true};
  std::vector<std::string_view> known;
  const auto is_wanted = [&](std::string_view name) {
    known.push_back(name);
    return only.empty() || std::ranges::count(only, name) > 0;
  };
  for (const auto& [action, name] : names_of(AdminAction{})) {
    if (name.starts_with("test_") && is_wanted(name)) tester.actions.push_back(action);
  }
  for (const harness::script::File& file : harness::kafka_scripts()) {
    if (is_wanted(file.name)) tester.scripts.emplace_back(file.name);
  }
  if (!tester.scripts.empty()) tester.actions.push_back(AdminAction::play_script);

  for (const std::string& name : only) {
    if (std::ranges::count(known, name) == 0)
      return Error(Errc::invalid_argument,
                   "--only: " + harness::unknown_word("script or test", name, known));
  }
  return tester;
}

Result<harness::Scenario> scenario_of(const ConformanceOptions& options) {
  const TestProgram program{options.program, {&harness::kafka_system()}};
  const harness::Scenario stated =
      TRY(load_scenario(program, options.file, options.settings, options.allows_commands));
  if (!has_program_brokers(stated))
    return Error(Errc::invalid_argument,
                 options.file + ": expected a [cluster.program] (docs/testing/brokers.md)");

  harness::Scenario scenario(harness::kafka_system());
  harness::KafkaSpec& spec = spec_of(scenario);
  scenario.name = stated.name;
  scenario.duration = 1h;
  scenario.network = stated.network;
  scenario.liveness_bound = stated.liveness_bound;
  spec.like = spec_of(stated).like;
  spec.cluster = spec_of(stated).cluster;
  spec.programs = spec_of(stated).programs;
  const std::int64_t brokers =
      std::clamp<std::int64_t>(3, spec.cluster.brokers.low, spec.cluster.brokers.high);
  spec.cluster.brokers = {brokers, brokers};
  // The tests of groups commit offsets for this topic.
  spec.topics = {{.name = "conformance", .config = {}}};
  spec.admins = {TRY(tester_of(options.only))};
  if (uses_template(spec.cluster.program, "config")) {
    for (const auto& [key, value] : settings_for_tests) spec.cluster.config.try_emplace(key, value);
    spec.cluster.config.try_emplace("default.replication.factor", std::to_string(brokers));
  }
  return scenario;
}

// Takes the tests out of the scenario that need short timers, if the brokers cannot be given those.
std::vector<TestResult> skip_tests_of_timers(harness::Scenario& scenario) {
  harness::KafkaSpec& spec = spec_of(scenario);
  std::vector<TestResult> skipped;
  if (uses_template(spec.cluster.program, "config")) return skipped;
  for (const AdminAction test : {AdminAction::test_classic_group, AdminAction::test_cleanup}) {
    if (std::erase(spec.admins.front().actions, test) > 0)
      skipped.push_back({std::string(harness::name_of(test)), TestResult::Outcome::skipped,
                         "needs short timers, through {{config}}"});
  }
  return skipped;
}

// The findings of the tests are in the table already, and a run of tests acknowledges no record.
std::vector<std::string> other_findings(const harness::RunResult& result, bool has_tests) {
  namespace anomaly = checkers::anomaly;
  std::vector<std::string> texts;
  for (const checkers::Finding& finding : result.findings) {
    const bool is_shown =
        finding.anomaly == anomaly::wrong_response || finding.anomaly == anomaly::never_happened;
    const bool is_of_records = finding.anomaly == anomaly::vacuous ||
                               finding.anomaly == anomaly::not_checked ||
                               finding.anomaly == anomaly::not_performed;
    if (!is_shown && !(has_tests && is_of_records))
      texts.push_back(finding.anomaly + ": " + to_text(finding.sentence, result.history.names));
  }
  return texts;
}

void print_summary(const ConformanceOptions& options, const std::vector<TestResult>& tests,
                   const std::vector<std::string>& findings) {
  if (options.json) {
    nlohmann::ordered_json json{{"tests", nlohmann::json::array()}, {"findings", findings}};
    for (const TestResult& test : tests)
      json["tests"].push_back(
          {{"name", test.name}, {"result", in_lower_case(word_of(test))}, {"detail", test.detail}});
    return fmt::print("{}\n", reports::json_text(json, 2));
  }

  std::vector<std::string> counts;
  for (const std::string_view word : outcome_words) {
    if (const auto count = std::ranges::count(tests, word, word_of); count > 0)
      counts.push_back(fmt::format("{} {}", count, word));
  }
  for (const std::string& finding : findings) fmt::print("\n{}\n", finding);
  if (!tests.empty())
    fmt::print("\n{}: {}\n", harness::counted(std::ssize(tests), "test"), fmt::join(counts, ", "));
}

}  // namespace

ExitCode run_conformance(const ConformanceOptions& options) {
  Result<harness::Scenario> scenario = scenario_of(options);
  if (!scenario) {
    fmt::print(stderr, "{}\n", scenario.error().detail);
    return ExitCode::usage;
  }

  std::vector<TestResult> tests;
  std::FILE* const table = options.json ? stderr : stdout;
  const auto print_row = [&](const TestResult& test) {
    tests.push_back(test);
    fmt::print(table, "{:<13}  {}\n", word_of(test), test.name);
    if (!test.detail.empty()) fmt::print(table, "{:<13}    {}\n", "", test.detail);
    std::fflush(table);
  };
  const std::vector<TestResult> skipped = skip_tests_of_timers(*scenario);
  std::vector<std::string> findings;
  // A run whose brokers did not start leaves `next` as it was.
  for (std::optional<std::size_t> next = 0, last; next && next != last;) {
    fmt::print(stderr, "starting the brokers of {}{}\n", options.file,
               last ? " anew, because that test may have broken them" : "");
    last = next;
    const harness::RunResult result = harness::run_scenario(
        *scenario, options.seed, {.on_built = [&](sim::World&, harness::Deployment& deployment) {
          harness::KafkaDeployment::of(deployment).run_tests(next, print_row);
        }});
    for (const std::string& finding : other_findings(result, !tests.empty())) {
      if (std::ranges::count(findings, finding) == 0) findings.push_back(finding);
    }
  }

  if (!tests.empty() || findings.empty()) std::ranges::for_each(skipped, print_row);
  print_summary(options, tests, findings);
  const auto any = [&](TestResult::Outcome outcome) {
    return std::ranges::count(tests, outcome, &TestResult::outcome) > 0;
  };
  if (any(TestResult::Outcome::failed) || (!tests.empty() && !findings.empty()))
    return ExitCode::failed;
  return tests.empty() || any(TestResult::Outcome::undecided) ? ExitCode::no_verdict : ExitCode::ok;
}

}  // namespace faultline::cli
