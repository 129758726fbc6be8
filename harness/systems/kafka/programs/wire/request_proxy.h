// RequestProxy: the network of one start of a program. It passes everything on, and reads the connections to brokers meanwhile.
//
// It holds each request and each response for an instant at its probe (request_probes.h), so that a fault which waits there comes
// first. It also carries out the faults of requests and responses, and leads localhost:9092 to a broker.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/run.h"
#include "harness/systems/kafka/programs/observation.h"
#include "harness/systems/kafka/programs/wire/responses.h"
#include "runtime/env.h"

namespace faultline::harness {

/// A fault that changes the responses to all instances for a while, also across their restarts.
struct LastingFault {
  const FaultSpec* fault = nullptr;
  Time until{};
  std::optional<UnavailablePartition> unavailable{};  // none: it is a throttle
};

class RequestProxy final : public Network {
 public:
  /// The proxy belongs to the last of `seen.starts`. Requires: all arguments outlive it and its streams.
  RequestProxy(Env& env, const Run& run, Observation& seen, std::vector<LastingFault>& lasting)
      : env_(env), run_(run), seen_(seen), lasting_(lasting), start_(seen.starts.size() - 1) {}

  Result<std::unique_ptr<Listener>> listen(const Endpoint& local) override { return env_.network.listen(local); }
  Result<std::unique_ptr<Stream>> connect(const Endpoint& peer, Time deadline) override;
  Result<> send_datagram(const Datagram& datagram) override { return env_.network.send_datagram(datagram); }
  Result<Datagram> receive_datagram() override { return env_.network.receive_datagram(); }

  /// The proxy applies a fault of one message to the message that waits at its probe, or else to the next message that fits.
  void inject(const FaultSpec& fault);
  /// Drops the faults that still wait for their message.
  void cancel_waiting_faults() { waiting_faults_.clear(); }
  /// Whether a late response or the rest of a request is still on its way.
  bool delays_message() const { return delayed_ > 0; }

 private:
  class Connection;

  const FaultSpec* take_fault(const std::function<bool(const FaultSpec&)>& fits);
  /// Returns: how long the response to a request that has achieved nothing must wait. Its rate is limited by a leaky bucket.
  Duration delay_of_retry();
  UnavailablePartition unavailable_by(const FaultSpec& fault) const;
  /// The lasting faults that are in force.
  std::vector<LastingFault> lasting_faults() const;

  // Constant after construction.
  Env& env_;
  const Run& run_;
  Observation& seen_;
  std::vector<LastingFault>& lasting_;
  const std::size_t start_;
  // Volatile.
  std::deque<const FaultSpec*> waiting_faults_;
  std::string last_partition_;  // of the last request or response with records or offsets
  std::size_t delayed_ = 0;
  Time retries_drained_at_{};    // when the leaky bucket will be empty
  std::size_t next_broker_ = 0;  // for localhost
};

}  // namespace faultline::harness
