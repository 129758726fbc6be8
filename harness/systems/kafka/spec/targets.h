// The roles in a Kafka cluster that a fault can target.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

struct Target {
  enum class Kind : std::uint8_t {
    active_controller,
    // The fault waits for a newly elected controller that has not committed anything yet.
    next_controller,
    leader,
    follower,                 // The first replica that does not lead.
    followers,                // All replicas that do not lead.
    group_coordinator,        // The coordinator of a group or a pipeline.
    transaction_coordinator,  // The coordinator of a transactional id.
    /// A broker whose disk does not hold the last copy of any data. The fault is skipped if there
    /// is no such broker.
    replaceable_broker,
  };
  Kind kind = Kind::leader;
  std::string partition = {};  // The partition of a leader or follower, such as "orders-0".
  std::string key = {};        // The group or transactional id of a coordinator.
};

inline constexpr auto target_words = std::to_array<std::pair<std::string_view, Target::Kind>>(
    {{"active controller", Target::Kind::active_controller},
     {"next controller", Target::Kind::next_controller},
     {"replaceable broker", Target::Kind::replaceable_broker},
     {"leader of ", Target::Kind::leader},
     {"follower of ", Target::Kind::follower},
     {"followers of ", Target::Kind::followers},
     {"coordinator of ", Target::Kind::group_coordinator},
     {"transaction coordinator of ", Target::Kind::transaction_coordinator}});

/// Returns nothing if `text` does not name a role.
std::optional<Target> parse_target(std::string_view text);

/// Returns whether a fault can destroy data that the cluster has promised to keep.
bool endangers_data(const Scenario& scenario, FaultKind kind, const FaultParameters& fault);

/// Returns whether a fault of the scenario can take what a process has written and not synced. A
/// kill cannot, because the page cache outlives the process.
bool may_lose_unsynced(const Scenario& scenario);
bool may_lose_unsynced(FaultKind kind);

/// Returns true if no fault destroys durable data, so that committed records stay committed. In a
/// cluster, the other brokers know that a wiped broker is a new member. If the only broker is
/// wiped, nothing is left.
bool disks_keep_promises(const Scenario& scenario);
/// Returns whether a fault of the scenario makes a wall clock wrong.
bool has_wrong_clocks(const Scenario& scenario);
/// Returns the share of its length for which a timer lasts on the fastest clock.
std::int32_t shortest_timer_percent(const Scenario& scenario);
/// Like disks_keep_promises(), for the metadata log, which detects corruption by its checksums.
bool metadata_keep_promises(const Scenario& scenario);

}  // namespace faultline::harness
