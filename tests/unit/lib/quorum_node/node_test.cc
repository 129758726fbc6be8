// Tests the behaviours of a quorum node one at a time, in a world with few faults.
#include <span>

#include "catch2.h"
#include "cluster.h"

using namespace faultline;
using namespace faultline::quorum;
using namespace faultline::quorum::test;

namespace {

Cluster::Machine& await_leader(Cluster& cluster) {
  REQUIRE(cluster.run_until([&] { return cluster.leader() != nullptr; }, 10s));
  return *cluster.leader();
}

void finish(Cluster& cluster) {
  cluster.stop_workload();
  REQUIRE(cluster.run_until([&] { return cluster.leader() != nullptr && cluster.settled(); }, 20s));
  cluster.oracle().check_what_was_told();
}

}  // namespace

TEST_CASE("quorum node: a sole voter leads without waiting for an election timeout") {
  Cluster cluster({}, {.voters = 1, .raft = raft_config(3600s)});
  cluster.world().run_for(50ms);
  REQUIRE(cluster.leader() != nullptr);
  cluster.world().run_for(500ms);
  CHECK(cluster.oracle().acknowledged_count() > 20);
  cluster.world().kill(cluster.machine(0).sim);
  cluster.world().restart(cluster.machine(0).sim, 1ms);
  cluster.world().run_for(50ms);
  REQUIRE(cluster.leader() != nullptr);
  finish(cluster);
}

TEST_CASE("quorum node: three voters elect a leader, and two observers replicate its log") {
  Cluster cluster({}, {.voters = 3, .observers = 2});
  await_leader(cluster);
  cluster.world().run_for(2s);
  CHECK(cluster.oracle().acknowledged_count() > 100);
  finish(cluster);
}

TEST_CASE("quorum node: without faults there is no second election") {
  Cluster cluster({}, {.voters = 5, .observers = 2});
  const raft::Term term = await_leader(cluster).node->core().term();
  cluster.world().run_for(10s);
  CHECK(await_leader(cluster).node->core().term() == term);
  finish(cluster);
}

TEST_CASE("quorum node: the step callback sees each step before other nodes hear of it") {
  raft::Index committed;
  std::vector<raft::Position> appended;
  Cluster cluster({}, {.voters = 3});
  Node& leader = *await_leader(cluster).node;
  leader.on_step([&](const raft::Core& core, const raft::Effects& effects) {
    CHECK(&core == &leader.core());
    committed = core.commit_index();
    for (const raft::Entry& entry : effects.writes.append) appended.push_back(entry.at);
  });
  cluster.world().run_for(1s);
  REQUIRE(leader.core().leads());
  CHECK(committed == leader.core().commit_index());
  REQUIRE_FALSE(appended.empty());
  CHECK(appended.back() == leader.core().log().last());
  finish(cluster);
}

TEST_CASE("quorum node: a late observer is given a snapshot, and then the rest") {
  Cluster cluster({}, {.voters = 3, .snapshot_after_bytes = 2000});
  cluster.world().run_for(5s);
  REQUIRE(await_leader(cluster).node->core().log().base().index > raft::Index(100));
  const std::size_t late = cluster.add_observer(false);
  cluster.world().run_for(2s);
  CHECK(cluster.machine(late).ledger->resets() == 1);
  finish(cluster);
  CHECK_FALSE(cluster.machine(late).node->core().is_voter());
}

TEST_CASE(
    "quorum node: a corrupt snapshot is never sent, and is replaced even in an idle cluster") {
  Cluster cluster({}, {.voters = 3, .snapshot_after_bytes = 2000});
  cluster.world().run_for(5s);
  cluster.stop_workload();
  cluster.world().run_for(1s);
  const Cluster::Machine& leader = await_leader(cluster);
  const auto i = static_cast<std::size_t>(&leader - &cluster.machine(0));
  // In the first round, entries were applied since the snapshot was taken. In the second, none
  // were.
  for (int round = 0; round < 2; ++round) {
    cluster.call(i, [](Env& env, Node& node) {
      const raft::Position last = node.core().snapshot().last;
      for (const DirectoryEntry& entry : env.disk.list("quorum", no_deadline).value()) {
        if (!entry.name.starts_with("snapshot-") ||
            entry.name.find(std::to_string(last.index.value())) == std::string::npos)
          continue;
        const auto file =
            env.disk.open("quorum/" + entry.name, OpenMode::write, no_deadline).value();
        const Slice garbage = Slice::copy_of("garbage");
        REQUIRE(file->write_at(100, std::span<const Slice>(&garbage, 1), no_deadline).has_value());
      }
    });
    const std::size_t late = cluster.add_observer(false);
    REQUIRE(cluster.run_until([&] { return cluster.settled(); }, 5s));
    CHECK(cluster.machine(late).ledger->resets() == 1);
    CHECK(leader.node->core().snapshot().last.index == leader.node->applied());
  }
  finish(cluster);
}

