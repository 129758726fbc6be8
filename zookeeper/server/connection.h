// A Connection serves one client. One fiber reads the client's requests, and another fiber writes
// the responses and watch events.
//
// Requests take effect and get their responses in the order of arrival. A write goes into the log
// at once, and waits in a queue until this server applies it. A read after that write waits in the
// same queue, and gets its response in the step that applies the write. A read with a large
// response is not queued: the reading fiber stops until the queue is empty, and first reserves the
// memory for the response.
//
// Some work is as large as the client chooses: long reads, restoring watches, and sending the
// events of large transactions. The two fibers do this work themselves, and yield during it.
// Applying a write cannot yield, so write_cost.h limits the number of writes in the log.
//
// The implementation is in connection.cc (lifecycle and queue), output.cc (responses and events),
// handshake.cc (sessions) and local_requests.cc (requests that need no log).
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>

#include "runtime/frame_reader.h"
#include "runtime/memory_pool.h"
#include "runtime/sync.h"
#include "runtime/tasks.h"
#include "tls/stream.h"
#include "zookeeper/server/write_cost.h"
#include "zookeeper/tree/state.h"
#include "zookeeper/tree/watches.h"

namespace faultline::zookeeper {

class Service;

/// Traffic counters of one connection, or of all connections together.
struct Traffic {
  std::int64_t received = 0;  // frames
  std::int64_t sent = 0;
  std::int64_t responded = 0;
  Duration latency_min = Duration::max();
  Duration latency_max{};
  Duration latency_sum{};
};

/// The changes of a transaction that has triggered watches. The receiving connections share the
/// batch until all of them have sent their events.
struct EventBatch {
  Zxid zxid = 0;
  std::vector<Change> changes{};
  std::vector<Indexes> lists{};  // These are the same lists as in Firing.
  std::size_t bytes = 0;
  MemoryCharge memory{};
};

class Connection {
 public:
  /// `service` must outlive the connection.
  Connection(Service& service, std::uint64_t id, std::unique_ptr<Stream> stream);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  /// Suspends until the connection has ended. `secure` is the connection's stream, if that needs a
  /// TLS handshake.
  void run(tls::TlsStream* secure);

  // --- none of these suspends ---

  /// Closes the connection at once. The client does not learn the outcome of its pending writes.
  void close(std::string_view why);
  /// Closes the connection if its handshake or its shutdown takes too long, if a slow client holds
  /// memory that others wait for, or if the server's lease is too old for the session.
  void check_time(Time now);
  /// Called when the command with this connection's ticket has been applied.
  void take_ticket_outcome(const Outcome& outcome);
  /// Called when the next write of this connection has taken effect.
  void take_write_outcome(const Outcome& outcome);
  /// `lists` selects the lists of the batch that this connection receives.
  void send_events(const std::shared_ptr<const EventBatch>& batch, Indexes lists);

  const Endpoint& peer() const { return stream_->peer(); }
  SessionId session() const { return session_; }  // Returns 0 until the handshake has ended.
  std::int64_t epoch() const { return epoch_; }
  Duration timeout() const { return timeout_; }
  std::size_t outstanding() const { return queue_.size(); }
  const Traffic& traffic() const { return traffic_; }

 private:
  // The reading fiber stops while this many bytes wait for the client to read them.
  static constexpr std::size_t unsent_bytes_max = 1 << 20;

  struct Queued {
    Request request;  // A logged request keeps only its xid and its code.
    bool is_logged = false;
    /// If not ok, the request is not executed, and the response has this error.
    ErrorCode error = ErrorCode::ok;
    Time arrived{};
    MemoryCharge memory{};
    WriteCost cost{};
    std::optional<Mutex::Guard> turn{};  // A costly write holds this lock.
    std::string admin_change{};  // If not empty, this text is logged when the write succeeds.
  };
  /// Events that the writing fiber will encode, and the output that comes before them.
  struct DeferredEvents {
    std::shared_ptr<const EventBatch> batch;
    Indexes lists;
    std::vector<Slice> before{};
  };

