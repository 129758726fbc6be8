// What the share-partitions of one broker have in common: the parts of the broker that they use,
// their budget of memory, and their counters.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/coordinator/request_batcher.h"
#include "broker/metadata/image.h"
#include "broker/protocol/messages/create_topics.h"
#include "broker/share/observation.h"
#include "broker/share/payer.h"
#include "runtime/env.h"

namespace faultline {
class Replicas;
namespace coordinator {
class GroupCoordinator;
}
}  // namespace faultline

namespace faultline::share {

/// All of these outlive the share-partitions.
struct Host {
  Env& env;
  const BrokerConfig& config;  // The settings in force.
  const metadata::ClusterImage& image;
  Replicas& replicas;
  coordinator::GroupCoordinator& groups;
  coordinator::Connect connect;
  /// Asks the controller. Suspends.
  std::function<Result<protocol::CreateTopicsResponse>(const protocol::CreateTopicsRequest&, Time)>
      create_topics;
};

struct Commons : Host {
  TaskGroup& tasks;
  std::size_t bytes_max;
  std::size_t bytes = 0;
  std::vector<std::function<void(const Observation&)>> observers{};
  /// The number of requests in flight on each lane, to whichever broker.
  std::array<int, coordinator::share_state_lanes.count> lane_loads{};
  Mutex decompressing{};        // A dead letter's source may be a very large batch.
  Semaphore letter_writers{4};  // Each holds one batch of dead letters.
  Mutex retrying_letters{};     // Groups whose topic does not work take only one of those permits.
  ChargeLetters charge_letters{};  // It is set while the broker serves clients.

  Tally tally{};
  std::int64_t state_failures = 0;
  std::int64_t dead_letters = 0;
  std::int64_t dead_letter_failures = 0;

  /// Whether memory is scarce even for small groups: see GroupStore::is_scarce().
  bool is_scarce() const { return bytes > bytes_max / 4 * 3; }
  Time write_deadline() const {
    return after(env.clock.now(),
                 std::chrono::milliseconds(config.share_coordinator_write_timeout_ms));
  }
};

}  // namespace faultline::share
