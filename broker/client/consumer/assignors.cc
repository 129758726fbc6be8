#include "broker/client/consumer/assignors.h"

#include <algorithm>
#include <optional>

#include "base/sequence.h"

namespace faultline::client {
namespace {

std::vector<std::size_t> subscribers_of(const std::string& topic,
                                        std::span<const Subscriber> members) {
  std::vector<std::size_t> found;
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (members[i].topics.contains(topic)) found.push_back(i);
  }
  return found;
}

class StickyAssignment {
 public:
  StickyAssignment(std::span<const Subscriber> members, const PartitionCounts& counts)
      : members_(members), loads_(members.size()) {
    for (const auto& [topic, count] : counts) {
      subscribers_[topic] = subscribers_of(topic, members);
      if (subscribers_[topic].empty()) continue;
      for (std::int32_t i = 0; i < count; ++i) seats_.try_emplace({topic, i});
    }
  }

  std::vector<PartitionSet> run() && {
    find_owners();
    for (auto& [partition, seat] : seats_) {
      if (seat.owner && members_[*seat.owner].topics.contains(partition.topic))
        give(seat, *seat.owner);
    }
    for (auto& [partition, seat] : seats_) {
      if (!seat.next) give(seat, least_loaded(partition.topic));
    }
    while (balance()) {
    }

    std::vector<PartitionSet> assigned(members_.size());
    for (const auto& [partition, seat] : seats_) {
      // A partition that changes owner stays unassigned until the next generation.
      if (!seat.owner || seat.owner == seat.next) assigned[*seat.next].insert(partition);
    }
    return assigned;
  }

 private:
  struct Seat {
    std::optional<std::size_t> owner;
    std::optional<std::size_t> next;
  };

  static bool is_older(std::int32_t generation, std::int32_t other) {
    return generation < 0 || other < 0 ? generation < other : wrapping_precedes(generation, other);
  }

  // If two members claim the same partition, one of them has missed a generation, so the claim from
  // the newer generation wins.
  void find_owners() {
    for (std::size_t i = 0; i < members_.size(); ++i) {
      for (const TopicPartition& partition : members_[i].owned) {
        const auto found = seats_.find(partition);
        if (found == seats_.end()) continue;
        std::optional<std::size_t>& owner = found->second.owner;
        if (!owner || is_older(members_[*owner].generation, members_[i].generation)) owner = i;
      }
    }
  }

  std::size_t least_loaded(const std::string& topic) const {
    return std::ranges::min(subscribers_.at(topic), {},
                            [this](std::size_t member) { return loads_[member]; });
  }

  void give(Seat& seat, std::size_t member) {
    if (seat.next) --loads_[*seat.next];
    seat.next = member;
    ++loads_[member];
  }

  // Returns whether any partition moved. Each move lowers the sum of the squared loads, so
  // balancing terminates.
  bool balance() {
    bool moved = false;
    for (auto& [partition, seat] : seats_) {
      const std::size_t least = least_loaded(partition.topic);
      if (loads_[*seat.next] <= loads_[least] + 1) continue;
      give(seat, least);
      moved = true;
    }
    return moved;
  }

  const std::span<const Subscriber> members_;
  std::vector<std::size_t> loads_;  // The number of partitions of each member.
  std::map<std::string, std::vector<std::size_t>> subscribers_;
  std::map<TopicPartition, Seat> seats_;
};

}  // namespace

std::vector<PartitionSet> assign_ranges(std::span<const Subscriber> members,
                                        const PartitionCounts& counts) {
  std::vector<PartitionSet> assigned(members.size());
  for (const auto& [topic, count] : counts) {
    const std::vector<std::size_t> subscribers = subscribers_of(topic, members);
    auto waiting = static_cast<std::int32_t>(subscribers.size());
    std::int32_t next = 0;
    for (const std::size_t member : subscribers) {
      const std::int32_t end = next + (count - next + waiting - 1) / waiting;
      for (; next < end; ++next) assigned[member].insert({topic, next});
      --waiting;
    }
  }
  return assigned;
}

std::vector<PartitionSet> assign_cooperatively(std::span<const Subscriber> members,
                                               const PartitionCounts& counts) {
  return StickyAssignment(members, counts).run();
}

}  // namespace faultline::client
