// Events about the transactions of one partition: which offsets belong to each, and which marker
// ended it.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "broker/replica/replication/producer_state.h"
#include "harness/systems/kafka/subjects.h"

namespace faultline::harness {

/// The event kind for an append of transactional records.
inline constexpr std::string_view transactional_append = "leader.appended_in_transaction";

/// Returns the partition of the oldest transaction that is still open at time `at`, or an empty
/// string if there is none.
std::string partition_of_open_transaction(std::span<const RunEvent> events, Time at);

class TransactionEvents {
 public:
  /// Returns the events for the leader's appends starting at offset `from`. `producers` is the
  /// leader's state after those appends. The events have no node yet.
  std::vector<RunEvent> appended(const std::string& partition,
                                 const replication::ProducerStates& producers, std::int64_t from);

 private:
  /// The offsets of each open transaction, in ascending order.
  std::map<replication::ProducerId, std::vector<std::int64_t>> open_;
};

}  // namespace faultline::harness
