#include "zookeeper/server/connection.h"

#include "zookeeper/catalog/bugs.h"
#include "zookeeper/catalog/probes.h"
#include "zookeeper/server/admin_log.h"
#include "zookeeper/server/four_letter_words.h"
#include "zookeeper/server/membership.h"
#include "zookeeper/server/service.h"
#include "zookeeper/tree/reads.h"

namespace faultline::zookeeper {
namespace {

constexpr TracePoint connection_closed{"zookeeper.connection_closed", TraceLevel::info};
constexpr TracePoint sasl_refused{"zookeeper.sasl_refused", TraceLevel::warning};

constexpr std::size_t queued_requests_max = 1000;
// Before a larger request is parsed, the reading fiber lets other fibers run.
constexpr std::size_t small_frame_bytes = 16 << 10;
constexpr std::size_t handshake_bytes_max = 1024;

/// Returns whether a read may wait in the queue. Its response must be small, or share its bytes
/// with the tree.
bool may_be_queued(OpCode code) {
  return code == OpCode::exists || code == OpCode::get_data || code == OpCode::ping;
}

}  // namespace

Connection::Connection(Service& service, std::uint64_t id, std::unique_ptr<Stream> stream)
    : service_(service),
      id_(id),
      stream_(std::move(stream)),
      identities_{{"ip", stream_->peer().host}},
      frames_(*stream_, handshake_bytes_max),
      account_(service.memory),
      output_memory_(account_),
      deadline_(after(service.now(), 5 * service.config.tick())),
      tasks_(service.env.tasks) {
  if (service.config.skips_acl) identities_.push_back(super_user());
  service_.add(id_, *this);
}

Connection::~Connection() {
  service_.queued_cost -= queued_cost_;
  service_.remove(id_, ticket_);
}

void Connection::run(tls::TlsStream* secure) {
  tasks_.spawn("zookeeper writer", [this] {
    static_cast<void>(write_output());
    tasks_.cancel();
  });
  tasks_.spawn("zookeeper reader", [this, secure] {
    const Result<> served = serve(secure);
    if (!served && served.error() != Errc::closed) return close(to_string(served.error()));
    has_stopped_reading_ = true;
    deadline_ = after(service_.now(), std::max(timeout_, service_.config.tick()));
    writer_news_.notify_one();
  });
  tasks_.join();
}

void Connection::close(std::string_view why) {
  if (tasks_.cancelled()) return;
  service_.env.trace.emit(connection_closed,
                          {{"peer", peer().host}, {"session", hex(session_)}, {"why", why}});
  tasks_.cancel();
}

void Connection::check_time(Time now) {
  if (now >= deadline_)
    return close(has_stopped_reading_ ? "the client does not read" : "the handshake has timed out");

  const bool is_contended =
      account_.contended() || (batch_bytes_ > 0 && service_.event_memory.contended());
  if (is_contended &&
      now >= after(std::min(reading_since_, writing_since_), service_.config.tick()))
    return close("the client is too slow, and others need the memory");

  if (session_ != 0 && service_.replica.node().is_left_out())
    return close("the majority has another history");
  if (session_ == 0 || has_lease(now)) return;
  reachable(probes::lease_lapsed);
  close("no leader confirms the session");
}

/// Returns whether a leader has confirmed the session within the last third of its timeout.
bool Connection::has_lease(Time now) const {
  return now - std::max(own_lease_, service_.sessions.lease().value_or(own_lease_)) <= timeout_ / 3;
}

// --- requests ---

Result<> Connection::serve(tls::TlsStream* secure) {
  if (secure != nullptr) TRY(begin_tls(*secure));
  const std::int32_t first = TRY(frames_.peek_length());
  // Yield, because many connections may send a four-letter word at the same time.
  if (first > static_cast<std::int32_t>(handshake_bytes_max)) maybe_yield();
  if (const std::optional<std::string> response = respond_to_four_letter_word(first, service_)) {
    output_.bytes(as_bytes(*response));
    output_grew();
    return {};
  }

  if (!TRY(shake_hands())) return {};
  frames_.set_limit(static_cast<std::size_t>(service_.config.frame_bytes_max));
  while (!is_ending_) {
    TRY(reader_news_.wait_until([this] { return may_take_request(); }));
    TRY(take_request());
    maybe_yield();
    if (tasks_.cancelled()) return Error(Errc::cancelled);
  }
  return {};
}

bool Connection::may_take_request() const {
  if (unsent_bytes() >= unsent_bytes_max) return false;
  if (queue_.empty()) return true;
  return queue_.size() < queued_requests_max && queued_cost_ < connection_cost_max &&
         service_.queued_cost < server_cost_max;
}

/// Reads one request. Then submits it to the log, queues it after pending writes, or responds
/// locally.
Result<> Connection::take_request() {
  Queued queued{.request = {}, .memory = MemoryCharge(account_)};
  const std::int64_t length =
      std::clamp<std::int64_t>(TRY(frames_.peek_length()), 0, service_.config.frame_bytes_max);
  TRY(queued.memory.grow(sizeof queued + static_cast<std::size_t>(length)));
  reading_since_ = service_.now();
  const Slice frame = TRY(frames_.next());
  reading_since_ = no_deadline;
  if (frame.size() > small_frame_bytes) maybe_yield();

  if (service_.sends_clients_away()) close(why_clients_are_sent_away);
  if (tasks_.cancelled()) return Error(Errc::cancelled);
  if (frame.size() < sizeof(Request::xid) + sizeof(OpCode))
    return Error(Errc::malformed, "a request without a header");

  queued.arrived = service_.now();
  ++traffic_.received;
  ++service_.traffic.received;
  const bool is_whole = JuteReader(frame)(queued.request);
  const OpCode code = queued.request.code();

  // The session is marked as active only once between two activity reports.
  bool must_note_activity = noted_after_ != service_.sessions.last_report_at();
  if (bug(bugs::clickhouse_121361) && code != OpCode::ping && !service_.replica.core().leads())
    must_note_activity = false;
  if (must_note_activity) {
    noted_after_ = service_.sessions.last_report_at();
    service_.sessions.note_activity(session_);
  }

  if (code == OpCode::sasl)
    service_.env.trace.emit(sasl_refused,
                            {{"peer", peer().host}, {"why", "SASL is not supported"}});

  const bool is_unknown = name_of(code).empty() || code == OpCode::check;
  const DataTree& tree = service_.replica.state().tree;
  queued.cost = cost_of(queued.request, frame.size(), identities_,
                        tree.ephemeral_bytes_of(session_) + queued_ephemeral_bytes_);
  if (frame.size() > small_frame_bytes) maybe_yield_before(queued.cost.time);
  if (is_unknown) {
    queued.error = ErrorCode::unimplemented;
  } else {
    queued.error =
        is_whole ? refusal_of(queued.request, queued.cost) : ErrorCode::marshalling_error;
  }

  is_ending_ = is_unknown || code == OpCode::close;
  queued.is_logged = queued.error == ErrorCode::ok && is_logged(code);
  if (bug(bugs::zookeeper_1675) && code == OpCode::sync && service_.replica.core().leads())
    queued.is_logged = false;
  if (queued.is_logged) {
    TRY(submit(std::move(queued), frame));
    return code == OpCode::reconfig ? finish_reconfig() : Result<>();
  }

  if (!queue_.empty() && code == OpCode::get_data)
    TRY(queued.memory.grow(reply_bytes(tree, queued.request, session_, no_pause)));
  if (!queue_.empty() && may_be_queued(code)) {
    if (bug(bugs::clickhouse_28197) && queued.request.operation.watch)
      read_and_watch(queued.request);
    enqueue(std::move(queued));
    return {};
  }

  TRY(wait_for_queue());
  const std::size_t bytes =
      may_be_queued(code) ? 0 : reply_bytes(tree, queued.request, session_, maybe_yield);
  if (!may_be_queued(code)) TRY(queued.memory.grow(bytes));
  queued.error == ErrorCode::ok&& visits_descendants(code) ? respond_to_long_read(queued, bytes)
                                                           : respond_locally(queued);
  return {};
}

Result<> Connection::wait_for_queue() {
  return reader_news_.wait_until([this] { return queue_.empty(); });
}

Result<> Connection::submit(Queued queued, const Slice& frame) {
  if (service_.config.reports_changes) queued.admin_change = describe_admin_change(queued.request);
  queued.request = {.xid = queued.request.xid, .operation = {.code = queued.request.code()}};
  TRY(queued.memory.grow(queued.cost.acl_bytes));
  if (queued.cost.time >= costly_write_min) {
    queued.turn = TRY(service_.costly_writes.lock());
    if (service_.now() < service_.next_costly_write_at)
      TRY(sleep_until(service_.next_costly_write_at));
  }
  if (tasks_.cancelled()) return Error(Errc::cancelled);

  service_.replica.submit({.kind = Command::Kind::request,
                           .session = session_,
                           .epoch = epoch_,
                           .sequence = ++sequence_,
                           .time_ms = to_unix_ms(service_.env.clock.wall_now()),
                           .identities = identities_,
                           .request = frame});
  enqueue(std::move(queued));
  return {};
}

void Connection::enqueue(Queued queued) {
  queued_cost_ += queued.cost.time;
  service_.queued_cost += queued.cost.time;
  queued_ephemeral_bytes_ += queued.cost.ephemeral_bytes;
  queue_.push_back(std::move(queued));
}

void Connection::dequeue() {
  const WriteCost& cost = queue_.front().cost;
  queued_cost_ -= cost.time;
  service_.queued_cost -= cost.time;
  queued_ephemeral_bytes_ -= cost.ephemeral_bytes;
  if (queue_.front().turn)
    service_.next_costly_write_at = after(service_.now(), pause_after(cost.time));
  queue_.pop_front();
}

/// The leader changes the voters after the reconfig is applied. The response waits for that change,
/// so that an operator may stop the removed servers at once. But the wait ends before the client
/// would time out, because a new participant may not be running yet.
Result<> Connection::finish_reconfig() {
  holds_output_ = true;
  TRY(wait_for_queue());
  const Time give_up_at = after(service_.now(), timeout_ / 3);
  const Replica& replica = service_.replica;
  while (!has_voters_of(replica.core(), replica.state().configuration().members) &&
         service_.now() < give_up_at)
    TRY(sleep_until(after(service_.now(), service_.config.round_interval() / 4)));
  holds_output_ = false;
  writer_news_.notify_one();
  return {};
}

void Connection::take_write_outcome(const Outcome& outcome) {
  if (tasks_.cancelled()) return;
  const Queued& write = queue_.front();
  if (!write.admin_change.empty() && outcome.reply.error == ErrorCode::ok)
    log_admin_change(service_.env.trace, write.request.code(), write.admin_change, session_,
                     identities_);
  respond(write, outcome.reply);
  for (dequeue(); !queue_.empty() && !queue_.front().is_logged; dequeue())
    respond_locally(queue_.front());
  reader_news_.notify_one();
}

void Connection::respond_locally(const Queued& queued) {
  const Request& request = queued.request;
  respond(queued, queued.error == ErrorCode::ok
                      ? carry_out(request)
                      : Reply{.code = request.code(), .error = queued.error});
}

}  // namespace faultline::zookeeper
