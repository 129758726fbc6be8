// Defines the named consistency levels, the anomalies that each level proscribes, and the
// implications between anomalies.
//
// The definitions follow Adya, "Weak Consistency" (1999); Bailis et al., "Highly Available
// Transactions" (2013); and Cerone, Bernardi and Gotsman, "A Framework for Transactional
// Consistency Models with Atomic Visibility" (2015). The names of the anomalies come from Elle.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::transactions {

enum class ConsistencyLevel : std::uint8_t {
  read_uncommitted,
  read_committed,
  monotonic_atomic_view,
  read_atomic,
  causal,
  cursor_stability,
  snapshot_isolation,
  repeatable_read,
  serializable,
  strong_session_read_uncommitted,
  strong_session_read_committed,
  strong_session_read_atomic,
  strong_session_snapshot_isolation,
  strong_session_serializable,
  strong_snapshot_isolation,
  strict_serializable,
};

/// Returns all levels, in the order of the enum.
std::span<const ConsistencyLevel> all_consistency_levels();

/// Returns the level's name, such as "snapshot-isolation".
std::string_view to_string(ConsistencyLevel level);

/// Returns the level called `name`. Common aliases are accepted too ("strong-serializable",
/// "PL-3").
std::optional<ConsistencyLevel> parse_consistency_level(std::string_view name);

/// Returns whether `level` forbids `anomaly`.
bool proscribes(ConsistencyLevel level, std::string_view anomaly);

/// Returns the weakest levels that `anomalies` rule out. No level in the result implies another.
std::vector<ConsistencyLevel> weakest_ruled_out(std::span<const std::string> anomalies);

}  // namespace faultline::transactions
