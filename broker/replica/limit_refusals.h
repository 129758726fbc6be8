// LimitRefusals: counts and logs the writes that a broker refuses because one of its limits is
// full (docs/guides/servers/limits.md).
//
// Clients retry most of these errors silently, so the operator would otherwise see only slow or
// stuck applications. Quotas and the bounds on the size of one request are not such limits. A full
// disk has its own event and metric.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string_view>

#include "runtime/env.h"

namespace faultline {

/// The names of the limits in the log, in metrics and in `faultline health`.
namespace write_limits {

inline constexpr std::string_view partition_producers = "max.producers.per.partition";
inline constexpr std::string_view broker_producers = "max.producers.per.broker";
inline constexpr std::string_view aborted_transactions = "aborted_transactions";  // No setting.
inline constexpr std::string_view unwritten_bytes = "queued.max.request.bytes";
inline constexpr std::string_view groups = "group.coordinator.max.bytes";
inline constexpr std::string_view transactional_ids = "transaction.coordinator.max.bytes";
inline constexpr std::string_view shares = "share.leader.max.bytes";
inline constexpr std::string_view share_sessions = "group.share.max.share.sessions";

inline constexpr std::array all{
    partition_producers, broker_producers, aborted_transactions, unwritten_bytes, groups,
    transactional_ids,   shares,           share_sessions};

}  // namespace write_limits

class LimitRefusals {
 public:
  /// Counts one refusal, and logs it unless `limit` was logged in the last ten seconds. `subject`
  /// names the partition, the group or the transactional id. Requires: `limit` is one of
  /// write_limits::all. Does not suspend.
  void note(Env& env, std::string_view limit, std::string_view subject);
  /// Returns the number of refusals since the broker started.
  std::uint64_t count(std::string_view limit) const;

 private:
  struct Refusals {
    std::uint64_t count = 0;
    Time quiet_until = Time::min();
  };

  std::map<std::string_view, Refusals> by_limit_;
};

}  // namespace faultline
