#include "cli/conformance/conformance.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "base/text.h"
#include "cli/common/conclude.h"
#include "cli/common/interruption.h"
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
                 options.file + ": expected a [cluster.program] (docs/guides/testing/brokers.md)");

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

struct ConformanceResult {
  std::vector<TestResult> tests;
  std::vector<std::string> findings;  // Those of the runs, beside the results of the tests.
  bool was_interrupted = false;
};

reports::Part part_of_test(const TestResult& test) {
  using enum TestResult::Outcome;
  using reports::Part;
  const std::string reason = test.detail.empty() ? std::string(word_of(test)) : test.detail;
  if (test.outcome == failed) return Part::not_passed(test.name, reports::Outcome::failed, reason);
  if (test.outcome == unsupported || test.outcome == skipped)
    return Part::skipped(test.name, reason);
  if (test.outcome != passed && test.outcome != differs)
    return Part::not_passed(test.name, reports::Outcome::no_verdict, reason);

  Part done = Part::done(test.name, 1);
  if (test.outcome == differs) done.reason = reason;
  return done;
}

std::string test_counts_text(const std::vector<TestResult>& tests) {
  std::vector<std::string> counts;
  for (const std::string_view word : outcome_words) {
    if (const auto count = std::ranges::count(tests, word, word_of); count > 0)
      counts.push_back(fmt::format("{} {}", count, word));
  }
  return fmt::format("{}: {}", harness::counted(std::ssize(tests), "test"),
                     fmt::join(counts, ", "));
}

reports::Conclusion conclusion_of_tests(const ConformanceResult& result) {
  using reports::Part;
  // The one part that was asked for is that tests run. Their number is not known in advance.
  reports::Conclusion conclusion(1, "runs of the tests");
  std::uint64_t have_run = 0;
  for (const TestResult& test : result.tests) {
    Part part = part_of_test(test);
    have_run += part.is_skipped() ? 0 : 1;
    conclusion.add_further(std::move(part));
  }

  // A broker that does not start has failed no test.
  const auto of_finding =
      result.tests.empty() ? reports::Outcome::no_verdict : reports::Outcome::failed;
  for (const std::string& finding : result.findings)
    conclusion.add_further(Part::not_passed("the brokers", of_finding, finding));

  if (result.was_interrupted) {
    conclusion.add(
        Part::not_passed("the remaining tests", reports::Outcome::interrupted,
                         "stopped after " + harness::counted(std::ssize(result.tests), "test")));
    return conclusion;
  }
  conclusion.add(have_run > 0 ? Part::done("all tests", have_run)
                              : Part::not_passed("all tests", reports::Outcome::no_verdict,
                                                 "no test has run"));

  if (result.tests.empty()) {
    conclusion.set_headline("no verdict: no test has run");
    return conclusion;
  }
  std::string headline = test_counts_text(result.tests);
  if (!result.findings.empty())
    headline += "; " + harness::counted(std::ssize(result.findings), "other finding");
  if (conclusion.verdict() == reports::Outcome::no_verdict && have_run == 0)
    headline = "no verdict: no test has run; " + headline;
  conclusion.set_headline(std::move(headline));
  return conclusion;
}

void print_conformance_json(const ConformanceResult& result,
                            const reports::Conclusion& conclusion) {
  nlohmann::ordered_json json{{"tests", nlohmann::json::array()}, {"findings", result.findings}};
  for (const TestResult& test : result.tests)
    json["tests"].push_back(
        {{"name", test.name}, {"result", in_lower_case(word_of(test))}, {"detail", test.detail}});
  json["conclusion"] = conclusion_json(conclusion);
  fmt::print("{}\n", reports::json_text(json, 2));
}

void print_conformance(const ConformanceResult& result, const reports::Conclusion& conclusion) {
  for (const std::string& finding : result.findings) fmt::print("\n{}\n", finding);
  fmt::print("\n{}\n", conclusion.headline());
}

ConformanceResult run_conformance_tests(const ConformanceOptions& options,
                                        harness::Scenario scenario) {
  ConformanceResult all;
  const Interruption interruption;
  // An error stays in the stream, where conclude() finds it.
  std::FILE* const table = options.json ? stderr : stdout;
  const auto print_row = [&](const TestResult& test) {
    // The signal may have reached the brokers too.
    if (interruption.requested()) return;
    all.tests.push_back(test);
    std::string row = fmt::format("{:<13}  {}\n", word_of(test), test.name);
    if (!test.detail.empty()) row += fmt::format("{:<13}    {}\n", "", test.detail);
    std::fputs(row.c_str(), table);
    std::fflush(table);
  };

  const std::vector<TestResult> skipped = skip_tests_of_timers(scenario);
  // A run whose brokers did not start leaves `next` as it was.
  std::optional<std::size_t> next = 0;
  for (std::optional<std::size_t> last; next && next != last;) {
    fmt::print(stderr, "starting the brokers of {}{}\n", options.file,
               last ? " anew, because that test may have broken them" : "");
    last = next;
    harness::KafkaDeployment* tested = nullptr;
    const harness::RunResult result =
        harness::run_scenario(scenario, options.seed,
                              {.on_built =
                                   [&](sim::World&, harness::Deployment& deployment) {
                                     tested = &harness::KafkaDeployment::of(deployment);
                                     tested->run_tests(next, print_row);
                                   },
                               .on_tick =
                                   [&](const harness::Run&, const harness::Deployment&) {
                                     if (interruption.requested()) tested->stop_tests();
                                   }});
    all.was_interrupted = interruption.requested();
    if (all.was_interrupted) return all;
    for (const std::string& finding : other_findings(result, !all.tests.empty())) {
      if (!std::ranges::contains(all.findings, finding)) all.findings.push_back(finding);
    }
  }

  if (next && !all.tests.empty())
    print_row(
        {"the remaining tests", TestResult::Outcome::undecided, "the brokers did not start again"});
  if (!all.tests.empty() || all.findings.empty()) std::ranges::for_each(skipped, print_row);
  return all;
}

}  // namespace

ExitCode run_conformance(const ConformanceOptions& options) {
  Result<harness::Scenario> scenario = scenario_of(options);
  if (!scenario) {
    fmt::print(stderr, "{}\n", scenario.error().detail);
    return ExitCode::usage;
  }

  if (!prepare_conclusion(options.ci)) return ExitCode::usage;

  const auto began = std::chrono::steady_clock::now();
  const ConformanceResult result = run_conformance_tests(options, *std::move(scenario));
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
  return conclude(conclusion_of_tests(result), options.ci, "conformance", took.count(),
                  [&](const reports::Conclusion& final) {
                    (options.json ? print_conformance_json : print_conformance)(result, final);
                  });
}

}  // namespace faultline::cli
