// The interfaces through which a run uses a message broker. kafka/ implements them, and the run,
// the trace and the verdict know nothing else of it. To add a broker, implement these three and
// plan/broker_faults.h, and register it in deployment.cc.
#pragma once

#include "harness/programs/application/dependencies/gateway.h"
#include "harness/programs/application/io/input.h"
#include "harness/programs/application/io/output.h"
#include "harness/programs/application/protocols/interceptor.h"

namespace faultline::harness {

/// Reads the connections of one process to the broker, and injects faults into them.
class BrokerProxy {
 public:
  virtual ~BrokerProxy() = default;

  virtual bool serves(const Endpoint& target) const = 0;
  /// Requires: serves(target).
  virtual std::unique_ptr<Stream> intercept(const Endpoint& target,
                                            std::unique_ptr<Stream> inner) = 0;
  virtual ServeLogin login() const = 0;
  /// Requires: the fault lasts for some time.
  virtual void inject(const FaultSpec& fault) = 0;
};

/// The broker as one application uses it. Its input is this object itself.
class BrokerClient : public Input {
 public:
  /// Requires: carries() is true for each of the channels.
  virtual std::unique_ptr<OutputStream> output(std::vector<std::string> channels) = 0;
  virtual std::unique_ptr<BrokerProxy> proxy(Interceptor& interceptor) = 0;

  /// Returns how far the program's clock may jump now, before a session or a transaction expires.
  virtual Duration room_for_skip(Time now) const = 0;
  /// Brings AppTrace::client up to date. Its last group of members is set if `is_over`.
  virtual void sum_up(bool is_over) = 0;
};

/// A broker or a cluster of them in one run.
class MessageBroker {
 public:
  virtual ~MessageBroker() = default;

  /// Returns the requests that a fault can target, in order of importance.
  virtual RequestKinds request_kinds() const = 0;
  /// Requires: both arguments outlive the result.
  virtual std::unique_ptr<BrokerClient> client(const Program& program, AppTrace& trace) = 0;
  /// Returns whether a program could read and write now, although some servers may be down. Called
  /// ten times a second.
  virtual bool can_serve() = 0;
};

}  // namespace faultline::harness
