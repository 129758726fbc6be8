// Defines the *core* of a cluster: a majority of the servers that must make progress on its own
// after the faults end.
//
// A fully healed cluster proves little about liveness: a broker that needlessly waits for another
// broker still gets its response. So a scenario can ask for more. When the faults end, a random
// majority of voters and of brokers is chosen, and the other servers are frozen. The core must then
// make all the progress that is guaranteed for it. The idea is from TigerBeetle's VOPR
// (src/vopr.zig, its liveness mode).
//
// The guarantee for a partition is that a replica which certainly has all records (ISR, ELR)
// becomes leader, and accepts writes if min.insync.replicas replicas are available. If all ISR and
// ELR members are frozen, waiting is correct, and no progress is required.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "broker/client/record.h"
#include "broker/metadata/image.h"
#include "harness/systems/broker/broker_state.h"
#include "harness/systems/broker/faults/damage_ledger.h"
#include "harness/systems/kafka/liveness_failure.h"

namespace faultline::harness {

struct Core {
  std::vector<std::string> servers;
  std::vector<std::string> rest;  // The frozen servers, in the order of server_names().

  bool has(const std::string& server) const;
  /// Returns whether the broker with this node id is in the core.
  bool has_broker(std::int32_t id) const;
  std::size_t brokers() const;
};

/// How a server is frozen. The kind is sampled for each server from a separate random stream.
enum class Freeze : std::uint8_t {
  killed,     // The machine is up and refuses connections.
  unplugged,  // The machine has lost power and sends no packets.
  paused,     // Connections stay open, but the process does not respond.
  cut_off,    // The process keeps running in isolation.
};

/// Samples several cores with just a majority of brokers and of voters, and returns the core for
/// which `image` guarantees the most progress. Without an image, returns any of them.
/// Requires: the scenario of `state` was sampled, and its voters do not change.
Core sample_core(const BrokerState& state, const DamageLedger& damage,
                 const metadata::ClusterImage* image);
Freeze sample_freeze(std::uint64_t seed, const std::string& server);

/// Returns the scenario's partitions on which the core must make progress, according to the
/// metadata.
std::vector<TopicPartition> demanded(const BrokerState& state, const DamageLedger& damage,
                                     const Core& core, const metadata::ClusterImage& image);
/// Returns the partitions that demanded() omits, each with the reason.
std::vector<Exemption> excuses(const BrokerState& state, const DamageLedger& damage,
                               const Core& core, const metadata::ClusterImage& image);

/// Returns why the metadata do not match the core yet: a core broker is fenced, or a frozen broker
/// is not. The result is empty once they match. From then on only the core changes the metadata,
/// and the set of replicas that may lead is fixed.
LivenessFailure not_settled(const Core& core, const metadata::ClusterImage& image);

}  // namespace faultline::harness