TEST_CASE(
    "quorum node: voters with stale addresses in the log are found at their configured addresses") {
  Cluster cluster({}, {.voters = 3, .observers = 2, .moved = true});
  await_leader(cluster);
  finish(cluster);
}

TEST_CASE("quorum node: old snapshots are removed") {
  Cluster cluster({}, {.voters = 3, .snapshot_after_bytes = 1000});
  cluster.world().run_for(5s);
  finish(cluster);
  cluster.call(0, [](Env& env, Node& node) {
    CHECK(node.core().snapshot().last.index > raft::Index(100));
    int snapshots = 0;
    for (const DirectoryEntry& entry : env.disk.list("quorum", no_deadline).value()) {
      snapshots += entry.name.starts_with("snapshot-") ? 1 : 0;
    }
    CHECK(snapshots == 1);
  });
}

TEST_CASE("quorum node: a file that a crash left half-written is gone after the next start") {
  Cluster cluster({}, {.voters = 1});
  await_leader(cluster);
  cluster.call(0, [](Env& env, Node&) {
    REQUIRE(env.disk.open("quorum/snapshot.tmp", OpenMode::create, no_deadline).has_value());
  });
  cluster.world().kill(cluster.machine(0).sim);
  cluster.world().restart(cluster.machine(0).sim, 1ms);
  cluster.call(0, [](Env& env, Node&) {
    CHECK(env.disk.open("quorum/snapshot.tmp", OpenMode::read, no_deadline).error() ==
          Errc::not_found);
  });
  finish(cluster);
}

TEST_CASE(
    "quorum node: a proposal to an isolated leader never takes effect if another entry replaces "
    "it") {
  Cluster cluster({}, {.voters = 3, .workload = false});
  Cluster::Machine& old = await_leader(cluster);
  cluster.world().run_for(1s);
  std::vector<sim::NodeId> others;
  for (const Cluster::Machine& machine : cluster.machines()) {
    if (&machine != &old) others.push_back(machine.sim);
  }
  cluster.world().partition({old.sim}, others);
  const Id id = cluster.oracle().next_id();
  const raft::ProposalOutcome outcome = old.node->propose({command_of(id)});
  REQUIRE(outcome.rejection == raft::Rejection::none);
  cluster.world().schedule(after(cluster.world().now(), 2s), [&] { cluster.world().heal_all(); });
  const auto i = static_cast<std::size_t>(&old - &cluster.machine(0));
  cluster.call(i, [&](Env& env, Node& node) {
    CHECK(node.wait_applied(outcome.last, after(env.clock.now(), 1ms)).error() == Errc::timed_out);
    CHECK(node.wait_applied(outcome.last, after(env.clock.now(), 8s)).error() == Errc::closed);
    CHECK(node.wait_applied(outcome.last, no_deadline).error() == Errc::closed);
  });
  cluster.oracle().refused({id});
  finish(cluster);
}

TEST_CASE("quorum node: only the leader accepts proposals and reads") {
  Cluster cluster({}, {.voters = 3, .observers = 1, .workload = false});
  Cluster::Machine& leader = await_leader(cluster);
  cluster.world().run_for(1s);
  const auto i = static_cast<std::size_t>(&leader - &cluster.machine(0));
  cluster.call(i, [&](Env& env, Node& node) {
    const raft::ProposalOutcome outcome = node.propose({command_of(cluster.oracle().next_id())});
    CHECK(node.applied() < outcome.last.index);
    REQUIRE(node.wait_applied(outcome.last, after(env.clock.now(), 1s)).has_value());
    CHECK(node.applied() == outcome.last.index);
    CHECK(node.wait_applied(outcome.last, Time{}).has_value());
    CHECK(node.read_index(after(env.clock.now(), 1s)).value() == outcome.last.index);
  });
  cluster.call(3, [&](Env& env, Node& node) {
    CHECK(node.propose({command_of(1)}).rejection == raft::Rejection::not_leader);
    CHECK(node.read_index(after(env.clock.now(), 1s)).error() == Errc::unsupported);
    CHECK(node.core().leader() == leader.key);
    CHECK(node.endpoint_of(leader.key.node) == Endpoint{cluster.host(i), 9093});
  });
  finish(cluster);
}

