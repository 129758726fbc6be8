// Tests the causal chain for a system other than Kafka: a primary and a backup that store keys.
#include "harness/why/causal_chain.h"

#include "catch2.h"
#include "sim/world.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

RunEvent event_at(Duration at, std::string node, std::string kind,
                  std::vector<Subject> subjects = {},
                  RunEvent::Role role = RunEvent::Role::change) {
  return {kind, std::move(node), std::move(kind), std::move(subjects), Weight::notable,
          role, Time(at)};
}

// A read of the key x, which ends at 900 ms, misses a write that was acknowledged at 300 ms.
std::vector<std::string> chain_of_stale_read(const std::vector<RunEvent>& events) {
  const checkers::Finding finding{
      .anomaly = "not-linearizable", .subject = "x", .sentence = "x went back"};
  std::vector<std::string> lines;
  for (const reports::Cause& cause :
       causal_chain(events, plain_violation(finding, {}, {Time(300ms), Time(900ms)}, Time(5s))))
    lines.push_back(std::to_string(cause.at / 1ms) + " " + cause.text);
  return lines;
}

}  // namespace

TEST_CASE(
    "chain: it has the faults, the events of nodes, and the nearest event of each kind about the "
    "finding's key") {
  CHECK(chain_of_stale_read({event_at(100ms, "a", "applied", {{"key", "x"}}),
                             event_at(290ms, "a", "applied", {{"key", "x"}}),
                             event_at(295ms, "a", "applied", {{"key", "y"}}),
                             event_at(400ms, "a", "killed", {}, RunEvent::Role::fault),
                             event_at(600ms, "b", "promoted"),
                             event_at(890ms, "b", "served", {{"key", "x"}}),
                             event_at(950ms, "a", "rejoined")}) ==
        std::vector<std::string>{"290 a applied", "400 a killed", "600 b promoted", "890 b served",
                                 "900 x went back"});
}

TEST_CASE(
    "chain: a late request is included only if the node's reaction to it is part of the chain") {
  const auto late = [](Duration at, const char* node) {
    return event_at(at, node, "got a late request", {client_subject("c")},
                    RunEvent::Role::late_request);
  };
  CHECK(chain_of_stale_read({late(100ms, "a"), late(498ms, "b"), late(499ms, "a"),
                             event_at(500ms, "a", "applied", {{"key", "x"}})}) ==
        std::vector<std::string>{"499 a got a late request", "500 a applied", "900 x went back"});
}

TEST_CASE("event log: one line adds an event with the time and the running node") {
  sim::World world({});
  std::vector<RunEvent> heard;
  const EventLog events(world, [&](RunEvent event) { heard.push_back(std::move(event)); });
  world.add_node("a", {"a"},
                 [&](Env&) { events.add("znode.created", "created /lock", {{"znode", "/lock"}}); });
  world.run_for(1s);
  REQUIRE(heard.size() == 1);
  CHECK(heard[0].node == "a");
  CHECK(heard[0].is_about("/lock"));
  CHECK_FALSE(heard[0].is_about({"key", "/lock"}));
}

TEST_CASE("chain: a program's failure has each of the dozen faults that it needs") {
  std::vector<RunEvent> events;
  for (int second = 1; second <= 12; ++second)
    events.push_back(event_at(second * 1s, "app-0", "reset", {}, RunEvent::Role::fault));
  Violation violation;
  violation.at = Time(20s);
  violation.groups.emplace_back();
  CHECK(causal_chain(events, violation).size() == 13);
}
