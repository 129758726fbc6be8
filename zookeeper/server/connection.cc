#include "zookeeper/server/connection.h"

#include "zookeeper/catalog/bugs.h"
#include "zookeeper/catalog/probes.h"
#include "zookeeper/server/four_letter_words.h"
#include "zookeeper/server/membership.h"
#include "zookeeper/server/service.h"
#include "zookeeper/tree/reads.h"

namespace faultline::zookeeper {
namespace {

constexpr TracePoint connection_closed{"zookeeper.connection_closed", TraceLevel::info};
constexpr TracePoint sasl_refused{"zookeeper.sasl_refused", TraceLevel::warning};

constexpr std::size_t queued_requests_max = 1000;
// The reader stops while so much waits for the client to read it.
constexpr std::size_t unsent_bytes_max = 1 << 20;
constexpr std::size_t handshake_bytes_max = 1024;

/// Whether its answer is small, or shares its bytes with the tree.
bool may_be_queued(OpCode code) { return code == OpCode::exists || code == OpCode::get_data || code == OpCode::ping; }

/// What a write can add to the tree beyond its own bytes.
std::size_t acl_bytes_of(const Request& request, const Identities& identities) {
  std::size_t bytes = expansion_bytes(request.operation.acl, identities);
  for (const Operation& operation : request.multi) bytes += expansion_bytes(operation.acl, identities);
  return std::min(bytes, acl_expansion_bytes_max);
}

void count_answer(Traffic& traffic, Duration latency) {
  ++traffic.sent;
  ++traffic.answered;
  traffic.latency_min = std::min(traffic.latency_min, latency);
  traffic.latency_max = std::max(traffic.latency_max, latency);
  traffic.latency_sum += latency;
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

Connection::~Connection() { service_.remove(id_, ticket_); }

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
  service_.env.trace.emit(connection_closed, {{"peer", peer().host}, {"session", hex(session_)}, {"why", why}});
  tasks_.cancel();
}

void Connection::check_time(Time now) {
  if (now >= deadline_) return close(has_stopped_reading_ ? "the client does not read" : "the handshake has timed out");
  if (account_.contended() && now >= after(std::min(reading_since_, writing_since_), service_.config.tick()))
    return close("the client is too slow, and others need the memory");
  if (session_ != 0 && service_.replica.node().is_left_out()) return close("the majority has another history");
  if (session_ == 0 || has_lease(now)) return;
  reachable(probes::lease_lapsed);
  close("no leader confirms the session");
}

bool Connection::has_lease(Time now) const {
  return now - std::max(own_lease_, service_.sessions.lease().value_or(own_lease_)) <= timeout_ / 3;
}

// --- requests ---

Result<> Connection::serve(tls::TlsStream* secure) {
  if (secure != nullptr) TRY(begin_tls(*secure));
  if (const std::optional<std::string> answer = answer_four_letter_word(TRY(frames_.peek_length()), service_)) {
    output_.bytes(as_bytes(*answer));
    output_grew();
    return {};
  }
  if (!TRY(shake_hands())) return {};
  frames_.set_limit(static_cast<std::size_t>(service_.config.frame_bytes_max));
  while (!is_ending_) {
    TRY(reader_news_.wait_until(
        [this] { return queue_.size() < queued_requests_max && output_.size() + writing_bytes_ < unsent_bytes_max; }));
    TRY(take_request());
    maybe_yield();
    if (tasks_.cancelled()) return Error(Errc::cancelled);
  }
  return {};
}

Result<> Connection::take_request() {
  Queued queued{.request = {}, .memory = MemoryCharge(account_)};
  const std::int64_t length = std::clamp<std::int64_t>(TRY(frames_.peek_length()), 0, service_.config.frame_bytes_max);
  TRY(queued.memory.grow(sizeof queued + static_cast<std::size_t>(length)));
  reading_since_ = service_.now();
  const Slice frame = TRY(frames_.next());
  reading_since_ = no_deadline;
  if (tasks_.cancelled()) return Error(Errc::cancelled);
  if (frame.size() < sizeof(Request::xid) + sizeof(OpCode)) return Error(Errc::malformed, "a request without a header");
  queued.arrived = service_.now();
  ++traffic_.received;
  ++service_.traffic.received;
  const bool is_whole = JuteReader(frame)(queued.request);
  const OpCode code = queued.request.code();

  bool is_sign_of_life = noted_after_ != service_.sessions.last_report_at();
  if (bug(bugs::clickhouse_121361) && code != OpCode::ping && !service_.replica.core().leads()) is_sign_of_life = false;
  if (is_sign_of_life) {
    noted_after_ = service_.sessions.last_report_at();
    service_.sessions.note_activity(session_);
  }

  if (code == OpCode::sasl) service_.env.trace.emit(sasl_refused, {{"peer", peer().host}, {"why", "SASL is not supported"}});
  const bool is_unknown = name_of(code).empty() || code == OpCode::check;
  queued.error = is_unknown ? ErrorCode::unimplemented : is_whole ? refusal_of(queued.request) : ErrorCode::marshalling_error;
  is_ending_ = is_unknown || code == OpCode::close;
  queued.is_logged = queued.error == ErrorCode::ok && is_logged(code);
  if (bug(bugs::zookeeper_1675) && code == OpCode::sync && service_.replica.core().leads()) queued.is_logged = false;
  if (queued.is_logged) {
    TRY(queued.memory.grow(acl_bytes_of(queued.request, identities_)));
    submit(std::move(queued), frame);
    return code == OpCode::reconfig ? finish_reconfig() : Result<>();
  }
  if (!queue_.empty() && code == OpCode::get_data)
    TRY(queued.memory.grow(reply_bytes(service_.replica.state().tree, queued.request, session_)));
  if (!queue_.empty() && may_be_queued(code)) {
    if (bug(bugs::clickhouse_28197) && queued.request.operation.watch) read_and_watch(queued.request);
    queue_.push_back(std::move(queued));
    return {};
  }
  TRY(wait_for_queue());
  if (!may_be_queued(code)) TRY(queued.memory.grow(reply_bytes(service_.replica.state().tree, queued.request, session_)));
  answer_locally(queued);
  return {};
}

Result<> Connection::wait_for_queue() {
  return reader_news_.wait_until([this] { return queue_.empty(); });
}

void Connection::submit(Queued queued, const Slice& frame) {
  service_.replica.submit({.kind = Command::Kind::request,
                           .session = session_,
                           .epoch = epoch_,
                           .sequence = ++sequence_,
                           .time_ms = to_unix_ms(service_.env.clock.wall_now()),
                           .identities = identities_,
                           .request = frame});
  queued.request = {.xid = queued.request.xid, .operation = {.code = queued.request.code()}};
  queue_.push_back(std::move(queued));
}

/// The leader changes the voters after the reconfig is applied. The response leaves when it has, so that an operator may stop the
/// removed servers at once. It also leaves before the client would give up, because a new participant may not be running yet.
Result<> Connection::finish_reconfig() {
  holds_output_ = true;
  TRY(wait_for_queue());
  const Time give_up_at = after(service_.now(), timeout_ / 3);
  const Replica& replica = service_.replica;
  while (!has_voters_of(replica.core(), replica.state().configuration().members) && service_.now() < give_up_at)
    TRY(sleep_until(after(service_.now(), service_.config.round_interval() / 4)));
  holds_output_ = false;
  writer_news_.notify_one();
  return {};
}

void Connection::take_write_outcome(const Outcome& outcome) {
  if (tasks_.cancelled()) return;
  respond(queue_.front(), outcome.reply);
  for (queue_.pop_front(); !queue_.empty() && !queue_.front().is_logged; queue_.pop_front()) answer_locally(queue_.front());
  reader_news_.notify_one();
}

void Connection::answer_locally(const Queued& queued) {
  const Request& request = queued.request;
  respond(queued, queued.error == ErrorCode::ok ? carry_out(request) : Reply{.code = request.code(), .error = queued.error});
}

// --- output ---

void Connection::respond(const Queued& queued, const Reply& reply) {
  const Time now = service_.now();
  check_time(now);
  if (tasks_.cancelled()) return;
  ResponseHeader header{queued.request.xid, service_.replica.state().zxid, reply.error};
  if (bug(bugs::zookeeper_1412) && reply.code == OpCode::get_data) header.zxid = last_zxid_sent_;
  last_zxid_sent_ = header.zxid;
  if (reply.code == OpCode::auth) header.zxid = 0;
  if (reply.error == ErrorCode::unimplemented && is_ending_) header.zxid = -1;
  reply.error == ErrorCode::ok ? write_frame(output_, header, reply) : write_frame(output_, header);
  if (reply.error == ErrorCode::auth_failed) is_ending_ = true;
  count_answer(traffic_, now - queued.arrived);
  count_answer(service_.traffic, now - queued.arrived);
  output_grew();
}

void Connection::send_event(const Change& change, Zxid zxid) {
  bool may_read = change.acl == nullptr || permits(*change.acl, identities_, permission::read);
  if (bug(bugs::zookeeper_4799)) may_read = true;
  if (!may_read || tasks_.cancelled()) return;
  write_frame(output_, ResponseHeader{xid::event, zxid}, WatchEvent{change.type, change.path});
  ++traffic_.sent;
  ++service_.traffic.sent;
  output_grew();
  // Events cannot wait for memory as requests do, and none may be left out.
  if (service_.memory.used() > service_.memory.capacity() && output_.size() > unsent_bytes_max / 16)
    close("the client does not read its watch events");
}

void Connection::output_grew() {
  output_memory_.correct_to(output_.size() + writing_bytes_);
  writer_news_.notify_one();
}

Result<> Connection::write_output() {
  for (;;) {
    TRY(writer_news_.wait_until(
        [this] { return (output_.size() > 0 && !holds_output_) || (has_stopped_reading_ && queue_.empty()); }));
    if (output_.size() == 0) break;
    writing_bytes_ = output_.size();
    writing_since_ = service_.now();
    TRY(write_all(*stream_, std::exchange(output_, codec::Encoder()).finish(), no_deadline));
    writing_bytes_ = 0;
    writing_since_ = no_deadline;
    output_memory_.correct_to(output_.size());
    reader_news_.notify_one();
  }
  // A close with unread bytes would be a reset, which can overtake the last response.
  TRY(stream_->shutdown_write());
  const Time give_up_at = after(service_.now(), service_.config.tick() / 2);
  std::array<std::uint8_t, 1024> ignored{};
  while (service_.now() < give_up_at && TRY(stream_->read_some(ignored, give_up_at)) > 0) maybe_yield();
  return {};
}

}  // namespace faultline::zookeeper
