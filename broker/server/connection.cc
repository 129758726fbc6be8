#include "broker/server/connection.h"

#include <algorithm>
#include <array>

#include "base/endian.h"
#include "broker/server/handlers/quotas/broker_quotas.h"
#include "codec/reader.h"

namespace faultline {
namespace {

constexpr TracePoint connection_closed{"server.connection_closed", TraceLevel::debug};
constexpr TracePoint request_refused{"server.request_refused", TraceLevel::warning};
constexpr TracePoint connection_dropped{"server.connection_dropped", TraceLevel::warning};

// These limits are enough for a handshake.
constexpr FrameLimits probation_limits{
    .frame_bytes_max = 1024, .idle_timeout = 1s, .receive_timeout = 1s};

/// Returns the trace event for a connection that ends with this error, or nullptr if the peer
/// closed the connection or the broker is stopping.
const TracePoint* event_of_end(Errc code) {
  switch (code) {
    case Errc::cancelled:
    case Errc::closed:
    case Errc::connection_reset: return nullptr;
    case Errc::malformed:
    case Errc::truncated:
    case Errc::too_large:
    case Errc::unsupported: return &request_refused;
    default: return &connection_dropped;
  }
}

/// Returns what a new connection must prove. The quorum's port requires nothing in a cluster
/// without a key, because nodes cannot be distinguished from other peers.
Admission::Proof proof_for(const RequestStarter& starter) {
  if (!starter.is_for_nodes()) return Admission::Proof::login;
  return starter.trusts_all_peers() ? Admission::Proof::none : Admission::Proof::cluster_key;
}

}  // namespace

Connection::Connection(Env& env, std::unique_ptr<Stream> stream, RequestStarter& starter,
                       ClientGate& gate, Admission& admission, ConnectionLimits limits,
                       std::string listener, SaslListener* sasl)
    : env_(env),
      stream_(std::move(stream)),
      starter_(starter),
      gate_(gate),
      admission_(admission),
      limits_(limits),
      seat_(admission, *stream_, proof_for(starter)),
      caller_(env.tasks, *stream_, admission.client_pools(), limits.request_elements_max),
      frames_(*stream_, env.clock, caller_.memory.requests,
              seat_.on_probation() ? probation_limits : limits.frame),
      in_flight_(limits.requests_in_flight_max),
      readers_(env.tasks) {
  caller_.listener = std::move(listener);
  caller_.host = stream_->peer().host;
  if (sasl == nullptr || seat_.on_probation()) return;

  login_.emplace(env, *sasl, admission.login_budget(), starter, caller_);
  caller_.memory.requests.move_to(admission.login_pool());
  frames_.set_limits({.frame_bytes_max = sasl->settings().sasl_server_max_receive_size,
                      .idle_timeout = std::min(limits.frame.idle_timeout, login_step_timeout),
                      .receive_timeout = login_step_timeout});
}

void Connection::run(tls::TlsStream* secure) {
  if (seat_.refused()) return;
  if (secure == nullptr && !login_) seat_.log_in();

  readers_.spawn("connection reader", [this, secure] {
    // The stream itself logs a handshake that fails.
    const Result<> ended =
        secure == nullptr || begin_tls(*secure) ? read_requests() : Error(Errc::closed);
    trace_end("reader", ended);
    caller_.polls.end();
    in_flight_.close();
  });

  const Result<> ended = send_responses();
  trace_end("writer", ended);
  if (ended) {
    // An error only means that the peer has disconnected.
    static_cast<void>(stream_->shutdown_write());
  } else {
    stream_->reset();
  }

  in_flight_.close();
  stop_reading();
  caller_.appends.close();  // Its requests use the memory that `in_flight_` has charged.
  // The reader may be waiting for memory held by requests that will never get a response.
  while (in_flight_.size() > 0) static_cast<void>(in_flight_.receive());
  readers_.join();
  if (ended && !peer_ended_ && !seat_.on_probation()) linger();
}

void Connection::stop_reading() {
  // The reading fiber is cancelled only while it waits for a frame: a log append that is cancelled
  // half-way would leave the log with an unknown tail.
  stopping_ = true;
  caller_.polls.end();
  if (may_be_cancelled_) readers_.cancel();
}

Result<> Connection::begin_tls(tls::TlsStream& secure) {
  if (stopping_) return Error(Errc::cancelled);
  const Time deadline =
      after(env_.clock.now(),
            seat_.on_probation() ? probation_limits.receive_timeout : login_step_timeout);
  may_be_cancelled_ = true;
  Result<> secured = secure.handshake(deadline, [&](Duration cost) {
    return admission_.login_budget().spend(caller_.host, cost, deadline);
  });
  may_be_cancelled_ = false;
  if (secured && !login_) seat_.log_in();
  if (secured && secure.client_name()) certified_ = &secure;
  if (secured && secure.client_name() && !login_)
    caller_.principal = "User:" + *secure.client_name();
  return secured;
}

Result<std::optional<Frame>> Connection::next_frame() {
  if (stopping_) return Error(Errc::cancelled);
  may_be_cancelled_ = true;
  Result<std::optional<Frame>> next = next_frame_unmuted();
  may_be_cancelled_ = false;
  return next;
}

/// A response may mute the connection while this function waits for a frame. So muting is checked
/// when the frame starts to arrive, before the frame takes any memory.
Result<std::optional<Frame>> Connection::next_frame_unmuted() {
  if (!TRY(frames_.wait_for_next())) return std::optional<Frame>();
  if (caller_.throttle.muted_until) TRY(caller_.throttle.quotas->wait_unmuted(caller_));
  return frames_.next();
}

/// Returns the first frame. If the peer begins with a handshake, returns the first frame after the
/// handshake.
Result<std::optional<Frame>> Connection::first_frame() {
  caller_.is_node = starter_.trusts_all_peers();
  std::optional<Frame> first = TRY(next_frame());
  if (!first || !quorum::is_hello(first->bytes))
    return seat_.on_probation() ? std::nullopt : std::move(first);

  first->memory = {};
  const NextFrame next = [this]() -> Result<Slice> {
    const std::optional<Frame> frame = TRY(next_frame());
    if (!frame) return Error(Errc::closed, "end of stream");
    return frame->bytes;
  };
  admitted_ = TRY(starter_.authenticator().accept(
      *stream_, first->bytes, next, after(env_.clock.now(), limits_.contended_timeout)));

  caller_.is_node = true;
  login_.reset();
  caller_.elements_max = codec::max_array_elements;
  seat_.promote(caller_.memory);
  frames_.set_limits(limits_.frame);
  return next_frame();
}

/// Offers the stream to `starter_`, and returns whether it has taken the stream over.
bool Connection::taken_over(Frame& first) {
  const Slice bytes = first.bytes;
  const NextFrame next = [this, &first]() -> Result<Slice> {
    first.memory = {};  // The code that takes over the stream has its own limits.
    const std::optional<Frame> frame = TRY(frames_.next());
    if (!frame) return Error(Errc::closed, "end of stream");
    return frame->bytes;
  };
  may_be_cancelled_ = true;
  const bool taken = starter_.take_over(*stream_, bytes, next);
  may_be_cancelled_ = false;
  return taken;
}

/// Makes sure that the peer's certificate, and a login that `frame` is part of, are checked against
/// the current metadata. Suspends.
Result<> Connection::pass_gate(const Slice& frame) {
  if (admitted_) return {};
  // Without a required key, the peer may be the node from which this one gets the metadata.
  const bool may_bring_metadata = caller_.is_node && starter_.is_for_nodes();
  const bool asks_for_versions = asks_for(protocol::ApiKey::api_versions, frame);
  const bool logs_in =
      login_ && (login_->has_principal() ? asks_for(protocol::ApiKey::sasl_handshake, frame)
                                         : !asks_for_versions);
  const bool shows_certificate = certified_ != nullptr && !has_passed_gate_ &&
                                 !(asks_for_versions && gate_.has_other_history());
  if ((logs_in || shows_certificate) && !may_bring_metadata) {
    may_be_cancelled_ = true;
    const Result<> is_current = gate_.wait_for_credentials();
    may_be_cancelled_ = false;
    TRY(is_current);
    has_passed_gate_ = true;
  }
  return certified_ == nullptr ? Result<>()
                               : gate_.check_certificate(caller_.listener, *certified_);
}

/// Starts a request. On a SASL listener, `login_` sees the frame first and may handle it itself.
Result<FinishRequest> Connection::start(const Slice& frame) {
  if (!login_) return starter_.start(frame, caller_);
  const bool had_principal = login_->has_principal();
  may_be_cancelled_ = true;
  // Admission is checked here too, because a peer that only guesses passwords never reaches the
  // dispatcher.
  const Result<> admitted = had_principal ? Result<>() : starter_.admit(caller_);
  Result<std::optional<FinishRequest>> login_reply =
      admitted ? login_->screen(frame) : admitted.error();
  may_be_cancelled_ = false;
  if (!login_reply) return login_reply.error();

  if (!had_principal && login_->has_principal()) {
    seat_.log_in();
    caller_.memory.requests.move_to(admission_.client_pools().requests);
    frames_.set_limits(limits_.frame);
  }
  if (!*login_reply) return starter_.start(frame, caller_);
  return **std::move(login_reply);
}

Result<> Connection::read_requests() {
  for (bool is_first = true; !stopping_ && !(login_ && login_->has_failed()); is_first = false) {
    std::optional<Frame> frame = TRY(is_first ? first_frame() : next_frame());
    if (frame) TRY(pass_gate(frame->bytes));
    const bool may_be_taken_over = is_first && caller_.is_node;
    if (!frame || (may_be_taken_over && taken_over(*frame))) {
      peer_ended_ = true;
      return {};
    }

    if (!caller_.is_node) maybe_yield();
    const bool is_metered = meters_ != nullptr && frame->bytes.size() >= sizeof(protocol::ApiKey);
    const auto api =
        static_cast<protocol::ApiKey>(is_metered ? load_be<std::int16_t>(frame->bytes.data()) : -1);
    const Time received = is_metered ? env_.clock.now() : Time();
    FinishRequest finish = TRY(start(frame->bytes));
    TRY(in_flight_.send(InFlight{std::move(finish), std::move(frame->memory), api, received}));
  }
  return {};
}

Result<> Connection::send_responses() {
  for (;;) {
    Result<InFlight> next = in_flight_.receive();
    if (!next && next.error() == Errc::closed) return {};
    const InFlight request = TRY(std::move(next));
    const Reply reply = TRY(request.finish());
    if (meters_ != nullptr) count(request, reply);
    if (reply.frame.empty()) continue;
    if (!caller_.is_node) maybe_yield();
    TRY(send(reply));
    if (!caller_.dismissed) continue;
    env_.trace.emit(request_refused,
                    {{"peer", to_string(stream_->peer())},
                     {"why", "only members of the cluster may send this request"}});
    return {};
  }
}

Result<> Connection::send(const Reply& reply) {
  const Time begin = env_.clock.now();
  const Time end = after(begin, limits_.send_timeout);
  PendingWrite rest(reply.frame);
  // Check the peer's progress after each timeout, so that a stalled peer cannot further delay a
  // shutdown or the requests that need this memory.
  for (Time next_check = after(begin, limits_.contended_timeout);;
       next_check = after(next_check, limits_.contended_timeout)) {
    const std::uint64_t before = rest.written();
    Result<> sent = rest.write_all(*stream_, std::min(next_check, end));
    if (sent || !(sent.error() == Errc::timed_out)) return sent;

    if (next_check >= end)
      return Error(Errc::timed_out,
                   "the peer has not read its response within connections.max.idle.ms");
    const bool takes_too_long =
        rest.written() == before || next_check >= after(begin, limits_.contended_send_timeout);
    if (stopping_)
      return Error(Errc::timed_out, "the peer does not read its response, and the broker stops");
    if (takes_too_long && caller_.memory.contended())
      return Error(Errc::timed_out,
                   "the peer reads its response too slowly, and other requests need the memory");
  }
}

void Connection::count(const InFlight& request, const Reply& reply) {
  meters_->count_request({request.api, reply.is_to_follower}, reply.first_error, request.received,
                         env_.clock.now());
}

void Connection::linger() {
  // If a socket is closed with unread requests, TCP discards the responses that are still in
  // transit. So wait for the peer to see the end of the stream, and discard its unread requests.
  // Those requests have no effect and get no response.
  std::array<std::uint8_t, 4096> ignored;
  const Time deadline = after(env_.clock.now(), limits_.linger);
  for (;;) {
    const Result<std::size_t> got = stream_->read_some(ignored, deadline);
    if (!got || *got == 0 || env_.clock.now() >= deadline) return;
  }
}

void Connection::trace_end(std::string_view side, const Result<>& ended) {
  // The Seat reports a connection that ends while on probation.
  if (const TracePoint* event =
          ended || seat_.on_probation() ? nullptr : event_of_end(ended.error().code))
    env_.trace.emit(*event,
                    {{"peer", to_string(stream_->peer())}, {"why", to_string(ended.error())}});
  if (!env_.trace.enabled(connection_closed.level)) return;
  const std::string peer = to_string(stream_->peer());
  env_.trace.emit(connection_closed,
                  {{"peer", peer},
                   {"side", side},
                   {"why", ended ? std::string_view("end") : to_string(ended.error().code)}});
}

}  // namespace faultline
