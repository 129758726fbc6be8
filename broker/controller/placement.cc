#include "broker/controller/placement.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>

namespace faultline::controller {

using metadata::BrokerId;

namespace {

class Rack {
 public:
  void add(BrokerId id) { brokers_.push_back(id); }
  void shuffle(RandomStream& random) { random.shuffle(std::span(brokers_)); }

  /// Sets the broker whose turn is next.
  void begin_at(std::size_t turn) { turn_ = turn; }

  /// The next broker in turn that is not among `taken`; no_broker if all are.
  BrokerId next_beside(const std::vector<BrokerId>& taken) {
    for (std::size_t tried = 0; tried < brokers_.size(); ++tried) {
      const BrokerId id = brokers_[turn_++ % brokers_.size()];
      if (!metadata::contains(taken, id)) return id;
    }
    return metadata::no_broker;
  }

 private:
  std::vector<BrokerId> brokers_;
  std::size_t turn_ = 0;
};

std::vector<Rack> racks_of(const metadata::ClusterImage& image, RandomStream& random) {
  std::map<std::string, Rack> by_name;  // a broker without a rack counts as one of a rack without a name
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.active()) by_name[broker.rack.value_or("")].add(id);
  }
  std::vector<Rack> racks;
  for (auto& [name, rack] : by_name) {
    rack.shuffle(random);
    racks.push_back(std::move(rack));
  }
  random.shuffle(std::span(racks));
  return racks;
}

std::int32_t active_brokers(const metadata::ClusterImage& image) {
  std::int32_t count = 0;
  for (const auto& [id, broker] : image.brokers()) count += broker.active() ? 1 : 0;
  return count;
}

/// Fills `replicas` up with brokers that are not active: from the racks that have the fewest replicas, among equals in turn.
void add_inactive(const metadata::ClusterImage& image, std::vector<BrokerId>& replicas, std::size_t replication,
                  std::size_t turn) {
  std::vector<const metadata::BrokerRecord*> left;
  for (const auto& [id, broker] : image.brokers()) {
    if (!broker.active()) left.push_back(&broker);
  }
  std::ranges::rotate(left, left.begin() + static_cast<std::ptrdiff_t>(turn % left.size()));
  std::map<std::optional<std::string>, int> in_rack;
  for (const BrokerId id : replicas) ++in_rack[image.broker(id)->rack];
  while (replicas.size() < replication) {
    const auto best = std::ranges::min_element(left, {}, [&](const auto* broker) { return in_rack[broker->rack]; });
    replicas.push_back((*best)->broker_id);
    ++in_rack[(*best)->rack];
    left.erase(best);
  }
}

}  // namespace

Outcome<std::vector<std::vector<BrokerId>>> place_replicas(const metadata::ClusterImage& image, std::int32_t partitions,
                                                           std::int32_t replication, RandomStream& random) {
  const std::int32_t active = active_brokers(image);
  if (replication < 1 || static_cast<std::size_t>(replication) > image.brokers().size() || active == 0) {
    return ApiError(ErrorCode::invalid_replication_factor,
                    fmt::format("replication factor {} with {} registered brokers, {} of them active", replication,
                                image.brokers().size(), active));
  }
  std::vector<Rack> racks = racks_of(image, random);
  std::vector<std::vector<BrokerId>> placed(static_cast<std::size_t>(partitions));
  for (std::size_t partition = 0; partition < placed.size(); ++partition) {
    std::vector<BrokerId>& replicas = placed[partition];
    // The first replica leads. Going on from the last replica would give every partition the same few leaders whenever the
    // brokers of a rack are a multiple of the replicas in it.
    for (Rack& rack : racks) rack.begin_at(partition / racks.size());
    for (std::size_t turn = partition; replicas.size() < static_cast<std::size_t>(std::min(replication, active)); ++turn) {
      const BrokerId id = racks[turn % racks.size()].next_beside(replicas);
      if (id != metadata::no_broker) replicas.push_back(id);
    }
    if (replication > active) add_inactive(image, replicas, static_cast<std::size_t>(replication), partition);
  }
  return placed;
}

}  // namespace faultline::controller
