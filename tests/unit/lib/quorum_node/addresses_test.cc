// Tests copies of a node, voters that move, and leaders that cannot be reached.
#include <array>
#include <set>

#include "catch2.h"
#include "cluster.h"

using namespace faultline;
using namespace faultline::quorum;
using namespace faultline::quorum::test;

namespace {

/// Three voters and two observers that have had a leader for a while, and that record their logs.
struct SettledCluster : Cluster {
  explicit SettledCluster(bool binds_all_addresses = false)
      : Cluster({}, {.voters = 3, .observers = 2, .workload = false}) {
    for (Machine& machine : machines()) machine.binds_all_addresses = binds_all_addresses;
    world().on_event([this](const sim::TraceEvent& event) {
      if (event.point != nullptr) logged.emplace(event.node, event.point->name);
    });
    world().run_for(3s);
    REQUIRE(leader() != nullptr);
    leading = leader()->sim.value();
    follower = (leading + 1) % 3;
    term = leader()->node->core().term();
  }

  bool has_logged(std::size_t i, std::string_view event) {
    return logged.contains({machine(i).sim, event});
  }
  bool follows(std::size_t i) {
    return machine(i).node != nullptr && machine(i).node->core().leader().has_value();
  }
  std::vector<raft::NodeProblem::Kind> problems() {
    std::vector<raft::NodeProblem::Kind> kinds;
    for (const raft::NodeProblem& problem : leader()->node->problems())
      kinds.push_back(problem.kind);
    return kinds;
  }
  void refuse_new_connections(std::size_t from, std::size_t to) {
    world().link(machine(from).sim, machine(to).sim).refuse = {1, 1};
  }

  std::set<std::pair<sim::NodeId, std::string_view>> logged;
  std::size_t leading = 0;
  std::size_t follower = 0;
  raft::Term term;
};

using Kind = raft::NodeProblem::Kind;

}  // namespace

TEST_CASE("quorum node: a copy of a running node is refused, and all three parties log it") {
  SettledCluster cluster(GENERATE(false, true));
  const std::size_t original =
      std::array<std::size_t, 3>{cluster.leading, cluster.follower, 3}[GENERATE(0u, 1u, 2u)];
  const std::size_t copy = cluster.add_copy_of(original);
  cluster.world().run_for(3s);

  CHECK(!cluster.follows(copy));
  CHECK(!cluster.machine(copy).node->refusal().empty());
  CHECK(cluster.has_logged(copy, "quorum.refused_by_peer"));
  CHECK(cluster.has_logged(original, "quorum.identity_copied"));
  CHECK(cluster.has_logged(original == cluster.leading ? cluster.follower : cluster.leading,
                           "quorum.process_refused"));
  CHECK(cluster.problems() == std::vector{Kind::second_process});
  CHECK(cluster.follows(original));
  CHECK(cluster.leader()->node->core().term() == cluster.term);
}

TEST_CASE("quorum node: a voter at a new address joins only when its move is confirmed") {
  SettledCluster cluster(GENERATE(false, true));
  const std::size_t moved = cluster.add_copy_of(cluster.follower);
  const auto is_confirmable = [&](std::size_t at) {
    bool answers = false;
    cluster.call(cluster.leading, [&](Env&, Node& node) {
      const Endpoint address = parse_endpoint(cluster.voter(at).endpoint).value();
      answers = node.check_address(cluster.machine(moved).key, address).has_value();
    });
    return answers;
  };
  cluster.world().run_for(1s);
  CHECK(!is_confirmable(moved));  // The original still runs.

  cluster.world().kill(cluster.machine(cluster.follower).sim);
  cluster.world().run_for(3s);
  CHECK(!cluster.follows(moved));
  CHECK(cluster.problems() == std::vector{Kind::unconfirmed_move, Kind::lagging_voter});
  CHECK(cluster.machine(moved).node->refusal().find("if the node has moved") != std::string::npos);
  CHECK(!is_confirmable(cluster.follower));
  CHECK(!is_confirmable(cluster.leading));
  REQUIRE(is_confirmable(moved));

  cluster.call(cluster.leading, [&](Env&, Node& node) {
    CHECK(node.move_voter(cluster.voter(moved)).rejection == raft::Rejection::none);
  });
  CHECK(
      cluster.run_until([&] { return cluster.follows(moved) && cluster.problems().empty(); }, 1s));

  // The old machine starts again while the new one is down.
  cluster.world().kill(cluster.machine(moved).sim);
  cluster.world().restart(cluster.machine(cluster.follower).sim, 1ms);
  cluster.world().run_for(3s);
  CHECK(cluster.problems() == std::vector{Kind::unconfirmed_move, Kind::lagging_voter});
}

TEST_CASE("quorum node: a restart at the same address does not wait for the old link to time out") {
  SettledCluster cluster(GENERATE(false, true));
  const std::size_t restarted =
      std::array<std::size_t, 3>{cluster.follower, 3, 4}[GENERATE(0u, 1u, 2u)];
  cluster.world().forget_connections(cluster.machine(restarted).sim,
                                     cluster.machine(cluster.leading).sim);
  cluster.world().crash(cluster.machine(restarted).sim);
  cluster.world().restart(cluster.machine(restarted).sim, 1ms);

  // A voter asks after one or two election timeouts. The old link lasts for three.
  CHECK(cluster.run_until([&] { return cluster.follows(restarted); }, 700ms));
  CHECK(!cluster.has_logged(restarted, "quorum.refused_by_peer"));
}

TEST_CASE("quorum node: a leader that no voter can dial hands over, and is then reported") {
  SettledCluster cluster;
  for (std::size_t i = 0; i < 5; ++i) {
    if (i != cluster.leading) cluster.refuse_new_connections(i, cluster.leading);
  }
  cluster.world().run_for(10s);

  CHECK(cluster.has_logged(cluster.leading, "quorum.leader_unreachable"));
  CHECK(cluster.leader() != &cluster.machine(cluster.leading));
  CHECK(cluster.leader()->node->core().term() == cluster.term + 1);
  CHECK(cluster.problems() == std::vector{Kind::stale_address});
}

TEST_CASE(
    "quorum node: observers and a single voter that cannot dial the leader cause no election") {
  SettledCluster cluster;
  for (const std::size_t i : {cluster.follower, std::size_t{3}, std::size_t{4}})
    cluster.refuse_new_connections(i, cluster.leading);
  cluster.world().kill(cluster.machine(4).sim);
  cluster.world().run_for(10s);
  CHECK(cluster.leader()->node->core().term() == cluster.term);
}

TEST_CASE("quorum node: the leader reports a stopped voter at once") {
  SettledCluster cluster;
  CHECK(cluster.problems().empty());
  cluster.world().kill(cluster.machine(cluster.follower).sim);
  cluster.world().run_for(5ms);
  CHECK(cluster.problems() == std::vector{Kind::lagging_voter});
}
