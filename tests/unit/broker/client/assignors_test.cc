#include "broker/client/consumer/assignors.h"

#include <algorithm>

#include "base/random.h"
#include "catch2.h"

using namespace faultline;
using namespace faultline::client;

TEST_CASE(
    "assignors: only subscribers get ranges, which are consecutive with the longer ones first") {
  const std::vector<Subscriber> members{{{"a"}, {}, -1}, {{"a", "b"}, {}, -1}, {{"gone"}, {}, -1}};
  const std::vector<PartitionSet> expected{{{"a", 0}, {"a", 1}}, {{"a", 2}, {"b", 0}}, {}};
  CHECK(assign_ranges(members, {{"a", 3}, {"b", 1}, {"gone", 0}}) == expected);
}

TEST_CASE("assignors: if two members claim a partition, the newer generation wins") {
  const std::vector<Subscriber> members{{{"a"}, {{"a", 0}}, 3}, {{"a"}, {{"a", 0}}, 5}};
  const std::vector<PartitionSet> expected{{{"a", 1}}, {{"a", 0}}};
  CHECK(assign_cooperatively(members, {{"a", 2}}) == expected);
}

TEST_CASE(
    "assignors: a cooperative group is balanced after two generations, and no partition moves "
    "within one") {
  RandomStream random = RandomSource(1).stream("members");
  for (int round = 0; round < 300; ++round) {
    const auto count = static_cast<std::int32_t>(random.below(20));
    std::vector<Subscriber> members(1 + random.below(6), {{"a"}, {}, 1});
    for (std::int32_t i = 0; i < count; ++i) {
      if (const std::uint64_t owner = random.below(4); owner < members.size())
        members[owner].owned.insert({"a", i});
    }
    for (int generation = 0; generation < 2; ++generation) {
      const std::vector<PartitionSet> given = assign_cooperatively(members, {{"a", count}});
      std::map<TopicPartition, std::size_t> holders;
      for (std::size_t i = 0; i < members.size(); ++i) {
        members[i].owned.insert(given[i].begin(), given[i].end());
        for (const TopicPartition& partition : members[i].owned)
          REQUIRE(holders.emplace(partition, i).second);
        members[i].owned = given[i];
      }
    }
    std::int64_t all = 0;
    for (const Subscriber& member : members) all += std::ssize(member.owned);
    REQUIRE(all == count);
    const auto [least, most] = std::ranges::minmax(
        members, {}, [](const Subscriber& member) { return member.owned.size(); });
    REQUIRE(most.owned.size() - least.owned.size() <= 1);
  }
}
