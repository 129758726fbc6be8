// The uniform assignor works in three passes. First, members keep the previous partitions that they
// still subscribe to. Second, each free partition goes to the subscriber with the fewest
// partitions. Third, the assignor moves partitions from the member with the most partitions to a
// member with at least two fewer, if necessary along a chain of members. When no such chain is left
// the balance is the best possible (Harvey, Ladner, Lovász, Tamir: "Semi-matchings for bipartite
// graphs and load balancing", 2006).
//
// If all members subscribe alike, the fewest possible partitions move. The work is bounded: where
// mixed subscriptions need more, the next assignment improves the balance.
#include <algorithm>
#include <functional>
#include <numeric>
#include <optional>
#include <queue>
#include <set>
#include <utility>

#include "broker/coordinator/group/assignor.h"

namespace faultline::group {
namespace {

class UniformAssignor {
 public:
  explicit UniformAssignor(const AssignmentProblem& problem)
      : problem_(problem),
        subscriptions_of_(problem.partition_counts.size()),
        shares_(problem.members.size()),
        ranks_(problem.subscriptions.size()),
        lightest_(problem.subscriptions.size()),
        topic_seen_(problem.partition_counts.size()),
        subscription_seen_(problem.subscriptions.size()),
        reached_by_(problem.subscriptions.size()) {
    for (std::uint32_t i = 0; i < problem.subscriptions.size(); ++i) {
      for (const std::uint32_t topic : problem.subscriptions[i])
        subscriptions_of_[topic].push_back(i);
    }
  }

  std::vector<Share> assign() && {
    const std::vector<std::vector<bool>> kept = keep_previous();
    for (const std::uint32_t topic : scarce_topics_first()) hand_out(topic, kept[topic]);
    balance();
    return std::move(shares_);
  }

 private:
  /// A sort key: the upper 32 bits hold the size of a member's share, and the lower 32 bits hold
  /// the member's index.
  using Rank = std::uint64_t;
  /// A partition that a member could give away, identified by its index in the member's share.
  struct Offer {
    std::uint32_t member = 0;
    std::size_t position = 0;
  };
  /// With unfavourable subscriptions, finding the best balance takes seconds. So the work is
  /// limited, and the next assignment continues from this result.
  static constexpr std::size_t balance_steps_max = 8'000'000;
  static constexpr std::uint32_t settled = UINT32_MAX;

  static std::uint32_t member_of(Rank rank) { return static_cast<std::uint32_t>(rank); }
  Rank rank_of(std::uint32_t member) const { return Rank{shares_[member].size()} << 32 | member; }
  std::uint32_t subscription_of(std::uint32_t member) const {
    return problem_.members[member].subscription;
  }

  void unrank(std::uint32_t member) { ranks_[subscription_of(member)].erase(rank_of(member)); }
  void rank(std::uint32_t member) {
    std::set<Rank>& ranks = ranks_[subscription_of(member)];
    ranks.insert(rank_of(member));
    lightest_[subscription_of(member)] = *ranks.begin();
  }

  // Lets members keep the previous partitions that they still subscribe to. Returns whether each
  // partition was kept, by topic and partition number.
  std::vector<std::vector<bool>> keep_previous() {
    std::vector<std::vector<bool>> kept;
    for (const std::uint32_t count : problem_.partition_counts) kept.emplace_back(count);

    for (std::uint32_t member = 0; member < shares_.size(); ++member) {
      Share& share = shares_[member];
      for (const auto& [topic, partition] : problem_.members[member].previous) {
        const std::vector<std::uint32_t>& wanting = subscriptions_of_[topic];
        if (!std::binary_search(wanting.begin(), wanting.end(), subscription_of(member))) continue;
        if (partition >= kept[topic].size() || kept[topic][partition]) continue;
        kept[topic][partition] = true;
        share.push_back({topic, partition});
      }

      // A member gives partitions away from the end of its share. This order makes it give up a few
      // partitions of each topic rather than a whole topic.
      std::sort(share.begin(), share.end(), [](NumberedPartition a, NumberedPartition b) {
        return std::pair(a.partition, a.topic) < std::pair(b.partition, b.topic);
      });
      rank(member);
    }
    return kept;
  }

  std::vector<std::uint32_t> scarce_topics_first() const {
    std::vector<std::uint32_t> topics(subscriptions_of_.size());
    std::iota(topics.begin(), topics.end(), 0u);
    std::sort(topics.begin(), topics.end(), [&](std::uint32_t a, std::uint32_t b) {
      return std::pair(subscriptions_of_[a].size(), a) < std::pair(subscriptions_of_[b].size(), b);
    });
    return topics;
  }

