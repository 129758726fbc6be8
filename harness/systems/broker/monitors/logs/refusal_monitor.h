// Checks each batch that a broker refuses with OUT_OF_ORDER_SEQUENCE_NUMBER. The replica must not
// remember that batch. Nor may it follow a batch that was refused with a retriable error.
//
// Faultline's own client recovers from that error, so its history contains no anomaly. But
// librdkafka bumps its producer epoch, and may then write records twice. The second rule reads only
// the brokers' responses, so it works with any client.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "broker/replica/trace_points.h"
#include "checkers/verdict.h"
#include "harness/systems/broker/monitors/monitor.h"

namespace faultline::harness {

class RefusalMonitor final : public Monitor {
 public:
  explicit RefusalMonitor(WatchedCluster& cluster);

  /// Returns the first gap of a run without invariants, once. A run with a program does not call
  /// the cluster's check(), and has to report it.
  std::optional<checkers::Finding> take_gap() { return std::exchange(gap_, std::nullopt); }

 private:
  /// One process of a broker: its node id, and how often that node has started.
  using Process = std::pair<std::int32_t, std::uint64_t>;
  /// A process, a partition, a producer id and a producer epoch.
  using Stream = std::tuple<Process, std::string, std::int64_t, std::int16_t>;
  struct Refusal {
    std::int32_t last_sequence = 0;
    Time at{};
  };

  void note(const BrokerHost& host, const BatchRefused& batch);
  void check_unknown(const BrokerHost& host, const BatchOutOfOrder& batch);
  void check_gap(const BrokerHost& host, const BatchOutOfOrder& batch);

  std::map<Stream, Refusal> last_refusals_;
  std::optional<checkers::Finding> gap_;
};

}  // namespace faultline::harness
