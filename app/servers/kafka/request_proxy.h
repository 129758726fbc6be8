// RequestProxy reads the connections from one process to the brokers, and injects faults into the
// requests and responses.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "app/io/message_broker.h"
#include "app/servers/kafka/responses.h"
#include "app/servers/kafka/sent_requests.h"
#include "harness/run/run.h"

namespace faultline::harness {

/// A fault that changes the responses to all instances for a while, also across their restarts.
struct LastingFault {
  const FaultSpec* fault = nullptr;
  Time until{};
  std::optional<UnavailablePartition> unavailable{};  // Unset if the fault is a throttle.
};

class RequestProxy final : public BrokerProxy {
 public:
  /// `on_commit` is called for each request that commits offsets, or that accepts or rejects
  /// records. `sent` may be null. Requires: the other arguments outlive this object and its
  /// streams.
  RequestProxy(Interceptor& interceptor, WireLog& wire, std::vector<LastingFault>& lasting,
               std::deque<SentRequest>* sent, std::function<void(const Exchange&)> on_commit)
      : interceptor_(interceptor),
        run_(interceptor.run),
        wire_(wire),
        lasting_(lasting),
        sent_(sent),
        on_commit_(std::move(on_commit)) {}

  bool serves(const Endpoint& target) const override;
  std::unique_ptr<Stream> intercept(const Endpoint& target, std::unique_ptr<Stream> inner) override;
  ServeLogin login() const override;
  void inject(const FaultSpec& fault) override;

 private:
  class Connection;

  UnavailablePartition unavailable_by(const FaultSpec& fault) const;
  /// Returns the lasting faults that are currently active.
  std::vector<LastingFault> lasting_faults() const;

  // These members never change.
  Interceptor& interceptor_;
  const Run& run_;
  WireLog& wire_;
  std::vector<LastingFault>& lasting_;
  std::deque<SentRequest>* const sent_;
  const std::function<void(const Exchange&)> on_commit_;
  // These members change, and exist only in memory.
  /// The partition in the last request or response that had records or offsets.
  std::string last_partition_;
};

}  // namespace faultline::harness
