// Tests the steps of a scenario, the driver, and its adaptors for RapidCheck.

#include "catch2.h"
#include "harness/property/state_machine.h"
#include "harness/scenario/scenario_file.h"
#include "harness/steps/client_calls.h"
#include "harness/systems/broker/system.h"

namespace faultline::harness {
namespace {

constexpr Bug forgets_at_restart{"forgets-at-restart", "a sum is lost at a restart", "it is kept"};

struct Addition {
  std::int64_t amount = 1;
  Duration takes = 10ms;
  friend void describe(Fields& fields, Addition& keys) {
    fields.add("amount", keys.amount, at_least_one);
    fields.add("takes", keys.takes);
  }
};
constexpr CallKind<Addition> add_call("add", "Adds `amount`, and returns the `sum`.");

class SumDeployment final : public CallDeployment {
 public:
  explicit SumDeployment(Run& run) : CallDeployment(run) {
    run.add_node("server", [this](Env&) {
      if (bug(forgets_at_restart)) sum_ = 0;
      (void)sleep_until(no_deadline);
    });
    on(add_call, [this](Env& env, const Addition& keys) -> StepOutcome {
      if (!sleep_until(env.clock.now() + keys.takes)) return {.kind = StepOutcome::Kind::failed};
      return {.value = table_of({{"sum", sum_ += keys.amount}})};
    });
  }
  void check() override {}

