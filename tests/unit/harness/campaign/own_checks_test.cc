// A user's own system gets a verdict only if its checker has examined something, and has ended.
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "catch2.h"
#include "harness/campaign/omissions.h"
#include "harness/hunt/hunt.h"
#include "harness/run/linearizable_history.h"
#include "harness/run/run.h"
#include "harness/run/total_queue_history.h"
#include "scenarios.h"

namespace faultline::harness {
namespace {

using QueueHistory = LinearizableHistory<linearizability::Queue>;

// One client uses a correct queue. `unknown` of every 200 operations get no response. Values repeat
// after `values` operations.
class OwnQueueDeployment final : public Deployment {
 public:
  OwnQueueDeployment(Run& run, int operations, int unknown, int values)
      : run_(run), history_(run), has_operations_(operations > 0) {
    run.add_node("server", [](Env&) {});
    run.add_node("client", [this, operations, unknown, values](Env&) {
      if (!std::exchange(has_worked_, true)) work(operations, unknown, values);
    });
  }

  void check() override {
    if (has_operations_) history_.check();
    run_.count(linearizable_operations, 0);
  }

 private:
  void work(int operations, int unknown, int values) {
    using Kind = linearizability::QueueInput::Kind;
    RandomStream random(1);
    std::deque<linearizability::Value> queue;
    for (int i = 0; i < operations; ++i) {
      const bool puts = random.chance({1, 2});
      linearizability::QueueOutput output;
      if (puts) queue.push_back(i % values);
      if (!puts && !queue.empty()) {
        output.value = queue.front();
        queue.pop_front();
      }
      const std::size_t operation =
          history_.invoke(puts ? linearizability::QueueInput{Kind::put, 0, i % values}
                               : linearizability::QueueInput{Kind::take});
      if (i % 200 < 100 || i % 200 >= 100 + unknown) history_.ok(operation, output);
    }
  }

  Run& run_;
  QueueHistory history_;
  const bool has_operations_;
  bool has_worked_ = false;
};

class OwnQueueSystem final : public System {
 public:
  OwnQueueSystem(int operations, int unknown, int values = 1'000'000)
      : operations_(operations), unknown_(unknown), values_(values) {}

  Topology topology(const Scenario&) const override {
    return {.servers = {"server"}, .clients = {"client"}};
  }
  std::unique_ptr<Deployment> deploy(Run& run) const override {
    return std::make_unique<OwnQueueDeployment>(run, operations_, unknown_, values_);
  }

 private:
  const int operations_;
  const int unknown_;
  const int values_;
};

RunResult::Outcome outcome_of_own_queue(int operations, int unknown) {
  const OwnQueueSystem system(operations, unknown);
  return run_scenario(scenario_from("duration = '1s'", system), 1).outcome;
}

TEST_CASE("own system: a run in which no rule was applied has tested nothing") {
  CHECK(outcome_of_own_queue(0, 0) == RunResult::Outcome::vacuous);
  CHECK(outcome_of_own_queue(400, 3) == RunResult::Outcome::valid);
}

TEST_CASE("own system: a queue with many unknown outcomes gets a verdict") {
  CHECK(outcome_of_own_queue(3000, 66) == RunResult::Outcome::valid);
}

// One client sends the messages 1 and 2, and a third one without a response. Then it reads.
class TotalQueueSystem final : public System {
 public:
  using Reads = std::function<void(TotalQueueHistory&)>;
  explicit TotalQueueSystem(Reads reads) : reads_(std::move(reads)) {}

  Topology topology(const Scenario&) const override { return {.servers = {"client"}}; }
  std::unique_ptr<Deployment> deploy(Run& run) const override {
    auto checks = std::make_unique<Checks>(run);
    run.add_node("client", [this, &history = checks->history](Env&) {
      history.ok(history.enqueue(1));
      history.ok(history.enqueue(2));
      history.enqueue(3);
      reads_(history);
    });
    return checks;
  }

 private:
  struct Checks final : Deployment {
    explicit Checks(Run& run) : history(run) {}
    void check() override { history.check(); }
    TotalQueueHistory history;
  };

