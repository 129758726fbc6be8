// `Interceptor` pauses the requests and responses of one process at their probes, and hands out the
// pending faults that target those messages.
//
// The connections of all protocols use this class. Each message is held for an instant, so that a
// fault that waits at the message's probe happens first.
#pragma once

#include <deque>
#include <functional>
#include <set>
#include "app/trace/trace_view.h"
#include "harness/run/run.h"
#include "runtime/sync.h"
#include "runtime/tcp_control.h"

namespace faultline::harness {

inline constexpr Duration time_at_probe = 5us;

/// A server refuses this input in one statement, and still takes it as a dead letter.
struct RefusedInput {
  std::string statement;  // See statement_of().
  std::size_t input = 0;
  std::optional<std::string> target{};  // See WireRequest::Item.
};

/// What the interceptors of all applications of a run share.
struct Interception {
  std::map<const Probe*, Reached> last_reached{};
  /// If this returns a time, the message is held until then, and no fault can hit it.
  std::function<std::optional<Time>(const Probe& probe, const Reached& reached,
                                    const ProgramStart& sender)>
      hold_until{};
  /// The programs are idle, and their clocks jump ahead whenever no request is in flight. So a
  /// request that only waits for new input must not stay in flight (check/time_skip.h).
  bool is_skipping = false;
  bool is_over = false;  // The programs may still exit, but each message breaks its connection.
  /// The programs' timers rest, and so must a client that polls for input (check/coalescing.h).
  bool is_resting = false;
  /// Notified after each jump, and when skipping or a rest ends.
  Condition skipped{};
  bool is_preparing = false;  // The requests of the programs reach no probe, and belong to no row.
  bool is_frozen = false;     // A check is running, so each message waits for `thawed`.
  Condition thawed{};
  /// Called when a request has moved data or failed to, and when another request has failed.
  std::function<void()> on_movement = [] {};
  std::function<void()> on_failed_lookup = [] {};
  /// When a program last sent each server a request that may change data, and when one last did.
  std::map<std::string, Time> last_requests{};
  std::map<std::string, Time> last_writes{};
  /// For each server. See WireProtocol::learned.
  std::map<std::string, std::map<std::string, std::string>> learned{};
  /// Each `lasting_error` fault with its end. They hit all instances, also across their restarts.
  std::vector<std::pair<const FaultSpec*, Time>> lasting_errors{};
  std::map<std::string, std::size_t> held_inputs{};   // By the fault's id. See one_record_form.
  std::map<std::string, std::size_t> write_checks{};  // For each row. See WriteDetector.
  /// For each fault that waits for a message, by its id: the rows that have taken it.
  std::map<std::string, std::set<std::string>> rows_hit{};
  std::optional<RefusedInput> refused{};
  Disturbance disturbance{};

  /// The write before which an instance is paused until a takeover.
  struct PausedWrite {
    const FaultSpec* fault = nullptr;
    Time until{};
    std::size_t start = 0;  // An index into ProcessTrace::starts.
    RequestContext context{};
  };
  std::optional<PausedWrite> paused_write{};
  std::optional<Time> taken_over{};

  struct OpenTransaction {
    std::size_t first_call = 0;  // An index into WireTrace::calls.
    std::set<std::size_t> inputs{};
  };
  /// See WireRequest::transaction. A later process may complete an upload.
  std::map<std::string, OpenTransaction> transactions{};

  /// Records that a fault which belongs to no row has changed a response or a lookup.
  void note_hit(const FaultSpec& fault) { rows_hit[fault.id].insert(""); }
  bool has_hit(const FaultSpec& fault) const {
    const auto rows = rows_hit.find(fault.id);
    return rows != rows_hit.end() && !rows->second.empty();
  }
};

class InterceptedStream;

class Interceptor {
 public:
  /// The interceptor belongs to the last entry of `seen.starts`. Requires: all arguments outlive
  /// it.
  Interceptor(Env& its_env, const Run& its_run, ConnectionView trace, Interception& of_run);

  /// Fires `probe` and pauses briefly. Returns the times of this and the previous occurrence; a
  /// fault armed between them hits this one. `server_id` is the probe's subject. Suspends. Errors:
  /// cancelled.
  Result<Reached> reach(const Probe& probe, std::int32_t server_id, RequestContext context);

  /// Returns the context of a request that is sent now. `target` is its statement or its topics.
  /// `row` is a result of add_row().
  RequestContext context_of(const RequestKind& kind, const std::string& target,
                            std::string row = {}, std::vector<std::size_t> inputs = {}) const;
  /// Returns the name of the row for requests of this shape, and adds the row if it is new.
  std::string add_row(const std::string& shape, RequestRow row);
  std::string row_name(const std::string& shape, const std::string& server) const;
  /// Notes the response to a request that has moved data.
  void note_transfer(const RequestKind& kind, const std::string& target);
  void note_success(const RequestKind& kind, const RequestContext& context);
  void note_failure(const RequestKind& kind, bool was_refused);
  /// Notes a connection that has succeeded or failed.
  void note_connection(bool is_to_server, bool has_failed);
  /// The next turn of a batch begins, whose requests are no reactions to the earlier faults.
  void forget_faults() { situation_ = {.path = situation_.path}; }