  // Gives each free partition of `topic` to the subscriber with the fewest partitions.
  void hand_out(std::uint32_t topic, const std::vector<bool>& kept) {
    if (subscriptions_of_[topic].empty() ||
        std::find(kept.begin(), kept.end(), false) == kept.end())
      return;

    std::vector<Rank> candidates;
    for (const std::uint32_t subscription : subscriptions_of_[topic])
      candidates.push_back(lightest_[subscription]);
    std::priority_queue takers(std::greater<>(), std::move(candidates));

    for (std::uint32_t partition = 0; partition < kept.size(); ++partition) {
      if (kept[partition]) continue;
      const std::uint32_t member = member_of(takers.top());
      takers.pop();
      unrank(member);
      shares_[member].push_back({topic, partition});
      rank(member);
      takers.push(lightest_[subscription_of(member)]);
    }
  }

  void balance() {
    std::priority_queue<Rank> givers;
    for (std::uint32_t member = 0; member < shares_.size(); ++member) givers.push(rank_of(member));
    while (!givers.empty() && steps_ < balance_steps_max) {
      const std::uint32_t giver = member_of(givers.top());
      const bool outdated = givers.top() != rank_of(giver);
      givers.pop();
      if (outdated || subscription_seen_[subscription_of(giver)] == settled) continue;
      if (const std::optional<std::uint32_t> taker = find_taker(giver)) {
        shift(giver, *taker);
        givers.push(rank_of(giver));
        givers.push(rank_of(*taker));
      } else {
        // Later givers have no more partitions than this giver, so they would find no taker among
        // these members either.
        for (const std::uint32_t subscription : reached_)
          subscription_seen_[subscription] = settled;
      }
    }
  }

  /// Finds a member with at least two partitions fewer than `giver`, reachable through a chain of
  /// transfers. The search is breadth first, so the chain is as short as possible.
  std::optional<std::uint32_t> find_taker(std::uint32_t giver) {
    ++search_;
    reached_.clear();
    const std::size_t most = shares_[giver].size();
    if (const auto taker = offer_share(giver, most)) return taker;
    for (std::size_t i = 0; i < reached_.size(); ++i) {
      for (const Rank other : ranks_[reached_[i]]) {
        if (const auto taker = offer_share(member_of(other), most)) return taker;
      }
    }
    return std::nullopt;
  }

  /// Returns a member that has at most `most` - 2 partitions and could take a partition from
  /// `member`.
  std::optional<std::uint32_t> offer_share(std::uint32_t member, std::size_t most) {
    const Share& share = shares_[member];
    for (std::size_t index = share.size(); index-- > 0; ++steps_) {
      const std::uint32_t topic = share[index].topic;
      if (std::exchange(topic_seen_[topic], search_) == search_) continue;
      steps_ += subscriptions_of_[topic].size();

      Rank best = UINT64_MAX;
      for (const std::uint32_t subscription : subscriptions_of_[topic]) {
        if (subscription_seen_[subscription] >= search_) continue;
        subscription_seen_[subscription] = search_;
        reached_by_[subscription] = {member, index};
        reached_.push_back(subscription);
        best = std::min(best, lightest_[subscription]);
      }
      if ((best >> 32) + 2 <= most) return member_of(best);
    }
    return std::nullopt;
  }

  /// Passes one partition along each link of the chain that find_taker() has found.
  void shift(std::uint32_t giver, std::uint32_t taker) {
    constexpr std::size_t steps_of_ranking = 100;
    steps_ += steps_of_ranking;
    unrank(giver);
    unrank(taker);
    for (std::uint32_t to = taker; to != giver;) {
      const Offer offer = reached_by_[subscription_of(to)];
      Share& share = shares_[offer.member];
      // The partitions that found no taker go to the front, where the next search looks last.
      std::rotate(share.begin(), share.begin() + static_cast<std::ptrdiff_t>(offer.position) + 1,
                  share.end());
      shares_[to].push_back(share.back());
      share.pop_back();
      to = offer.member;
    }
    rank(giver);
    rank(taker);
  }

  const AssignmentProblem& problem_;
  // The subscriptions that include each topic.
  std::vector<std::vector<std::uint32_t>> subscriptions_of_;
  std::vector<Share> shares_;
  std::vector<std::set<Rank>> ranks_;  // The members of each subscription.
  std::vector<Rank> lightest_;  // The member with the fewest partitions in each subscription.

  // These fields hold the state of the search for a taker.
  std::size_t steps_ = 0;
  std::uint32_t search_ = 0;
  std::vector<std::uint32_t> topic_seen_;  // The last search that visited each topic.
  // The last search that visited each subscription, or `settled`.
  std::vector<std::uint32_t> subscription_seen_;
  std::vector<Offer> reached_by_;
  std::vector<std::uint32_t> reached_;
};

}  // namespace

std::vector<Share> assign_uniform(const AssignmentProblem& problem) {
  return UniformAssignor(problem).assign();
}

}  // namespace faultline::group
