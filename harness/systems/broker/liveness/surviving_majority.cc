#include "harness/systems/broker/liveness/surviving_majority.h"

#include <algorithm>
#include <array>
#include <span>

#include "broker/controller/reassignment.h"
#include "broker/replica/replication/partition_state.h"
#include "harness/systems/broker/cluster/cluster_plan.h"

namespace faultline::harness {
namespace {

// In a small cluster, this many candidates are enough to find the core with the most progress
// guarantees. In a large cluster, most cores are alike.
constexpr std::size_t candidates = 8;

std::size_t majority_of(std::size_t count) { return count / 2 + 1; }

bool contains(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

// Picks a majority of the voters, and then adds non-voting brokers until the core has a majority of
// the brokers. There are always enough such brokers.
Core any_core(const Scenario& scenario, RandomStream random) {
  std::vector<std::string> voters = voter_names(scenario);
  std::vector<std::string> brokers = broker_names(scenario);
  random.shuffle(std::span(voters));
  random.shuffle(std::span(brokers));

  Core core;
  core.servers.assign(voters.begin(),
                      voters.begin() + static_cast<std::ptrdiff_t>(majority_of(voters.size())));
  const std::size_t wanted = majority_of(brokers.size());
  for (const std::string& broker : brokers) {
    if (core.brokers() < wanted && !core.has(broker) && !contains(voters, broker))
      core.servers.push_back(broker);
  }

  for (const std::string& server : server_names(scenario)) {
    if (!core.has(server)) core.rest.push_back(server);
  }
  return core;
}

/// Returns the reason why the partition need not make progress with only the core, or an empty
/// string if progress is required.
std::string excuse_of(const BrokerState& state, const DamageLedger& damage, const Core& core,
                      const std::string& topic, const metadata::PartitionRecord& record) {
  const auto in_core = [&](std::int32_t id) { return core.has_broker(id); };
  const auto any_in_core = [&](const std::vector<std::int32_t>& ids) {
    return std::any_of(ids.begin(), ids.end(), in_core);
  };
  const bool unclean = state.allows_unclean_election(topic);
  if (!any_in_core(record.isr) && !any_in_core(record.elr) &&
      !(unclean && any_in_core(controller::replicas_before_move(record))))
    return "all replicas that certainly have every committed record (ISR, ELR) are frozen";

  const auto is_damaged = [&](std::int32_t id) {
    return in_core(id) && damage.affected_log({topic, record.partition}, id);
  };
  if (std::ranges::any_of(record.replicas, is_damaged) &&
      !std::ranges::all_of(record.replicas, in_core))
    return "a replica of the majority is damaged, and the good copy may be frozen";

  const auto there = static_cast<std::size_t>(
      std::count_if(record.replicas.begin(), record.replicas.end(), in_core));
  const std::size_t needed =
      replication::effective_min_isr(state.min_insync_replicas(topic), record.replicas.size());
  if (there >= needed) return {};
  return "the majority has " + std::to_string(there) +
         " of its replicas, and min.insync.replicas asks for " + std::to_string(needed);
}

}  // namespace

bool Core::has(const std::string& server) const { return contains(servers, server); }

bool Core::has_broker(std::int32_t id) const {
  return std::any_of(servers.begin(), servers.end(),
                     [&](const std::string& server) { return server_id(server) == id; });
}

std::size_t Core::brokers() const {
  return static_cast<std::size_t>(std::count_if(servers.begin(), servers.end(), is_broker));
}

Core sample_core(const BrokerState& state, const DamageLedger& damage,
                 const metadata::ClusterImage* image) {
  const RandomSource source = RandomSource(state.seed).child("core");
  Core best = any_core(state.scenario, source.stream("0"));
  if (image == nullptr) return best;
  std::size_t most = demanded(state, damage, best, *image).size();
  for (std::size_t i = 1; i < candidates; ++i) {
    Core other = any_core(state.scenario, source.stream(std::to_string(i)));
    const std::size_t promised = demanded(state, damage, other, *image).size();
    if (promised <= most) continue;
    most = promised;
    best = std::move(other);
  }
  return best;
}

Freeze sample_freeze(std::uint64_t seed, const std::string& server) {
  constexpr std::array ways{Freeze::killed, Freeze::unplugged, Freeze::paused, Freeze::cut_off};
  RandomStream random = RandomSource(seed).child("freeze").stream(server);
  return random.pick(std::span<const Freeze>(ways));
}

std::vector<TopicPartition> demanded(const BrokerState& state, const DamageLedger& damage,
                                     const Core& core, const metadata::ClusterImage& image) {
  std::vector<TopicPartition> partitions;
  for (const TopicPartition& partition : state.partitions_of({})) {
    const metadata::TopicImage* topic = image.topic(partition.topic);
    if (topic == nullptr) continue;
    const metadata::PartitionRecord& record =
        topic->partitions.at(static_cast<std::size_t>(partition.partition));
    if (excuse_of(state, damage, core, partition.topic, record).empty())
      partitions.push_back(partition);
  }
  return partitions;
}

std::vector<Exemption> excuses(const BrokerState& state, const DamageLedger& damage,
                               const Core& core, const metadata::ClusterImage& image) {
  std::vector<Exemption> exemptions;
  for (const TopicPartition& partition : state.partitions_of({})) {
    const metadata::TopicImage* topic = image.topic(partition.topic);
    const std::string excuse =
        topic == nullptr
            ? "its topic does not exist"
            : excuse_of(state, damage, core, partition.topic,
                        topic->partitions.at(static_cast<std::size_t>(partition.partition)));
    if (!excuse.empty()) exemptions.push_back({to_string(partition), excuse});
  }
  return exemptions;
}

LivenessFailure not_settled(const Core& core, const metadata::ClusterImage& image) {
  for (const auto& [id, broker] : image.brokers()) {
    const std::string name = "broker " + std::to_string(id);
    if (core.has_broker(id) && !broker.active())
      return {"still-fenced", name + " of the core is still fenced"};
    if (!core.has_broker(id) && !broker.fenced)
      return {"not-fenced", name + ", which is frozen, is not fenced yet"};
  }
  return {};
}

}  // namespace faultline::harness
