// The interfaces through which a run uses a message broker. The cluster and queues/ implement
// them, and the run knows nothing else of a broker.
#pragma once

#include "app/dependencies/gateway.h"
#include "app/io/input.h"
#include "app/io/output.h"
#include "app/protocols/interceptor.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {

/// Reads the connections of one process to the broker, and injects faults into them.
class BrokerProxy {
 public:
  virtual ~BrokerProxy() = default;

  virtual bool serves(const Endpoint& target) const = 0;
  /// Requires: serves(target).
  virtual std::unique_ptr<Stream> intercept(const Endpoint& target,
                                            std::unique_ptr<Stream> inner) = 0;
  virtual ServeLogin login() const { return {}; }
  /// Takes a fault that changes the broker's responses for some time, such as a missing topic.
  virtual void inject(const FaultSpec& /*fault*/) {}
};

/// The broker as one application uses it. Its input is this object itself.
class BrokerClient : public Input {
 public:
  /// A broker's output is either followed or queried, and the other function returns nullptr.
  /// Requires: carries() is true for each channel.
  virtual std::unique_ptr<OutputStream> output(const Channels& /*channels*/) { return nullptr; }
  virtual std::unique_ptr<OutputQuery> query(const IoChannel& /*channel*/) { return nullptr; }
  virtual std::unique_ptr<BrokerProxy> proxy(Interceptor& interceptor) = 0;

  /// Returns how far the program's clock may jump now, before a session or a transaction expires.
  virtual Duration room_for_skip(Time now) const = 0;
  /// Brings WireTrace::client up to date. Its last group of members is set if `is_over`.
  virtual void sum_up(bool is_over) = 0;
};

/// A broker or a cluster of them in one run.
class MessageBroker {
 public:
  virtual ~MessageBroker() = default;

  /// Requires: both arguments outlive the result.
  virtual std::unique_ptr<BrokerClient> client(const Program& program, InputView trace) = 0;
  /// Returns whether a program could read and write now, although some servers may be down. Called
  /// ten times a second.
  virtual bool can_serve() = 0;
  /// Returns whether nothing is left of an earlier fault, such as a replica that is behind.
  virtual bool has_recovered() { return can_serve(); }
  /// The programs' clocks jump by `step`. A broker that redelivers on a timer must jump with them.
  virtual void skip_time(Duration /*step*/) {}
};

}  // namespace faultline::harness