  const Reads reads_;
};

RunResult run_of_total_queue(TotalQueueSystem::Reads reads) {
  const TotalQueueSystem system(std::move(reads));
  return run_scenario(scenario_from("duration = '1s'", system), 1);
}

TEST_CASE("own system: a total queue may reorder and repeat messages, but not lose or invent any") {
  const auto drained = [](std::vector<std::int64_t> messages) {
    return run_of_total_queue([&](auto& history) { history.ok(history.drain(), messages); });
  };
  CHECK(drained({2, 1}).outcome == RunResult::Outcome::valid);
  CHECK(drained({2, 3, 1, 2}).outcome == RunResult::Outcome::valid);
  CHECK(drained({2}).outcome != RunResult::Outcome::valid);
  CHECK(drained({2}).log.count("lost-message") == 1);
  CHECK(drained({1, 2, 4}).log.count("unexpected-message") == 1);
}

TEST_CASE("own system: only a dequeue that found the total queue empty proves a loss") {
  const auto after_one = [](bool is_empty) {
    return run_of_total_queue([=](TotalQueueHistory& history) {
      history.ok(history.dequeue(), std::vector<std::int64_t>{1});
      const std::size_t last = history.dequeue();
      is_empty ? history.ok(last) : history.fail(last);
    });
  };
  CHECK(after_one(true).log.count("lost-message") == 1);
  CHECK(after_one(false).log.count("lost-message") == 0);
  CHECK(after_one(false).log.outcome == checkers::Verdict::Outcome::unknown);
}

// It counts `counted` things for the rule `duplicate`, and may report a loss that it never counts.
class OwnRulesSystem final : public System {
 public:
  OwnRulesSystem(std::uint64_t counted, bool loses) : counted_(counted), loses_(loses) {}

  Topology topology(const Scenario&) const override { return {.servers = {"server"}}; }
  std::unique_ptr<Deployment> deploy(Run& run) const override {
    run.add_node("server", [](Env&) {});
    return std::make_unique<Checks>(run, *this);
  }

 private:
  struct Checks final : Deployment {
    Checks(Run& its_run, const OwnRulesSystem& its_system) : run(its_run), system(its_system) {}
    void check() override {
      static constexpr checkers::RuleSet copies{"copies", {checkers::anomaly::duplicate}};
      run.count(linearizable_operations, 1);
      run.count(copies, system.counted_);
      if (system.loses_) run.report({.anomaly = "lost-write", .sentence = "it is gone"});
    }
    Run& run;
    const OwnRulesSystem& system;
  };

  const std::uint64_t counted_;
  const bool loses_;
};

// A warning must leave the run valid, and must not make its campaign one that has tested nothing.
std::vector<std::string> warnings_of_tolerating(const System& system, const std::string& name) {
  const RunResult result =
      run_scenario(scenario_from("duration = '1s'\nchecks.tolerate = ['" + name + "']", system), 1);
  CHECK(result.outcome == RunResult::Outcome::valid);
  Omissions omissions;
  omissions.add(result.omissions);
  CHECK(omissions.in_all_seeds().empty());
  return omissions.texts();
}

TEST_CASE("own system: a tolerated name that nothing could have reported is a warning") {
  using Texts = std::vector<std::string>;
  CHECK(warnings_of_tolerating(OwnQueueSystem(400, 3), "duplicate") ==
        Texts{"'duplicate' of checks.tolerate had no effect"});
  CHECK(warnings_of_tolerating(OwnRulesSystem(0, false), "duplicate").size() == 1);
  CHECK(warnings_of_tolerating(OwnRulesSystem(1, false), "lost-write").size() == 1);

  CHECK(warnings_of_tolerating(OwnQueueSystem(400, 3), "not-linearizable").empty());
  CHECK(warnings_of_tolerating(OwnQueueSystem(400, 3), "vacuous").empty());
  CHECK(warnings_of_tolerating(OwnRulesSystem(1, false), "duplicate").empty());
  CHECK(warnings_of_tolerating(OwnRulesSystem(1, true), "lost-write").empty());
}

TEST_CASE("own system: a history that is too hard to check leaves a hunt without a verdict",
          "[ci]") {
  const OwnQueueSystem system(400, 60, 390);
  const Tally tally =
      *hunt({.profiles = {scenario_from("duration = '1s'", system)}, .runs_max = 1, .corpus = ""});
  CHECK(tally.causes.empty());
  CHECK(tally.undecided_reason.contains("steps"));
  CHECK(conclusion_of(tally, "").outcome() == reports::Outcome::no_verdict);
}

}  // namespace
}  // namespace faultline::harness