TEST_CASE("quorum node: leadership is handed to the node that it is offered to") {
  Cluster cluster({}, {.voters = 3});
  const Cluster::Machine& old = await_leader(cluster);
  cluster.world().run_for(1s);
  const raft::ReplicaKey successor = cluster.machine(&old == &cluster.machine(0) ? 1 : 0).key;
  REQUIRE(old.node->transfer_leadership(successor).rejection == raft::Rejection::none);
  cluster.world().run_for(100ms);
  CHECK(await_leader(cluster).key == successor);
  finish(cluster);
}

TEST_CASE(
    "quorum node: a failed sync ends the node with the disk's error, and its waiters with it") {
  Cluster cluster({}, {.voters = 3, .observers = 1, .workload = false});
  Cluster::Machine& leader = await_leader(cluster);
  cluster.world().run_for(1s);
  const auto i = static_cast<std::size_t>(&leader - &cluster.machine(0));
  cluster.call(i, [&](Env& env, Node& node) {
    cluster.world().fail_next_sync(leader.sim, "quorum/log");
    // Cut off the followers, so that the entry cannot be committed before the sync fails.
    for (const Cluster::Machine& machine : cluster.machines())
      cluster.world().clog(leader.sim, machine.sim);
    const raft::ProposalOutcome outcome = node.propose({command_of(cluster.oracle().next_id())});
    CHECK(node.wait_applied(outcome.last, after(env.clock.now(), 1s)).error() == Errc::cancelled);
    CHECK(node.wait_applied(outcome.last, after(env.clock.now(), 1s)).error() == Errc::cancelled);
    CHECK(node.read_index(after(env.clock.now(), 1s)).error() == Errc::cancelled);
    CHECK(node.propose({command_of(1)}).rejection == raft::Rejection::not_leader);
  });
  cluster.world().heal_all();
  cluster.world().run_for(1s);
  REQUIRE(leader.ends.size() == 1);
  CHECK(leader.ends[0] == Errc::io_error);
  CHECK(leader.ends[0].injected);
  finish(cluster);
}

TEST_CASE(
    "quorum node: a full disk stops the node, which resumes with all acknowledged entries once "
    "there is space") {
  const int voters = GENERATE(1, 3);
  Cluster cluster({}, {.voters = voters});
  const Cluster::Machine& leader = await_leader(cluster);
  cluster.world().run_for(500ms);
  REQUIRE(cluster.oracle().acknowledged_count() > 20);
  cluster.world().disk(leader.sim).capacity_bytes = cluster.world().disk_used_bytes(leader.sim);
  REQUIRE(cluster.run_until([&] { return !leader.ends.empty(); }, 2s));
  CHECK(leader.ends.front() == Errc::no_space);
  cluster.world().run_for(2s);  // The node restarts and fails again.
  cluster.world().disk(leader.sim).capacity_bytes = 0;
  finish(cluster);
}

TEST_CASE("quorum node: a node can be stopped in the middle of a write, and resumes where it was") {
  Cluster cluster({}, {.voters = 1});
  for (int i = 0; i < 20; ++i) {
    await_leader(cluster);
    cluster.call(0, [&](Env& env, Node& node) {
      REQUIRE(node.propose({command_of(cluster.oracle().next_id())}).rejection ==
              raft::Rejection::none);
      env.tasks.cancel_all();
    });
    REQUIRE(cluster.run_until(
        [&] { return cluster.machine(0).ends.size() > static_cast<std::size_t>(i); }, 1s));
    CHECK(cluster.machine(0).ends.back() == Errc::cancelled);
  }
  finish(cluster);
}

