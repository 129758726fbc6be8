// Walks all rules: each name in `checks.forbid` and `checks.tolerate` takes effect, or is refused.
#include "harness/scenario/rule_names.h"

#include <string>
#include <vector>

#include "catch2.h"
#include "checkers/rule_needs.h"
#include "harness/run/run.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/tolerance.h"

namespace faultline::harness {
namespace {

constexpr std::string_view only_a_writer = R"(
duration = "2s"
topic = [{ name = "orders" }, { name = "invoices" }]
producer = [{ name = "writer", topics = ["orders"] }]
)";

constexpr std::string_view every_kind_of_client = R"(
duration = "2s"
topic = [{ name = "orders", partitions = 1 }, { name = "invoices", partitions = 1 }]
producer = [{ name = "writer", topics = ["orders"], keys = 3 }]
group = [{ name = "readers", topics = ["orders"] }]
pipeline = [{ name = "copiers", topics = ["orders"], to = "invoices" }]
share_group = [{ name = "workers", topics = ["orders"] }]
property = [{ measure = "produce_latency", at_most = "1m" }]
liveness = { write_stall = "1m", ownership = "1m" }
checks.produce_p99 = "1m"
)";

ReadScenario with_rule_name(std::string_view text, std::string_view key, std::string_view name) {
  const std::string setting = "checks." + std::string(key) + "=['" + std::string(name) + "']";
  return read_scenario(kafka_system(), text, "test", {&setting, 1});
}

TEST_CASE("rule names: each name is refused with its reason, or decides about the failure") {
  for (const std::string_view text : {only_a_writer, every_kind_of_client}) {
    for (const checkers::Rule& rule : checkers::all_rules()) {
      for (const std::string_view key : {"forbid", "tolerate"}) {
        CAPTURE(key, rule.anomaly);
        const ReadScenario read = with_rule_name(text, key, rule.anomaly);
        if (read.problems.empty()) {
          CHECK(tolerates(read.scenario, rule.anomaly) == (key == "tolerate"));
        } else {
          CHECK(to_string(read.problems.front(), "test").contains(rule.anomaly));
        }
      }
    }
  }
}

TEST_CASE("rule names: the checker of a log's history applies each of its rules that is accepted") {
  for (const checkers::Rule& rule : checkers::all_rules()) {
    if (!checkers::is_of_log_history(checkers::need_of(rule))) continue;
    CAPTURE(rule.anomaly);
    const bool is_accepted =
        with_rule_name(every_kind_of_client, "forbid", rule.anomaly).problems.empty();
    const bool needs_history_file = rule.anomaly == checkers::anomaly::stale_read ||
                                    rule.anomaly == checkers::anomaly::lost_beyond_bound;
    CHECK(is_accepted != needs_history_file);
  }

  // One run forbids all that it can, and its checkers must have got each of those names.
  Scenario strict = read_scenario(kafka_system(), every_kind_of_client, "test").scenario;
  for (const checkers::Rule& rule : checkers::all_rules())
    spec_of(strict).checks.forbid.emplace_back(rule.anomaly);
  strict = without_idle_rule_names(strict);
  REQUIRE(problems_of(strict).empty());
  const checkers::Guarantees guarantees = run_scenario(strict, 1).guarantees;
  CHECK(guarantees.tolerated.empty());
  CHECK(guarantees.log->forbids_exhaustion);
  CHECK(guarantees.log->at_most_once_groups.size() == 1);
}

TEST_CASE("rule names: a rule about a kind of client needs such a client") {
  for (const char* name : {"share-exhausted", "redelivered", "lost-by-group", "processed-twice",
                           "uncommitted-read", "key-reordered", "write-stall", "bound-exceeded"}) {
    for (const char* key : {"forbid", "tolerate"}) {
      CAPTURE(key, name);
      CHECK(with_rule_name(every_kind_of_client, key, name).problems.empty());
      CHECK(with_rule_name(only_a_writer, key, name).problems.size() == 1);
    }
  }
  CHECK(with_rule_name(only_a_writer, "forbid", "lost-acks-1").problems.empty());
  CHECK(with_rule_name(only_a_writer, "forbid", "not-performed").problems.size() == 1);
  CHECK(with_rule_name(every_kind_of_client, "tolerate", "G2-item").problems.size() == 1);
}

TEST_CASE("rule names: a scenario that has lost a client reads back, also as it was stored") {
  Scenario shrunk = with_rule_name(every_kind_of_client, "forbid", "share-exhausted").scenario;
  spec_of(shrunk).share_groups.clear();
  CHECK(problems_of(shrunk).empty());
  CHECK(read_scenario(kafka_system(), write_scenario(shrunk), "test").problems.empty());

  const std::string stored = std::string(only_a_writer) + "checks.forbid = ['lost-by-group']";
  CHECK(read_scenario(kafka_system(), stored, "test").problems.size() == 1);
  CHECK(read_scenario(kafka_system(), stored, "test", {}, nullptr, IdleRuleNames::accepted)
            .problems.empty());
}

TEST_CASE("rule names: a name that the profiles of a hunt share must take effect in one of them") {
  const Scenario with = with_rule_name(every_kind_of_client, "tolerate", "lost-commit").scenario;
  Scenario without = read_scenario(kafka_system(), only_a_writer, "test").scenario;
  without.tolerate = with.tolerate;
  CHECK(problem_of_shared_rule_names(std::vector{without, with}).empty());
  CHECK(problem_of_shared_rule_names(std::vector{without}).contains("lost-commit"));
}

TEST_CASE("rule names: count() refuses a name that no rule has") {
  const checkers::Verdict verdict;
  for (const checkers::Rule& rule : checkers::all_rules()) CHECK(verdict.count(rule.anomaly) == 0);
  CHECK_THROWS_WITH(verdict.count("lost-acks1"),
                    "count(): unknown finding 'lost-acks1'; did you mean 'lost-acks-1'?");
}

}  // namespace
}  // namespace faultline::harness
