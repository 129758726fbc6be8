#include "broker/controller/placement.h"
#include "broker/controller/requests.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <tuple>

namespace faultline::controller {

using metadata::BrokerId;

namespace {

/// The brokers that may get new replicas, ordered by id.
using Candidates = std::vector<const metadata::BrokerRecord*>;

struct Seat {
  BrokerId broker = metadata::no_broker;
  std::size_t rack = 0;
};

/// Returns the active brokers in a random order that alternates between racks.
std::vector<Seat> ring_of(const Candidates& candidates, RandomStream& random) {
  // Brokers without a rack share one unnamed rack.
  std::map<std::string, std::vector<BrokerId>> by_name;
  std::size_t count = 0;
  for (const metadata::BrokerRecord* broker : candidates) {
    if (!broker->active()) continue;
    by_name[broker->rack.value_or("")].push_back(broker->broker_id);
    ++count;
  }

  std::vector<std::vector<BrokerId>> racks;
  for (auto& [name, rack] : by_name) {
    random.shuffle(std::span(rack));
    racks.push_back(std::move(rack));
  }
  random.shuffle(std::span(racks));

  std::vector<Seat> ring;
  for (std::size_t turn = 0; ring.size() < count; ++turn) {
    for (std::size_t rack = 0; rack < racks.size(); ++rack) {
      if (turn < racks[rack].size()) ring.push_back({racks[rack][turn], rack});
    }
  }
  return ring;
}

/// Chooses followers and remembers its choices. All indexes are positions in the ring.
class Followers {
 public:
  Followers(const std::vector<Seat>& ring, std::size_t replication)
      : ring_(ring),
        successions_(ring.size(), Counts(ring.size())),
        shared_(ring.size(), Counts(ring.size())),
        at_position_(replication, Counts(ring.size())) {}

  /// Returns the replicas of the next partition, with `leader` first.
  std::vector<BrokerId> around(std::size_t leader) {
    std::vector<std::size_t> chosen;
    Counts in_rack(ring_.size());
    // The number of partitions that each broker shares with the chosen brokers, or -1 if the broker
    // is already chosen.
    Counts with_chosen(ring_.size());
    for (std::size_t position = 0; position < at_position_.size(); ++position) {
      const std::size_t next =
          position == 0 ? leader : best(leader, position, in_rack, with_chosen);
      if (position == 1) ++successions_[leader][next];
      ++at_position_[position][next];
      ++in_rack[ring_[next].rack];
      for (std::size_t other = 0; other < ring_.size(); ++other)
        with_chosen[other] += shared_[next][other];
      for (const std::size_t other : chosen) shared_[next][other] = ++shared_[other][next];
      chosen.push_back(next);
      for (const std::size_t taken : chosen) with_chosen[taken] = -1;
    }

    std::vector<BrokerId> replicas;
    replicas.reserve(chosen.size());
    for (const std::size_t index : chosen) replicas.push_back(ring_[index].broker);
    return replicas;
  }

 private:
  using Counts = std::vector<std::int64_t>;

  // Returns the best broker for `position` in the replica list. The first candidate after the
  // leader in the ring wins a tie.
  std::size_t best(std::size_t leader, std::size_t position, const Counts& in_rack,
                   const Counts& with_chosen) const {
    const auto cost = [&](std::size_t index) {
      const std::int64_t load = at_position_[position][index];
      const std::int64_t pairing =
          position == 1 ? successions_[leader][index] : with_chosen[index] + load;
      return std::tuple(with_chosen[index] < 0, in_rack[ring_[index].rack], pairing, load);
    };
    std::size_t found = leader;
    for (std::size_t distance = 1; distance < ring_.size(); ++distance) {
      const std::size_t index = (leader + distance) % ring_.size();
      if (cost(index) < cost(found)) found = index;
    }
    return found;
  }

  const std::vector<Seat>& ring_;
  // Entry [a][b] counts the partitions that have broker a as first replica and broker b as second.
  std::vector<Counts> successions_;
  std::vector<Counts> shared_;  // The number of partitions that each pair of brokers shares.
  // The number of times that each broker has each position in a replica list.
  std::vector<Counts> at_position_;
};

/// Fills up `replicas` with inactive brokers from the racks that have the fewest replicas. Ties are
/// broken round-robin.
void add_inactive(const metadata::ClusterImage& image, Candidates left,
                  std::vector<BrokerId>& replicas, std::size_t replication, std::size_t turn) {
  std::erase_if(left, [](const metadata::BrokerRecord* broker) { return broker->active(); });
  std::ranges::rotate(left, left.begin() + static_cast<std::ptrdiff_t>(turn % left.size()));

  std::map<std::optional<std::string>, int> in_rack;
  for (const BrokerId id : replicas) ++in_rack[image.broker(id)->rack];
  while (replicas.size() < replication) {
    const auto best = std::ranges::min_element(
        left, {}, [&](const auto* broker) { return in_rack[broker->rack]; });
    replicas.push_back((*best)->broker_id);
    ++in_rack[(*best)->rack];
    left.erase(best);
  }
}

}  // namespace

Outcome<std::vector<std::vector<BrokerId>>> place_replicas(const metadata::ClusterImage& image,
                                                           std::int32_t partitions,
                                                           std::int32_t replication,
                                                           RandomStream& random,
                                                           const std::set<BrokerId>& cordoned) {
  Candidates candidates;
  std::int32_t active = 0;
  for (const auto& [id, broker] : image.brokers()) {
    if (cordoned.contains(id)) continue;
    candidates.push_back(&broker);
    active += broker.active() ? 1 : 0;
  }

  if (replication < 1 || static_cast<std::size_t>(replication) > candidates.size() || active == 0) {
    const std::string others =
        cordoned.empty()
            ? ""
            : fmt::format("; cordoned.log.dirs excludes broker {}", fmt::join(cordoned, ", "));
    return ApiError(
        ErrorCode::invalid_replication_factor,
        fmt::format("replication factor {} with {} registered brokers, {} of them active{}",
                    replication, candidates.size(), active, others));
  }

  const std::vector<Seat> ring = ring_of(candidates, random);
  Followers followers(ring, static_cast<std::size_t>(std::min(replication, active)));
  std::vector<std::vector<BrokerId>> placed(static_cast<std::size_t>(partitions));
  for (std::size_t partition = 0; partition < placed.size(); ++partition) {
    std::vector<BrokerId>& replicas = placed[partition];
    replicas = followers.around(partition % ring.size());
    if (replication > active)
      add_inactive(image, candidates, replicas, static_cast<std::size_t>(replication), partition);
  }
  return placed;
}

bool is_cordoned_in(const metadata::ClusterImage& image, BrokerId broker) {
  const metadata::ConfigValues& values =
      image.config(metadata::ConfigScope::broker, std::to_string(broker));
  const auto found = values.find(cordoned_key);
  return found != values.end() && found->second == "*";
}

}  // namespace faultline::controller
