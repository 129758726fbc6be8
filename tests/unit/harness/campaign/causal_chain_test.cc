// Tests the causal chain for a system other than Kafka: a primary and a backup that store keys.
#include "harness/why/causal_chain.h"

#include <set>

#include "catch2.h"
#include "harness/why/run_record.h"
#include "reports/explanation_text.h"
#include "runtime/disk.h"
#include "runtime/sync.h"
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

TEST_CASE("chain: it has the files that its power loss took, in any system") {
  const auto file = [](Duration at, const char* text) {
    return event_at(at, "a", text, {file_subject("wal")}, RunEvent::Role::lost_file);
  };
  CHECK(chain_of_stale_read({file(400ms, "lost wal"),
                             event_at(400ms, "a", "lost power", {}, RunEvent::Role::fault),
                             file(950ms, "lost wal again")}) ==
        std::vector<std::string>{"400 a lost power", "400 a lost wal", "900 x went back"});
}

TEST_CASE("chain: many faults displace neither an action nor a fault that the failure needs") {
  std::vector<RunEvent> events{
      event_at(1s, "", "purge", {action_subject("purge")}, RunEvent::Role::fault)};
  for (int second = 2; second < 30; ++second) {
    const std::string id = std::to_string(second);
    events.push_back(event_at(second * 1s, "a", id, {fault_subject(id)}, RunEvent::Role::fault));
  }
  const Violation violation{.from = Time(30s), .at = Time(30s), .complete_at = Time(25s)};
  reports::Explanation explanation;
  explanation.chain = causal_chain(events, violation, {}, std::vector{fault_subject("2")});
  CHECK(explanation.chain.at(0).id == "purge");
  CHECK(explanation.chain.at(1).id == "2");
  CHECK(explanation.chain.at(explanation.chain.size() - 2).id == "25");
  CHECK_THAT(reports::chain_text(explanation, 1),
             Catch::Matchers::Contains("purge") && Catch::Matchers::Contains("-> a 2\n"));
}

TEST_CASE("tap: a power loss names each file that it damages, and the run stays the same") {
  std::set<sim::FileLoss::Kind> kinds;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    const auto hash_with = [&](const decltype(sim::Tap::on_file_loss)& listener) {
      sim::World world({.seed = seed});
      world.tap().on_file_loss = listener;
      const sim::NodeId node = world.add_node("a", {"a"}, [](Env& env) {
        const auto file = env.disk.open("wal", OpenMode::create, no_deadline).value();
        const Slice bytes = Slice::copy_of(std::string_view(std::string(9000, 'x')));
        (void)file->write_at(0, std::span(&bytes, 1), no_deadline);
        (void)sleep_until(no_deadline);
      });
      world.run_for(100ms);
      world.crash(node);
      return world.hash();
    };
    CHECK(hash_with({}) == hash_with([&](sim::NodeId, const sim::FileLoss& loss) {
            CHECK(loss.path == "wal");
            CHECK(loss.bytes_before == 9000);
            kinds.insert(loss.kind);
          }));
  }
  CHECK(kinds.contains(sim::FileLoss::Kind::name));
  CHECK(kinds.contains(sim::FileLoss::Kind::end));
}
