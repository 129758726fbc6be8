// After a broker refuses a batch with a retriable error, the producer's next batch must not get
// OUT_OF_ORDER_SEQUENCE_NUMBER. `RefusalMonitor` checks this.
//
// Faultline's own client recovers from that error, so its history contains no anomaly. But
// librdkafka bumps its producer epoch, and may then write records twice. The monitor reads only the
// brokers' responses, so it works with any client.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "broker/node/broker.h"
#include "broker/replica/trace_points.h"
#include "checkers/verdict.h"

namespace faultline::harness {

class RefusalMonitor {
 public:
  /// One process of a broker: its node id, and how often that node has started.
  using Process = std::pair<std::int32_t, std::uint64_t>;

  void note(Process process, const BatchRefused& batch, Time now);
  std::optional<checkers::Finding> check(Process process, Broker& broker,
                                         const BatchOutOfOrder& batch, Time now);

 private:
  /// A process, a partition, a producer id and a producer epoch.
  using Stream = std::tuple<Process, std::string, std::int64_t, std::int16_t>;
  struct Refusal {
    std::int32_t last_sequence = 0;
    Time at{};
  };

  std::map<Stream, Refusal> last_refusals_;
};

}  // namespace faultline::harness
