// Tests when empty containers found a cluster, with a model in which a round has many steps.
#include "base/random.h"
#include "broker/founding/inquiry.h"
#include "broker/founding/roster.h"
#include "broker/node/format.h"
#include "catch2.h"

namespace faultline::founding {
namespace {

const Voters three{{1, {"a", 1}}, {2, {"b", 1}}, {3, {"c", 1}}};

Standing new_node(std::int32_t id, std::uint64_t directory = 0) {
  return {.key = replica_key(id, Uuid::of(static_cast<std::uint64_t>(id), directory))};
}

struct ModelNode {
  Standing own;
  std::int32_t asked = 0;
  std::map<std::int32_t, Standing> responses{};
};
using ModelNodes = std::map<std::int32_t, ModelNode>;

/// Asks one more voter, or ends the round. Each node's settings call the node itself `localhost`.
void advance(ModelNodes& nodes, std::int32_t id, bool is_lost) {
  ModelNode& node = nodes.at(id);
  if (node.own.phase != Standing::Phase::empty) return;
  if (++node.asked == id) ++node.asked;
  if (nodes.contains(node.asked)) {
    if (!is_lost)
      node.responses[node.asked] = *decode_standing(encode_standing(nodes.at(node.asked).own));
    return;
  }
  Voters listed = three;
  listed[id].host = "localhost";
  const Decision decision = decide(listed, node.own, node.responses);
  node = {node.own};
  node.own.first_voters = decision.first_voters;
  node.own.cluster_id = decision.cluster_id;
  if (decision.kind == Decision::Kind::found) node.own.phase = Standing::Phase::formatted;
}

/// Returns the number of formatted nodes, or -1 if two of them differ.
int agreeing_founders(const ModelNodes& nodes) {
  const Standing* first = nullptr;
  int count = 0;
  for (const auto& [id, node] : nodes) {
    if (node.own.phase == Standing::Phase::empty) continue;
    if (count++ == 0) first = &node.own;
    if (node.own.first_voters != first->first_voters || node.own.cluster_id != first->cluster_id)
      return -1;
  }
  return count;
}

TEST_CASE("containers never hold two foundings, and a majority founds after one lost disk") {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed);
    RandomStream random = RandomSource(seed).stream("model");
    ModelNodes nodes{{1, {new_node(1)}}, {2, {new_node(2)}}, {3, {new_node(3)}}};
    std::uint64_t emptied = 0;
    for (int step = 0; step < 60; ++step) {
      const auto id = static_cast<std::int32_t>(random.between(1, 3));
      if (random.chance({1, 25})) nodes.at(id) = {new_node(id, ++emptied)};
      advance(nodes, id, random.chance({1, 10}));
      REQUIRE(agreeing_founders(nodes) >= 0);
    }
    for (int step = 0; step < 45; ++step) advance(nodes, 1 + step % 3, false);
    REQUIRE(agreeing_founders(nodes) >= (emptied <= 1 ? 2 : 1));
  }
}

TEST_CASE("an empty container proposes nothing beside a voter that is silent or has data") {
  CHECK(decide(three, new_node(1), {{2, new_node(2)}}).first_voters.empty());
  Standing third = new_node(3);
  third.phase = GENERATE(Standing::Phase::has_remains, Standing::Phase::formatted);
  const Decision decision = decide(three, new_node(1), {{2, new_node(2)}, {3, third}});
  CHECK(decision.kind == Decision::Kind::wait);
  CHECK(decision.first_voters.empty());
  CHECK(decision.why.starts_with("node 3 has the data of a cluster"));
}

TEST_CASE("an empty container joins a leader, unless the cluster has another id") {
  const Standing running{Standing::Phase::has_leader, new_node(2).key, "shop"};
  Standing own = new_node(GENERATE(1, 4));
  CHECK(decide(three, own, {{2, running}}).kind == Decision::Kind::join);
  CHECK(decide(three, own, {{2, running}}).cluster_id == "shop");
  own.cluster_id = "bank";
  CHECK(decide(three, own, {{2, running}}).kind == Decision::Kind::refuse);
}

TEST_CASE("the first broker of a ZooKeeper votes, and then the first three that are not replaced") {
  Roster roster{"shop", {}};
  const auto add = [&](std::uint64_t volume) {
    const std::int32_t id = roster.generated_id(Uuid::of(1, volume), {});
    roster.put({id, {"a", 1}, {"a", 2}});
    roster.volumes[id] = {Uuid::of(1, volume), 1};
    return id;
  };
  for (const std::uint64_t volume : {1U, 2U, 1U, 3U}) {
    add(volume);
    CHECK(roster.voters().size() == (roster.brokers.size() < 3 ? 1 : 3));
  }

  // No id is given away, although no broker runs and the address is the same.
  roster.volumes[1002].is_replaced = true;
  CHECK(add(4) == 1004);
  CHECK(!roster.voters().contains(1002));
  const Result<SavedRoster> saved =
      decode_saved_roster(encode_saved_roster({Uuid::of(1, 4), roster}));
  CHECK((saved->roster == roster));

  CHECK(roster.witnesses().empty());

  CHECK(add(2) == 1002);
  CHECK(!roster.voters().contains(1002));
  CHECK(roster.witnesses().contains(1002));
  CHECK(decode_roster("0 shop\n1 a:1\n").has_error());
}

TEST_CASE("a generation that ZooKeeper has lost comes back from any broker that knows it") {
  const Uuid volume = Uuid::of(1, 1);
  Roster restored{"shop", {}, 0, {{1, {volume, 3}}}};
  CHECK(!restored.is_older_copy(1, {volume, 3}));
  restored.merge({"shop", {{2, {"b", 1}, {"b", 2}}}, 0, {{1, {volume, 7}}}});
  CHECK(restored.find(2) != nullptr);
  CHECK(restored.is_older_copy(1, {volume, 3}));
  CHECK(!restored.is_older_copy(1, {Uuid::of(1, 2), 0}));
}

}  // namespace
}  // namespace faultline::founding