  std::uint64_t next_occurrence(const Probe& probe) const;

  /// Queues a fault. It hits the message that is paused at its probe, or else the next matching
  /// message.
  void inject(const FaultSpec& fault);
  void cancel_waiting_faults() { waiting_faults_.clear(); }
  /// Removes and returns the first waiting fault that fits, or else a lasting error that fits.
  /// `row` is that of the request which gets it, or empty if the fault hits the whole connection.
  /// Returns nullptr if there is none.
  const FaultSpec* take_fault(const std::string& row,
                              const std::function<bool(const FaultSpec&)>& fits);
  /// Returns once how late the error is that take_fault() has just returned.
  Duration take_error_latency() { return std::exchange(error_latency_, {}); }

  /// Returns whether a fault breaks the connection before this request leaves. The program cannot
  /// tell that from the loss of the response, and may not wait for one.
  bool loses_request(const RequestKind& kind, const RequestContext& context);
  /// Reaches "after request", and applies a fault that delays the response. Returns: whether a
  /// fault breaks the connection. Suspends. Errors: cancelled.
  Result<bool> loses_other_response(std::int32_t server_id, const RequestContext& context);

  /// Holds a message back. The delay ends early if the program closes the connection. Suspends.
  /// Errors: cancelled.
  Result<> delay(Duration latency);
  /// The same for a `late_response` fault at this request.
  Result<> delay_response(const FaultSpec& fault, const RequestKind& kind, RequestId request);
  /// Call this before the response to a request that has achieved nothing. A client that retries
  /// without a pause would make a simulated minute take several real ones. So after a burst of
  /// retries, the responses slow down as if the server were busy. Suspends. Errors: cancelled.
  Result<> slow_down_retry();
  bool delays_message() const { return delayed_ > 0; }

  /// Returns whether the fault targets this kind of request or has no specific target.
  bool targets_request(const FaultSpec& fault, const RequestKind& kind) const;

  /// Returns whether the process waits for a connection or for a response. Where the protocol is
  /// unknown, a request that is older than `unknown_for` is taken to have no response.
  bool has_request_in_flight(Duration unknown_for) const;
  /// Returns whether the process waits for a server of --with, even in a blocking request.
  bool awaits_server() const;

  Env& env;
  const Run& run;
  ConnectionView seen;
  Interception& shared;
  const std::size_t start;
  std::string row_prefix{};  // It names the application, if the test has several.
  std::size_t connecting = 0;
  std::function<void(const Probe&)> on_probe = [](const Probe&) {};
  /// The process has closed a connection with an unanswered request while time was skipped.
  bool has_abandoned_request = false;

 private:
  friend class InterceptedStream;

  void note_retry(const RequestKind* kind, bool moves_data);
  void await_takeover(const FaultSpec& pause);
  bool takes_over(const RequestKind& kind, const RequestContext& context) const;

  std::set<const InterceptedStream*> streams_;
  std::deque<const FaultSpec*> waiting_faults_;
  std::size_t delayed_ = 0;
  Duration error_latency_{};
  RequestContext situation_;  // Its `path` is that of the last transfer.
  Time last_transfer_{};
  const RequestKind* retried_ = nullptr;  // Of the last failed attempt. Null for a connection.
  Time retries_drained_at_{};  // The time at which the leaky bucket of retries will be empty.
  std::int64_t retries_ = 0;

 public:
  /// The fibers of LateStream and of the proxies. They come last, because they use the other
  /// members until they end.
  TaskGroup deliveries{env.tasks};
};

/// A stream that forwards every call to another stream. A subclass overrides the calls that it
/// intercepts.
class ForwardingStream : public Stream, public ControlledStream {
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
  TcpControl* tcp_control() override { return tcp_control_of(*inner_); }

 protected:
  Stream& inner() const { return *inner_; }
  Result<> break_connection() {
    inner_->reset();
    return Error(Errc::connection_reset);
  }

 private:
  const std::unique_ptr<Stream> inner_;
};

/// A connection of the process whose requests are read.
class InterceptedStream : public ForwardingStream {
 public:
  InterceptedStream(Interceptor& interceptor, std::unique_ptr<Stream> inner);
  ~InterceptedStream() override;

  Result<> shutdown_write() override;

  /// See the functions of Interceptor with these names.
  virtual bool has_request_in_flight(Duration unknown_for) const = 0;
  virtual bool awaits_server() const { return false; }

 protected:
  Interceptor& interceptor() const { return interceptor_; }
  Time now() const { return interceptor_.run.world.now(); }
  /// A subclass says here whether the program waits for a response, even one that is held back.
  void set_awaits_response(bool awaits) { awaits_response_ = awaits; }
  /// Call this before a request leaves. If a fault makes it late, the next write is held back.
  void hold_if_late(const RequestKind& kind, const RequestContext& context, RequestId request,
                    const std::string& key = {});
  void set_last_request(const RequestKind& kind) { last_request_ = &kind; }

 private:
  void note_close();

  Interceptor& interceptor_;
  bool awaits_response_ = false;
  const RequestKind* last_request_ = nullptr;
};

}  // namespace faultline::harness
