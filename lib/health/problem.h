// What `faultline health` reports, for both servers. The rules are in broker/health/ and
// zookeeper/health/.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/topic_partition.h"
#include "health/ids.h"
#include "quorum/raft/other_histories.h"

namespace faultline::health {

enum class Severity : std::uint8_t {
  critical,  // Clients are affected now.
  warning,   // Clients will be affected after one more failure, or after some time.
};

struct Problem {
  Id id;
  Severity severity = Severity::warning;
  std::string what;
  std::string fix;
  std::vector<std::int32_t> nodes;         // The nodes to which the fix applies.
  std::vector<TopicPartition> partitions;  // All affected partitions.
};

struct Advice {
  Id id;
  std::string what;
  std::string fix;
  std::vector<std::string> topics;  // All affected topics, including internal topics.
};

/// Returns the problem to report when a cluster or an ensemble has two different histories.
inline Problem other_history(const std::string& what) {
  return {"other_history", Severity::critical, what, std::string(raft::history_fix), {}, {}};
}

}  // namespace faultline::health
