// RequestProxy: reads the connections of one process to the brokers, and carries out the faults of its requests and responses.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/programs/application/kafka/responses.h"
#include "harness/programs/application/observation.h"
#include "harness/programs/application/protocols/interceptor.h"
#include "harness/run/run.h"
#include "runtime/env.h"

namespace faultline::harness {

/// A fault that changes the responses to all instances for a while, also across their restarts.
struct LastingFault {
  const FaultSpec* fault = nullptr;
  Time until{};
  std::optional<UnavailablePartition> unavailable{};  // none: it is a throttle
};

class RequestProxy {
 public:
  /// Requires: both outlive this and its streams.
  RequestProxy(Interceptor& interceptor, std::vector<LastingFault>& lasting)
      : interceptor_(interceptor), run_(interceptor.run), lasting_(lasting) {}

  std::unique_ptr<Stream> intercept(std::unique_ptr<Stream> to_broker, std::int32_t broker_id);
  /// Requires: the fault lasts for some time.
  void inject(const FaultSpec& fault);

 private:
  class Connection;

  /// Returns: how long the response to a request that has achieved nothing must wait. Its rate is limited by a leaky bucket.
  Duration delay_of_retry();
  UnavailablePartition unavailable_by(const FaultSpec& fault) const;
  /// The lasting faults that are in force.
  std::vector<LastingFault> lasting_faults() const;

  // Constant after construction.
  Interceptor& interceptor_;
  const Run& run_;
  std::vector<LastingFault>& lasting_;
  // Volatile.
  std::string last_partition_;  // of the last request or response with records or offsets
  Time retries_drained_at_{};   // when the leaky bucket will be empty
};

}  // namespace faultline::harness