  // connection.cc
  Result<> serve(tls::TlsStream* secure);
  bool may_take_request() const;
  Result<> take_request();
  Result<> wait_for_queue();
  Result<> submit(Queued queued, const Slice& frame);
  void enqueue(Queued queued);
  void dequeue();
  Result<> finish_reconfig();
  void respond_locally(const Queued& queued);
  bool has_lease(Time now) const;

  // output.cc
  void respond(const Queued& queued, const Reply& reply);
  void respond_to_long_read(const Queued& queued, std::size_t reply_bytes);
  ResponseHeader header_for(const Queued& queued, const Reply& reply, Zxid zxid);
  void finish_response(const Queued& queued);
  void encode_event(codec::Encoder& encoder, const Change& change, Zxid zxid);
  void defer(DeferredEvents events);
  void check_unsent_events();
  std::size_t unsent_bytes() const {
    return output_.size() + writing_bytes_ + deferred_bytes_ + batch_bytes_;
  }
  void output_grew();
  Result<> write_output();
  Result<> write_pieces(const std::vector<Slice>& pieces);
  Result<> write_deferred();

  // handshake.cc
  Result<> begin_tls(tls::TlsStream& secure);
  Result<bool> shake_hands();
  Result<> open_session(std::int32_t timeout_ms);
  Result<> resume_session(const ConnectRequest& request, std::int32_t timeout_ms);
  Result<bool> pass_through_log(Command command);

  // local_requests.cc
  ErrorCode refusal_of(const Request& request, const WriteCost& cost) const;
  ErrorCode refusal_of(const Reconfig& change) const;
  Reply carry_out(const Request& request);
  Reply read_and_watch(const Request& request);
  ErrorCode authenticate(const Id& credentials);
  ErrorCode restore_watches(const WatchSet& watches);

  // These members never change.
  Service& service_;
  const std::uint64_t id_;
  const std::unique_ptr<Stream> stream_;

  // Session state.
  SessionId session_ = 0;
  std::int64_t epoch_ = 0;
  std::int64_t sequence_ = 0;  // The number of the last submitted write.
  Duration timeout_{};
  Time own_lease_{};  // The connection's handshake went through the log after this time.
  /// The value of last_report_at() when the session was last marked as active.
  Time noted_after_ = no_deadline;
  Identities identities_;
  AccessCheck access_{identities_};
  Zxid last_zxid_sent_ = 0;

  // These members change, and exist only in memory.
  FrameReader frames_;
  MemoryAccount account_;
  std::uint64_t ticket_ = 0;
  std::optional<bool> ticket_took_effect_;
  std::deque<Queued> queue_;  // The first entry is always a logged request.
  Duration queued_cost_{};
  std::size_t queued_ephemeral_bytes_ = 0;
  std::deque<DeferredEvents> deferred_;  // These events are sent before `output_`.
  /// Events that arrive during a long read. They are held back, because the read returns the tree
  /// as it was before those events.
  std::optional<std::vector<DeferredEvents>> after_read_;
  codec::Encoder output_;
  std::size_t writing_bytes_ = 0;
  std::size_t deferred_bytes_ = 0;  // The number of deferred bytes that only this connection holds.
  /// The size of the event batches that are shared with other connections.
  std::size_t batch_bytes_ = 0;
  MemoryCharge output_memory_;
  Time reading_since_ = no_deadline;  // The time at which the wait for the rest of a frame began.
  Time writing_since_ = no_deadline;
  Time deadline_;           // The deadline for the handshake or for the shutdown.
  bool is_ending_ = false;  // Whether the connection ends after the current request.
  bool has_stopped_reading_ = false;
  bool holds_output_ = false;
  Traffic traffic_;
  Condition reader_news_;
  Condition writer_news_;
  TaskGroup tasks_;  // This member is declared last, because its fibers use all other members.
};

}  // namespace faultline::zookeeper
