// Tests which histories conflict, which node is then excluded, and what a forced recovery writes.
// The model test checks at every message that no two logs conflict within the fault model.
#include "quorum/raft/history.h"

#include "catch2.h"
#include "quorum/raft/core.h"
#include "quorum/raft/other_histories.h"

using namespace faultline;
using namespace faultline::raft;

namespace {

ReplicaKey replica(int node) {
  return {NodeId(node), {.high = 0, .low = 100 + static_cast<std::uint64_t>(node)}};
}

VoterSet voters_up_to(int count) {
  std::vector<Voter> voters;
  for (int node = 1; node <= count; ++node) voters.push_back({replica(node), "host"});
  return VoterSet(std::move(voters));
}

/// A log that leaders extend.
struct GrowingLog {
  Recovered disk = Recovered::bootstrap(voters_up_to(3));

  Position last() const { return disk.entries.back().at; }

  /// A new leader appends its first entry and `commands` more.
  GrowingLog& lead(int term, std::uint64_t process, int commands = 0) {
    disk.hard_state.term = Term(term);
    disk.entries.push_back({{Term(term), next_after(last().index)},
                            NewLeader{NodeId(1), Incarnation::of(0, process)}});
    return append(commands);
  }

  GrowingLog& append(int commands) {
    for (int i = 0; i < commands; ++i)
      disk.entries.push_back({{last().term, next_after(last().index)}, Command()});
    return *this;
  }

  GrowingLog& commit() {
    disk.commit = {last(), last().term};
    return *this;
  }

  /// Returns the history that the node reports after a restart.
  History history() const { return Core({}, replica(1), disk, RandomStream(1), Time()).history(); }

  /// Returns the history after a snapshot has replaced all entries. An older version of the program
  /// writes no lineage into the snapshot.
  History after_snapshot(bool has_lineage) const {
    Recovered compacted{disk.hard_state, {.last = last(), .voters = voters_up_to(3)}, {}};
    if (has_lineage) compacted.snapshot.lineage = *history().lineage;
    return Core({}, replica(1), compacted, RandomStream(1), Time()).history();
  }
};

std::optional<Divergence> compared(const History& one, const History& other) {
  REQUIRE(find_divergence(one, other) == find_divergence(other, one));
  return find_divergence(one, other);
}

/// Extends the log by a random number of entries and terms, and commits it. Adds at least one
/// entry.
void grow(GrowingLog& log, RandomStream& random, bool needs_election) {
  if (!needs_election) log.append(static_cast<int>(random.between(1, 5)));
  for (std::int64_t terms = random.between(needs_election ? 1 : 0, 4); terms > 0; --terms)
    log.lead(log.last().term.value() + static_cast<int>(random.between(1, 2)), random.next(),
             static_cast<int>(random.below(6)));
  log.commit();
}

}  // namespace

TEST_CASE("history: two separately founded quorums diverge, even if their terms are equal") {
  const int term = GENERATE(1, 2, 7);
  const GrowingLog old = GrowingLog().lead(1, 11, 5).commit();
  CHECK(compared(old.history(), GrowingLog().lead(term, 22, 9).commit().history()) ==
        Divergence::founding);
  CHECK(compared(old.history(), GrowingLog().lead(term, 22).history()) == Divergence::founding);
}

TEST_CASE("history: a founding that was never committed is replaced like any other entry") {
  CHECK(!compared(GrowingLog().lead(1, 11).history(),
                  GrowingLog().lead(2, 22, 3).commit().history()));
}

TEST_CASE("history: nodes that were formatted with different voters diverge before any election") {
  CHECK(compared(GrowingLog().history(),
                 GrowingLog{Recovered::bootstrap(voters_up_to(2))}.history()) ==
        Divergence::founding);
}

TEST_CASE("history: an empty node and a node that was only formatted fit a running quorum") {
  const History running = GrowingLog().lead(1, 11, 5).lead(4, 12).commit().history();
  CHECK(!compared(running, GrowingLog{Recovered()}.history()));
  CHECK(!compared(running, GrowingLog().history()));
}

TEST_CASE("history: a later leader may replace entries that were not committed, and no others") {
  const GrowingLog backup = GrowingLog().lead(1, 11, 5).commit();
  const History restored = GrowingLog(backup).lead(2, 22).history();
  CHECK(!compared(GrowingLog(backup).append(3).history(), restored));
  CHECK(compared(GrowingLog(backup).append(3).commit().history(), restored) == Divergence::commits);
}

