// The rules for a settled group, on sampled right assignments and on one mistake in each.
#include "checkers/invariants/groups/settled_group.h"

#include <algorithm>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/random.h"
#include "catch2.h"

namespace faultline::checkers {
namespace {

using SettledType = SettledGroup::Type;
using SettledMember = SettledGroup::Member;
using SettledVariants = std::set<std::string>;

SettledVariants variants_in(const SettledGroup& group) {
  SettledVariants variants;
  for (const Finding& finding : check_settled_group(group))
    CHECK(variants.insert(finding.variant).second);
  return variants;
}

std::vector<SettledMember*> subscribers_in(SettledGroup& group, const std::string& topic) {
  std::vector<SettledMember*> subscribers;
  for (SettledMember& member : group.members) {
    if (member.topics.contains(topic)) subscribers.push_back(&member);
  }
  return subscribers;
}

// All members ask for the group's assignor. Only the ranges of a consumer group are in order.
SettledGroup sample_right_group(RandomStream& random, SettledType type,
                                const std::string& assignor) {
  SettledGroup group{"g", type, assignor};
  const std::vector<std::string> topics{"a", "b", "c"};
  for (auto i = random.below(4) + 1; i > 0; --i) {
    SettledMember& member = group.members.emplace_back("m" + std::to_string(i));
    if (type != SettledType::share) member.assignors = {assignor};
    for (const std::string& topic : topics) {
      if (random.chance({2, 3})) member.topics.insert(topic);
    }
  }

  for (const std::string& topic : topics) {
    const std::vector<SettledMember*> subscribers = subscribers_in(group, topic);
    const auto count = random.below(7) + 1;
    for (std::uint64_t i = 0; i < count; ++i) {
      const TopicPartition partition{topic, static_cast<std::int32_t>(i)};
      group.partitions.insert(partition);
      if (subscribers.empty()) continue;
      const bool has_ranges = type == SettledType::consumer && assignor == "range";
      SettledMember& owner = *subscribers[has_ranges ? i * subscribers.size() / count
                                                     : random.below(subscribers.size())];
      owner.owned.insert(partition);
      owner.described.insert(partition);
    }
  }
  return group;
}

// Calls `check` with 600 right groups. It returns whether it could make its mistake, which must be
// common.
template <class Check>
void for_right_groups(Check check) {
  int tried = 0;
  for (std::uint64_t seed = 0; seed < 600; ++seed) {
    INFO("seed " << seed);
    RandomStream random(seed);
    const auto type = static_cast<SettledType>(seed % 3);
    SettledGroup group = sample_right_group(random, type, seed % 2 == 0 ? "range" : "other");
    REQUIRE(variants_in(group).empty());
    const std::vector<TopicPartition> all(group.partitions.begin(), group.partitions.end());
    tried += check(group, random.pick(std::span(all)), random) ? 1 : 0;
  }
  CHECK(tried > 20);
}

TEST_CASE("settled group: a partition needs an owner exactly if its topic has a subscriber") {
  for_right_groups([](SettledGroup& group, const TopicPartition& partition, RandomStream&) {
    for (SettledMember& member : group.members) member.owned.erase(partition);
    const bool is_wanted = !subscribers_in(group, partition.topic).empty();
    CHECK(variants_in(group) == (is_wanted ? SettledVariants{"unowned"} : SettledVariants{}));
    return is_wanted;
  });
}

TEST_CASE("settled group: only a share group may give a partition to several members") {
  for_right_groups([](SettledGroup& group, const TopicPartition& partition, RandomStream&) {
    const std::vector<SettledMember*> subscribers = subscribers_in(group, partition.topic);
    for (SettledMember* member : subscribers) member->owned.insert(partition);
    const bool is_wrong = subscribers.size() > 1 && group.type != SettledType::share;
    CHECK(variants_in(group) == (is_wrong ? SettledVariants{"two-owners"} : SettledVariants{}));
    return is_wrong;
  });
}

TEST_CASE("settled group: neither a member nor its coordinator keeps a topic that it has left") {
  for_right_groups([](SettledGroup& group, const TopicPartition& partition, RandomStream& random) {
    SettledMember& member = group.members.front();
    if (member.topics.contains(partition.topic)) return false;
    (random.chance({1, 2}) ? member.owned : member.described).insert(partition);
    CHECK(variants_in(group) == SettledVariants{"kept"});
    return true;
  });
}

TEST_CASE("settled group: the assignor is the first possible choice of a member that has a say") {
  for_right_groups([](SettledGroup& group, const TopicPartition&, RandomStream& random) {
    if (group.type == SettledType::share) return false;
    const bool is_classic = group.type == SettledType::classic;
    int for_it = 0;
    int against_it = 0;
    bool all_have_rival = true;
    for (SettledMember& member : group.members) {
      member.is_classic = is_classic || random.chance({1, 4});
      const auto choice = random.below(3);
      if (choice == 0) member.assignors = {"rival", group.assignor};
      if (choice == 1) member.assignors = {group.assignor, "rival"};
      if (choice == 2 && !member.is_classic) member.assignors.clear();
      all_have_rival = all_have_rival && choice != 2;
      if (member.assignors.empty() || member.is_classic != is_classic) continue;
      ++(choice == 0 ? against_it : for_it);
    }
    const bool is_wrong = for_it == 0 && against_it > 0 && (!is_classic || all_have_rival);
    CHECK(variants_in(group) == (is_wrong ? SettledVariants{"assignor"} : SettledVariants{}));
    return is_wrong;
  });
}

TEST_CASE("settled group: a coordinator that names the assignor range gives even ranges") {
  for_right_groups([](SettledGroup& group, const TopicPartition& partition, RandomStream& random) {
    const std::vector<SettledMember*> subscribers = subscribers_in(group, partition.topic);
    if (subscribers.size() < 2) return false;
    // One member gets all partitions of the topic, or the members get them in turn.
    const bool in_turn = random.chance({1, 2});
    std::size_t count = 0;
    for (const TopicPartition& one : group.partitions) {
      if (one.topic != partition.topic) continue;
      for (SettledMember* member : subscribers) member->owned.erase(one);
      subscribers[in_turn ? count % subscribers.size() : 0]->owned.insert(one);
      ++count;
    }
    const bool is_wrong = group.type == SettledType::consumer && group.assignor == "range" &&
                          count > (in_turn ? subscribers.size() : 1);
    CHECK(variants_in(group) == (is_wrong ? SettledVariants{"no-ranges"} : SettledVariants{}));
    return is_wrong;
  });
}

}  // namespace
}  // namespace faultline::checkers
