// `Interceptor` pauses the requests and responses of one process at their probes, and hands out the
// pending faults that target those messages.
//
// The connections of all protocols use this class. Each message is held for an instant, so that a
// fault that waits at the message's probe happens first.
#pragma once

#include <deque>
#include <functional>
#include "harness/programs/application/observation.h"
#include "harness/run/run.h"

namespace faultline::harness {

/// The last time at which any application of the run reached each probe.
using LastReached = std::map<const Probe*, Time>;

class Interceptor {
 public:
  /// The interceptor belongs to the last entry of `seen.starts`. Requires: all arguments outlive
  /// it.
  Interceptor(Env& its_env, const Run& its_run, Observation& observed, LastReached& last_reached)
      : env(its_env),
        run(its_run),
        seen(observed),
        start(seen.starts.size() - 1),
        last_reached_(last_reached) {}

  /// Fires `probe` and pauses briefly. Returns the times of this and the previous occurrence; a
  /// fault armed between them hits this one. `server_id` is the probe's subject. Suspends. Errors:
  /// cancelled.
  Result<Reached> reach(const Probe& probe, std::int32_t server_id);

  /// Queues a fault. It hits the message that is paused at its probe, or else the next matching
  /// message.
  void inject(const FaultSpec& fault) { waiting_faults_.push_back(&fault); }
  void cancel_waiting_faults() { waiting_faults_.clear(); }
  /// Removes and returns the first waiting fault that fits. Returns nullptr if there is none.
  const FaultSpec* take_fault(const std::function<bool(const FaultSpec&)>& fits);

  /// Holds a message back. The delay ends early if the program closes the connection. Suspends.
  /// Errors: cancelled.
  Result<> delay(Duration latency);
  bool delays_message() const { return delayed_ > 0; }

  Env& env;
  const Run& run;
  Observation& seen;
  const std::size_t start;

 private:
  LastReached& last_reached_;
  std::deque<const FaultSpec*> waiting_faults_;
  std::size_t delayed_ = 0;
};

/// Returns whether the fault targets this kind of request or has no specific target.
bool targets_request(const FaultSpec& fault, const RequestKind& kind);

/// A stream that forwards every call to another stream. A subclass overrides the calls that it
/// intercepts.
class ForwardingStream : public Stream {
 public:
  explicit ForwardingStream(std::unique_ptr<Stream> inner) : inner_(std::move(inner)) {}

  Result<std::size_t> read_some(MutableBytes buffer, Time deadline) override {
    return inner_->read_some(buffer, deadline);
  }
  Result<std::size_t> write_some(std::span<const Bytes> pieces, Time deadline) override {
    return inner_->write_some(pieces, deadline);
  }
  Result<> shutdown_write() override { return inner_->shutdown_write(); }
  void reset() override { inner_->reset(); }
  bool peer_has_ended() override { return inner_->peer_has_ended(); }
  const Endpoint& local() const override { return inner_->local(); }
  const Endpoint& peer() const override { return inner_->peer(); }

 protected:
  Stream& inner() const { return *inner_; }
  Result<> break_connection() {
    inner_->reset();
    return Error(Errc::connection_reset);
  }

 private:
  const std::unique_ptr<Stream> inner_;
};

}  // namespace faultline::harness