TEST_CASE(
    "quorum node: a voter that was wiped comes back as an observer, and becomes a voter again "
    "under load") {
  Cluster cluster({}, {.voters = 3, .snapshot_after_bytes = 3000});
  const raft::ReplicaKey before = await_leader(cluster).key;
  const auto i = static_cast<std::size_t>(before.node.value() - 1);
  cluster.world().run_for(2s);
  cluster.world().kill(cluster.machine(i).sim);
  cluster.wipe(i);
  cluster.world().restart(cluster.machine(i).sim, 1s);
  cluster.world().run_for(5s);
  REQUIRE(cluster.machine(i).node != nullptr);
  CHECK_FALSE(cluster.machine(i).node->core().is_voter());
  CHECK(await_leader(cluster).node->core().voters().contains(before));
  CHECK(cluster.oracle().end() - cluster.machine(i).node->applied() < 20);
  cluster.want_voters({0, 1, 2});
  REQUIRE(cluster.run_until([&] { return cluster.has_wanted_voters(); }, 5s));
  CHECK(cluster.machine(i).node->core().is_voter());
  finish(cluster);
}

TEST_CASE("quorum node: a node of another cluster is ignored") {
  Cluster cluster({}, {.voters = 3, .observers = 1});
  const std::size_t outsider = cluster.add_observer(true);
  cluster.machine(outsider).cluster_id = "another";
  const raft::Term term = await_leader(cluster).node->core().term();
  cluster.world().run_for(5s);
  CHECK(cluster.machine(outsider).node->applied() == raft::Index());
  CHECK(cluster.machine(outsider).node->core().term() == raft::Term());
  CHECK(await_leader(cluster).node->core().term() == term);
}

TEST_CASE(
    "quorum node: a node that was down during a change of all voters learns of the new ones from "
    "the old ones") {
  Cluster cluster({}, {.voters = 1, .observers = 4});
  await_leader(cluster);
  cluster.world().run_for(1s);
  const std::size_t asleep = 2;
  cluster.world().kill(cluster.machine(asleep).sim);
  cluster.want_voters({1, 3});
  REQUIRE(cluster.run_until([&] { return cluster.has_wanted_voters(); }, 10s));
  cluster.world().restart(cluster.machine(asleep).sim, 1ms);
  finish(cluster);
}

TEST_CASE(
    "quorum node: observers follow a new leader within three heartbeats, however the old leader "
    "was lost") {
  enum class End : std::uint8_t { frozen, cut_off, killed };
  const raft::Config raft = raft_config(300ms);
  for (const End end : {End::frozen, End::cut_off, End::killed}) {
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      CAPTURE(static_cast<int>(end), seed);
      sim::Options options;
      options.seed = seed;
      Cluster cluster(options, {.voters = 3, .observers = 4, .raft = raft, .workload = false});
      const Cluster::Machine& old = await_leader(cluster);
      cluster.world().run_for(2s);
      const raft::Term term = old.node->core().term();
      std::vector<sim::NodeId> others;
      for (const Cluster::Machine& machine : cluster.machines()) {
        if (&machine != &old) others.push_back(machine.sim);
      }
      if (end == End::frozen) cluster.world().pause(old.sim);
      if (end == End::cut_off) cluster.world().partition({old.sim}, others);
      if (end == End::killed) cluster.world().kill(old.sim);
      const auto knows = [&](const Cluster::Machine& machine) {
        return &machine == &old ||
               (machine.node->core().term() > term && machine.node->core().leader().has_value());
      };
      REQUIRE(cluster.run_until(
          [&] { return std::ranges::count_if(cluster.machines(), knows) > 1; }, 10s));
      cluster.world().run_for(3 * raft.heartbeat_interval);
      CHECK(std::ranges::all_of(cluster.machines(), knows));
    }
  }
}

TEST_CASE("quorum node: a hundred observers cost little more than their heartbeats") {
  sim::Options options;
  options.trace_keep = sim::TraceKeep::none;
  Cluster cluster(options,
                  {.voters = 3, .observers = 100, .raft = raft_config(1s), .workload = false});
  const raft::Term term = await_leader(cluster).node->core().term();
  cluster.world().run_for(2s);
  const std::uint64_t before = cluster.world().event_count();
  cluster.world().run_for(10s);
  // There are 51 heartbeats to each of 102 nodes, plus the responses. Each message takes about a
  // dozen network events.
  CHECK(cluster.world().event_count() - before < 150000);
  CHECK(await_leader(cluster).node->core().term() == term);
  finish(cluster);
}