 private:
  std::int64_t sum_ = 0;
};

struct SumSystem final : System {
  SumSystem() : System({.bugs = {&forgets_at_restart}}) {}
  Topology topology(const Scenario&) const override { return {{"server"}, {"alice", "bob"}}; }
  std::vector<const StepKind*> step_kinds() const override { return {&add_call}; }
  std::unique_ptr<Deployment> deploy(Run& run) const override {
    return std::make_unique<SumDeployment>(run);
  }
};

const System& sum_system() {
  static const SumSystem system;
  return system;
}

Scenario scenario_with_steps(const System& system, std::string_view text) {
  const ReadScenario read = read_scenario(system, text, "steps");
  for (const Problem& problem : read.problems) FAIL(to_string(problem, "steps"));
  return read.scenario;
}

void forget_a_sum(Driver& driver) {
  for (const char* kind : {"add", "kill", "heal"}) driver.perform(step(kind));
  if (integers_in(driver.perform(step("add")), "sum").at(0) != 2) driver.fail("the sum is\nwrong");
}

TEST_CASE("steps: a step ends at the instant of its outcome, and named ones overlap") {
  drive(Scenario(sum_system()), 1, [](Driver& driver) {
    driver.perform(step("add", {{"takes", "3ms"}}));
    const Duration first = driver.steps().back().at;
    CHECK(first < 4ms);
    driver.perform(step("add", {{"amount", 10}, {"takes", "1s"}, {"as", "slow"}}));
    CHECK(!driver.steps().back().outcome);
    CHECK(integers_in(driver.perform(step("add", {{"client", "bob"}})), "sum").at(0) == 2);
    CHECK(integers_in(driver.perform(step("await", {{"of", "slow"}})), "sum").at(0) == 12);
    CHECK(driver.steps().back().at - first < 1001ms);
  });
}

TEST_CASE("steps: a call is unknown after its timeout or its client's death") {
  using enum StepOutcome::Kind;
  drive(Scenario(sum_system()), 1, [](Driver& driver) {
    CHECK(driver.perform(step("add", {{"takes", "1m"}})).kind == unknown);
    driver.perform(step("add", {{"takes", "1s"}, {"as", "cut"}}));
    driver.perform(step("wait", {{"for", "1ms"}}));
    driver.perform(step("kill", {{"node", "alice"}}));
    CHECK(driver.perform(step("await", {{"of", "cut"}})).error == "its client has died");
    CHECK(driver.perform(step("add")).kind == failed);
    driver.perform(step("heal"));
    CHECK(integers_in(driver.perform(step("add")), "sum").at(0) == 1);
  });
}

TEST_CASE("steps: a fault lasts until its own healing") {
  drive(Scenario(sum_system()), 1, [](Driver& driver) {
    const auto can_kill = [&](const char* node) {
      return is_done(driver.perform(step("kill", {{"node", node}})));
    };
    driver.perform(step("kill", {{"node", "alice"}, {"as", "first"}}));
    driver.perform(step("kill", {{"node", "bob"}}));
    driver.perform(step("wait", {{"for", "10m"}}));
    CHECK(!can_kill("alice"));
    driver.perform(step("heal", {{"of", "first"}}));
    CHECK(can_kill("alice"));
    CHECK(!can_kill("bob"));
  });
}

TEST_CASE("steps: a wrong step throws, and leaves no trace") {
  const DrivenRun run = drive(Scenario(sum_system()), 1, [](Driver& driver) {
    driver.perform(step("add"));
    CHECK_THROWS_WITH(driver.perform(step("add", {{"client", "alic"}})),
                      "step[1] (add): client: unknown client 'alic'; did you mean 'alice'?");
  });
  CHECK(run.steps.size() == 1);
  CHECK(run.result.outcome == RunResult::Outcome::valid);
  CHECK_THROWS_AS(drive(Scenario(sum_system()), 1, [](Driver& one) { one.perform(step("ad")); }),
                  WrongStep);
}

TEST_CASE("steps: a run without an operation is not valid") {
  const DrivenRun run =
      drive(Scenario(sum_system()), 1, [](Driver& driver) { driver.perform(step("kill")); });
  CHECK(run.result.outcome == RunResult::Outcome::vacuous);
}

TEST_CASE("steps: a model's finding recurs only with the outcomes that it has rejected") {
  const Scenario buggy = scenario_with_steps(sum_system(), R"(bug = ["forgets-at-restart"])");
  Scenario saved =
      scenario_with_steps(sum_system(), write_scenario(drive(buggy, 1, forget_a_sum).scenario));
  const RunResult again = run_scenario(saved, 1);
  REQUIRE(again.findings.size() == 1);
  CHECK(to_text(again.findings[0].sentence, checkers::Names()) == "the sum is wrong");

  // The last outcome is the same without the first step, but then it is right.
  Scenario shorter = saved;
  shorter.steps.erase(shorter.steps.begin());
  CHECK(run_scenario(shorter, 1).findings.empty());
  saved.bugs.clear();
  CHECK(run_scenario(saved, 1).findings.empty());
}

TEST_CASE("steps: the shrinker keeps the steps and the settings of a model's finding") {
  const Scenario noisy = scenario_with_steps(sum_system(), R"(bug = ["forgets-at-restart"]
      network.latency = "1ms"
      step = [{ do = "wait", for = "1s" }]
      fault = [{ at = "1ms", kind = "pause", node = "bob" }])");
  const Scenario failing = drive(noisy, 1, forget_a_sum).scenario;
  const Result<Shrunk> shrunk = shrink(failing, 1, {.rule = "", .max_tries = 1});
  REQUIRE(shrunk);
  CHECK(shrunk->scenario.steps == failing.steps);
  CHECK(shrunk->scenario.network == failing.network);
  CHECK(shrunk->scenario.faults.empty());
}

struct AddCommand final : property::StepCommand<std::int64_t> {
  AddCommand() : StepCommand(step("add")) {}
  void apply(std::int64_t& sum) const override { ++sum; }
  void expect(const std::int64_t& sum, const StepOutcome& outcome) const override {
    RC_ASSERT(integers_in(outcome, "sum").at(0) == sum + 1);
  }
};
struct RestartCommand final : property::StepCommand<std::int64_t> {
  RestartCommand() : StepCommand(step("kill", {{"restart_after", "1ms"}})) {}
};

TEST_CASE("steps: rc::state finds a bug, and shrinks its commands") {
  const auto machine = [](Driver& driver) {
    rc::state::check(std::int64_t{0}, driver,
                     rc::state::gen::execOneOfWithArgs<AddCommand, RestartCommand>());
  };
  const auto correct = property::check_machine(sum_system(), "", machine, {20, 1});
  INFO(correct);
  CHECK(correct);
  const auto wrong =
      property::check_machine(sum_system(), "", machine, {20, 1, {"forgets-at-restart"}});
  REQUIRE(wrong.counterexample);
  CHECK(wrong.counterexample->scenario.steps.size() == 4);  // With the rejection.
  CHECK(run_scenario(wrong.counterexample->scenario, wrong.counterexample->seed).outcome ==
        RunResult::Outcome::safety);
}

TEST_CASE("steps: a machine that tests nothing, or has a wrong step, does not hold") {
  const auto idle = property::check_machine(sum_system(), "", [](Driver&) {}, {3});
  CHECK_THAT(idle.text, Catch::Contains("tested nothing") &&
                            Catch::Contains("reason: no step has completed an operation"));
  const auto wrong = property::check_machine(
      sum_system(), "", [](Driver& driver) { driver.perform(step("ad")); }, {3});
  CHECK_THAT(wrong.text, Catch::Contains("unknown step 'ad'"));
  CHECK((!idle && !wrong));
}

TEST_CASE("steps: a machine counts its examples without a verdict, and says why") {
  int examples = 0;
  const auto machine = [&](Driver& driver) {
    if (++examples > 2) driver.perform(step("add"));
  };
  CHECK_THAT(property::check_machine(sum_system(), "", machine, {5}).text,
             Catch::EndsWith("; 2 of the examples had no verdict (commonest reason: no step has "
                             "completed an operation)"));
}

// The faults of disks and clocks show whether the monitors learn of faults that come late.
TEST_CASE("steps: the recorded steps of a cluster replay event for event, and break no rule") {
  const Scenario cluster = scenario_with_steps(kafka_system(), R"(cluster.brokers = 3
      topic = [{ name = "t" }]
      producer = [{ name = "p" }])");
  const ScenarioStep send = step("send", {{"client", "p"}, {"topic", "t"}});
  const std::vector<ScenarioStep> choices{send,
                                          send,
                                          step("read", {{"topic", "t"}, {"timeout", "1s"}}),
                                          step("heal"),
                                          step("wait", {{"for", "500ms"}}),
                                          step("kill", {{"node", "leader of t-0"}}),
                                          step("power_loss"),
                                          step("stop"),
                                          step("partition", {{"node", "broker-0, broker-1"}}),
                                          step("pause"),
                                          step("bit_rot"),
                                          step("sync_error"),
                                          step("disk_stall"),
                                          step("clock_step"),
                                          step("hold_request", {{"request", "Fetch"}})};

  const std::uint64_t seed = GENERATE(1u, 2u, 3u, 4u);
  RandomStream random = RandomSource(seed).stream("steps");
  const DrivenRun driven = drive(cluster, seed, [&](Driver& driver) {
    driver.perform(send);
    for (int i = 0; i < 8; ++i) driver.perform(choices[random.below(choices.size())]);
  });
  const std::string file = write_scenario(driven.scenario);
  INFO(file);
  for (const checkers::Finding& finding : driven.result.findings) FAIL(finding.anomaly);
  const Scenario saved = scenario_with_steps(kafka_system(), file);
  CHECK(saved == driven.scenario);
  CHECK(run_scenario(saved, seed).hash == driven.result.hash);
}

}  // namespace
}  // namespace faultline::harness
