// RequestProxy: the network of one start of a program. It passes everything on, and reads the connections to brokers meanwhile.
//
// It holds each request and each response for an instant at its probe (request_probes.h), so that a fault which waits there comes
// first. It also carries out the faults of responses, and leads localhost:9092 to a broker.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "harness/run/run.h"
#include "harness/systems/kafka/programs/observation.h"
#include "runtime/env.h"

namespace faultline::harness {

class RequestProxy final : public Network {
 public:
  /// The proxy belongs to the last of `seen.starts`. Requires: all arguments outlive it and its streams.
  RequestProxy(Env& env, const Run& run, Observation& seen) : env_(env), run_(run), seen_(seen), start_(seen.starts.size() - 1) {}

  Result<std::unique_ptr<Listener>> listen(const Endpoint& local) override { return env_.network.listen(local); }
  Result<std::unique_ptr<Stream>> connect(const Endpoint& peer, Time deadline) override;

  /// The fault strikes the response that is held at its probe, or else the next one.
  void strike_response(const FaultSpec& fault) { waiting_faults_.push_back(&fault); }
  /// Whether a late response is still on its way.
  bool delays_response() const { return delayed_ > 0; }

 private:
  class Connection;

  Env& env_;
  const Run& run_;
  Observation& seen_;
  const std::size_t start_;
  std::deque<const FaultSpec*> waiting_faults_;
  std::size_t delayed_ = 0;
  std::size_t next_broker_ = 0;  // for localhost
};

}  // namespace faultline::harness
