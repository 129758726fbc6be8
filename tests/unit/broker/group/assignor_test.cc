// Tests the assignors on examples and on random problems.
#include <algorithm>
#include <set>

#include "base/random.h"
#include "broker/coordinator/group/assignor.h"
#include "catch2.h"

namespace faultline::group {
namespace {

AssignmentProblem random_problem(RandomStream& random, std::uint32_t subscriptions) {
  AssignmentProblem problem;
  problem.subscriptions.resize(subscriptions);
  problem.members.resize(subscriptions + random.below(6));
  for (std::uint32_t i = 0; i < problem.members.size(); ++i)
    problem.members[i].subscription = i % subscriptions;
  for (std::uint32_t topic = 0; topic < 6; ++topic) {
    problem.partition_counts.push_back(static_cast<std::uint32_t>(random.between(1, 9)));
    for (std::uint32_t i = 0; i < subscriptions; ++i) {
      if (i == topic % subscriptions || random.chance({1, 4}))
        problem.subscriptions[i].push_back(topic);
    }
    for (std::uint32_t index = 0; index < problem.partition_counts.back(); ++index) {
      const std::size_t among = 1 + random.below(problem.members.size());
      if (random.chance({3, 4}))
        problem.members[random.below(among)].previous.push_back({topic, index});
    }
  }
  return problem;
}

bool subscribes(const AssignmentProblem& problem, std::size_t member, std::uint32_t topic) {
  return std::ranges::count(problem.subscriptions[problem.members[member].subscription], topic) > 0;
}

void require_one_subscriber_each(const AssignmentProblem& problem,
                                 const std::vector<Share>& shares) {
  std::set<NumberedPartition> left;
  for (std::uint32_t topic = 0; topic < problem.partition_counts.size(); ++topic) {
    for (std::uint32_t index = 0; index < problem.partition_counts[topic]; ++index)
      left.insert({topic, index});
  }
  for (std::size_t member = 0; member < shares.size(); ++member) {
    for (const NumberedPartition& partition : shares[member])
      REQUIRE((subscribes(problem, member, partition.topic) && left.erase(partition) == 1));
  }
  REQUIRE(left.empty());
}

}  // namespace

TEST_CASE(
    "assignors: range assigns consecutive partitions, longer ranges first, and aligns topics of "
    "equal size") {
  const AssignmentProblem problem{{3, 3}, {{0, 1}}, {{0, {}}, {0, {}}}};
  CHECK(assign_range(problem) ==
        std::vector<Share>{{{0, 0}, {0, 1}, {1, 0}, {1, 1}}, {{0, 2}, {1, 2}}});
}

TEST_CASE(
    "assignors: each partition gets one subscriber, and no chain of transfers improves the uniform "
    "assignor's balance") {
  RandomStream random(1);
  for (std::uint32_t round = 0; round < 1000; ++round) {
    const AssignmentProblem problem = random_problem(random, 1 + round % 7);
    require_one_subscriber_each(problem, assign_range(problem));
    const std::vector<Share> shares = assign_uniform(problem);
    require_one_subscriber_each(problem, shares);
    for (std::size_t giver = 0; giver < shares.size(); ++giver) {
      std::vector<std::size_t> reached{giver};
      for (std::size_t i = 0; i < reached.size(); ++i) {
        REQUIRE(shares[reached[i]].size() + 1 >= shares[giver].size());
        for (std::size_t taker = 0; taker < shares.size(); ++taker) {
          const auto wanted = [&](NumberedPartition partition) {
            return subscribes(problem, taker, partition.topic);
          };
          if (std::ranges::count(reached, taker) == 0 &&
              std::ranges::any_of(shares[reached[i]], wanted))
            reached.push_back(taker);
        }
      }
    }
  }
}

TEST_CASE(
    "assignors: with identical subscriptions, the uniform assignor moves as few partitions as "
    "balance allows") {
  RandomStream random(2);
  for (int round = 0; round < 1000; ++round) {
    const AssignmentProblem problem = random_problem(random, 1);
    const std::vector<Share> shares = assign_uniform(problem);
    std::vector<std::ptrdiff_t> had, has;
    std::ptrdiff_t kept = 0;
    for (std::size_t i = 0; i < shares.size(); ++i) {
      had.push_back(std::ssize(problem.members[i].previous));
      has.push_back(std::ssize(shares[i]));
      for (const NumberedPartition& partition : shares[i])
        kept += std::ranges::count(problem.members[i].previous, partition);
    }
    std::ranges::sort(had);
    std::ranges::sort(has);
    std::ptrdiff_t most = 0;
    for (std::size_t i = 0; i < had.size(); ++i) most += std::min(had[i], has[i]);
    REQUIRE(kept == most);
  }
}

TEST_CASE("uniform: a previous partition is dropped if it is gone or has another owner") {
  const AssignmentProblem problem{{2}, {{0}}, {{0, {{0, 1}}}, {0, {{0, 1}, {0, 2}}}}};
  CHECK(assign_uniform(problem) == std::vector{Share{{0, 1}}, Share{{0, 0}}});
}

}  // namespace faultline::group