TEST_CASE("history: two leaders of one term diverge before either has committed") {
  const GrowingLog backup = GrowingLog().lead(1, 11, 5).commit();
  CHECK(compared(GrowingLog(backup).lead(2, 21).history(),
                 GrowingLog(backup).lead(2, 22).history()) == Divergence::leaders);
}

TEST_CASE(
    "history: a snapshot from an older version is compatible with its own quorum, but not with a "
    "newly founded quorum") {
  GrowingLog upgraded;
  upgraded.disk.entries.push_back(
      {{Term(1), Index(2)}, NewLeader{NodeId(1), {.high = 0, .low = 101}}});
  const History lagging = upgraded.append(2).commit().history();
  const History compacted = upgraded.append(5).commit().after_snapshot(false);
  CHECK(!compared(compacted, lagging));
  CHECK(!compared(compacted, upgraded.lead(2, 12, 3).commit().history()));
  CHECK(compared(compacted, GrowingLog().lead(1, 22, 20).commit().history()) ==
        Divergence::founding);
}

TEST_CASE(
    "history: a backup is compatible with any log that extends it, but two different extensions "
    "diverge") {
  RandomStream random(1);
  for (int round = 0; round < 2000; ++round) {
    GrowingLog backup;
    grow(backup, random, true);
    GrowingLog survivor = backup;
    grow(survivor, random, random.chance({1, 2}));
    GrowingLog restored = backup;
    grow(restored, random, true);

    const auto shown = [&](const GrowingLog& log) {
      return random.chance({1, 2}) ? log.history() : log.after_snapshot(true);
    };
    REQUIRE(!compared(shown(backup), shown(survivor)));
    REQUIRE(compared(shown(restored), shown(survivor)));
  }
}

TEST_CASE("history: a lineage drops old terms, and keeps its founder") {
  Lineage lineage;
  for (int term = 1; term <= 3000; ++term)
    add_term(lineage,
             {{Term(term), Index(term + 1)},
              NewLeader{NodeId(1), Incarnation::of(0, term == 1 ? 11 : 12)}},
             Index(term));
  CHECK(lineage.terms.size() == lineage_terms_max);
  const History old{std::make_shared<Lineage>(lineage), Index(3001), Index(3000), Term(3000)};
  CHECK(!compared(old, GrowingLog().lead(1, 11).commit().history()));
  CHECK(compared(old, GrowingLog().lead(1, 22).commit().history()) == Divergence::founding);
}

TEST_CASE(
    "history: a node is excluded if conflicting nodes deny it a majority of its voters, or are a "
    "majority of the voters that a recovery has replaced") {
  const auto [voters, configured, others, is_left_out] =
      GENERATE(table<int, int, int, bool>({{3, 3, 1, false},
                                           {3, 3, 2, true},
                                           {2, 2, 1, true},
                                           {4, 4, 1, false},
                                           {4, 4, 2, true},
                                           {5, 5, 2, false},
                                           {5, 5, 3, true},
                                           {1, 2, 1, false},
                                           {1, 3, 1, false},
                                           {1, 3, 2, true}}));
  std::set<NodeId> named;
  for (int node = 1; node <= configured; ++node) named.insert(NodeId(node));
  const VoterSet replaced = configured > voters ? voters_up_to(configured) : VoterSet();
  const bool is_at_address = GENERATE(false, true);
  OtherHistories seen;
  for (int node = 2; node < 2 + others; ++node)
    seen.add(NodeId(node), {Divergence::founding, Time(), is_at_address});
  CHECK(seen.outnumber(voters_up_to(voters), replaced, named) == (is_left_out && is_at_address));
  seen.expire(Time(1s));
  CHECK(!seen.outnumber(voters_up_to(voters), replaced, named));
}

TEST_CASE("history: nodes that are not members exclude no node") {
  OtherHistories seen;
  for (const int node : {4, 5, 6}) seen.add(NodeId(node), {Divergence::founding, Time(), true});
  const std::set<NodeId> retired{NodeId(4), NodeId(5), NodeId(6)};
  CHECK(!seen.outnumber(voters_up_to(3), {}, retired));

  // Replaced voters count until the quorum has grown and the settings have dropped them.
  const VoterSet replaced({{replica(1), ""}, {replica(4), ""}, {replica(5), ""}});
  CHECK(seen.outnumber(voters_up_to(1), replaced, {}));
  CHECK(seen.outnumber(voters_up_to(3), replaced, retired));
  CHECK(!seen.outnumber(voters_up_to(3), replaced, {}));
}

