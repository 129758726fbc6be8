// Tests properties inside GoogleTest, for a system with callbacks and coroutines and for a cluster
// of brokers.
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/systems/broker/property/check.h"
#include "simulated_io.h"

using namespace faultline;

namespace {

constexpr auto scenario = R"(
duration = "10s"
system = { servers = ["office"], clients = ["customer"] }
[chaos]
from = "200ms"
power_loss.every = "2s"
slow_disk.every = "2s"
partition.every = "4s"
kill = { every = "4s", node = "clients" }
)";

property::CheckResult no_ticket_is_sold_twice(bool hasty) {
  return property::check_property(
      scenario, {1, 50}, [&](const sim::Options& options, property::Faults& faults) {
        std::vector<std::uint64_t> bought;
        sim::World world(options);
        world.add_node("office", {"office"}, [&](Env& env) {
          tickets::SimulatedIo io(env);
          tickets::Office office(io, hasty);
          io.run();
        });
        world.add_node("customer", {"customer"}, [&](Env& env) {
          tickets::SimulatedIo io(env);
          const tickets::Task customer = buy_tickets(io, bought);
          io.run();
        });
        faults.run(world);
        if (bought.empty()) return "no ticket was sold";
        std::ranges::sort(bought);
        return std::ranges::adjacent_find(bought) == bought.end() ? "" : "a ticket was sold twice";
      });
}

}  // namespace

TEST(Tickets, NoTicketIsSoldTwice) {
  const auto result = no_ticket_is_sold_twice(false);
  EXPECT_TRUE(result) << result;
}

TEST(Tickets, AHastyOfficeIsFoundOut) {
  const auto result = no_ticket_is_sold_twice(true);
  ASSERT_TRUE(result.counterexample) << result;
  EXPECT_NE(result.text.find("a ticket was sold twice"), std::string::npos) << result;
  EXPECT_LE(result.counterexample->scenario.faults.size(), 2u) << result;
}

TEST(Cluster, KeepsItsRulesWhilePowerFails) {
  const auto result = property::check_property(R"(
    duration = "2s"
    cluster.brokers = 3
    topic = [{ name = "orders" }]
    producer = [{ name = "writer" }]
    chaos = { from = "200ms", power_loss.every = "1s" })",
                                               {1, 3}, property::keeps_all_rules);
  EXPECT_TRUE(result) << result;
}