TEST_CASE(
    "history: the replaced voters outlast a second recovery and a snapshot, until they vote") {
  Recovered disk = GrowingLog().lead(1, 11, 5).commit().disk;
  const auto open = [&](std::uint64_t incarnation) {
    const Config config{.bootstrap = {}, .incarnation = Incarnation::of(0, incarnation)};
    return Core(config, replica(3), disk, RandomStream(1), Time());
  };
  CHECK(open(30).replaced_voters().empty());

  for (const std::uint64_t incarnation : {31u, 32u}) {
    Core survivor = open(incarnation);
    survivor.start();
    const Writes writes = survivor.force_sole_voter().writes;
    disk.hard_state = *writes.hard_state;
    disk.entries.insert(disk.entries.end(), writes.append.begin(), writes.append.end());
    CHECK(open(33).replaced_voters() == voters_up_to(3));
  }

  Core leader = open(34);
  leader.start();
  for (Effects effects = leader.step(Time(), Tick{}); effects.writes.sequence != 0;)
    effects = leader.step(Time(), Persisted{effects.writes.sequence});
  disk.snapshot = leader.describe_snapshot(leader.commit_index(), 1);
  disk.entries.clear();
  CHECK(open(35).replaced_voters() == voters_up_to(3));

  Position last = disk.snapshot.last;
  const auto change_to = [&](int other) {
    last.index = next_after(last.index);
    disk.entries.push_back(
        {last, VotersChanged{VoterSet({{replica(3), ""}, {replica(other), ""}})}});
    return open(36).replaced_voters();
  };
  CHECK(change_to(4) == voters_up_to(3));
  CHECK(change_to(2).empty());  // Node 1 alone is no majority of the old voters.
  CHECK(change_to(4).empty());
}

TEST_CASE(
    "history: a forced recovery keeps the log, and diverges only from survivors with more "
    "entries") {
  GrowingLog log = GrowingLog().lead(1, 11, 5).commit().append(2);
  Core survivor({.bootstrap = {}, .incarnation = Incarnation::of(0, 33)}, replica(3), log.disk,
                RandomStream(1), Time());
  survivor.start();
  const Effects effects = survivor.force_sole_voter();

  CHECK(effects.writes.append.size() == 2);
  CHECK(survivor.voters() == VoterSet({{replica(3), "host"}}));
  CHECK(!compared(survivor.history(), log.commit().history()));
  CHECK(was_recovered_after(survivor.history(), log.history()));
  CHECK(!was_recovered_after(survivor.history(), survivor.history()));
  CHECK(compared(survivor.history(), log.append(1).commit().history()) == Divergence::commits);
}

TEST_CASE(
    "history: a log contains an entry's id exactly if it has grown from the log that had it") {
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    RandomStream random(seed);
    std::uint64_t processes = 0;
    const auto grow = [&](GrowingLog& log) {
      for (std::int64_t terms = random.between(1, 3); terms > 0; --terms) {
        const auto term = static_cast<int>(log.last().term.value() + random.between(1, 2));
        log.lead(term, ++processes, static_cast<int>(random.between(0, 3)));
      }
    };
    GrowingLog original;
    grow(original);
    GrowingLog restored = original;
    const Index backed_up = original.last().index;
    original.append(static_cast<int>(random.between(0, 3)));
    grow(original);
    grow(restored);

    const History mine = original.commit().history();
    const History other = restored.commit().history();
    for (const Entry& entry : original.disk.entries) {
      if (entry.at.term == Term()) continue;
      const EntryId id = identify(*mine.lineage, entry.at);
      INFO("seed " << seed << ", entry " << to_string(entry.at));
      REQUIRE(contains(*mine.lineage, mine.last, id));
      REQUIRE(!contains(*mine.lineage, Index(entry.at.index.value() - 1), id));
      REQUIRE(contains(*other.lineage, other.last, id) == (entry.at.index <= backed_up));
    }
  }
}
