// The first frame of a connection opens or resumes a session. Both actions go through the log.
// Afterwards this server has applied everything that the client may have seen on another server,
// and writes from the session's earlier connection can no longer take effect.
#include <nettle/memops.h>

#include <algorithm>

#include "zookeeper/catalog/bugs.h"
#include "zookeeper/catalog/probes.h"
#include "zookeeper/server/connection.h"
#include "zookeeper/server/service.h"

namespace faultline::zookeeper {
namespace {

constexpr TracePoint client_is_ahead{"zookeeper.client_is_ahead", TraceLevel::warning};
constexpr TracePoint too_many_sessions{"zookeeper.too_many_sessions", TraceLevel::warning};

bool is_password_of(const Session& session, std::string_view password) {
  return password.size() == session.password.size() &&
         memeql_sec(password.data(), session.password.data(), password.size()) != 0;
}

}  // namespace

Result<> Connection::begin_tls(tls::TlsStream& secure) {
  TRY(secure.handshake(deadline_));
  if (secure.client_name()) identities_.push_back({"x509", *secure.client_name()});
  return {};
}

/// Returns whether the connection has a session.
Result<bool> Connection::shake_hands() {
  const ConnectRequest request = TRY(from_jute<ConnectRequest>(TRY(frames_.next())));
  ++service_.traffic.received;
  if (service_.sends_clients_away())
    return Error(Errc::no_space, std::string(why_clients_are_sent_away));
  if (!service_.is_serving()) return Error(Errc::unreachable, "there is no leader");

  const ServerConfig& config = service_.config;
  const auto timeout_ms = static_cast<std::int32_t>(std::clamp<std::int64_t>(
      request.timeout_ms, config.session_timeout_ms_min, config.session_timeout_ms_max));
  timeout_ = std::chrono::milliseconds(timeout_ms);

  // A client may have seen a higher zxid than the quorum has committed. It then used another
  // ensemble before, or this ensemble has lost data.
  const State& state = service_.replica.state();
  if (request.session == 0 && request.last_zxid_seen > state.zxid)
    TRY(pass_through_log({.kind = Command::Kind::barrier}));
  if (request.session != 0) TRY(resume_session(request, timeout_ms));

  bool is_ahead = request.last_zxid_seen > state.zxid;
  if (bug(bugs::clickhouse_90016)) is_ahead = false;
  if (is_ahead) {
    service_.env.trace.emit(
        client_is_ahead,
        {{"peer", peer().host}, {"seen", hex(request.last_zxid_seen)}, {"zxid", hex(state.zxid)}});
    return false;
  }

  if (request.session == 0) TRY(open_session(timeout_ms));
  if (bug(bugs::clickhouse_116690) && session_ == 0) TRY(open_session(timeout_ms));

  ConnectResponse response;
  if (request.read_only) response.read_only = false;
  if (session_ != 0) {
    // The session has already ended or moved.
    if (tasks_.cancelled()) return Error(Errc::cancelled);
    response.timeout_ms = timeout_ms;
    response.session = session_;
    response.password = state.sessions.at(session_).password;
    last_zxid_sent_ = request.last_zxid_seen;
    deadline_ = no_deadline;
  }

  write_frame(output_, response);
  ++service_.traffic.sent;
  output_grew();
  return session_ != 0;
}

Result<> Connection::open_session(std::int32_t timeout_ms) {
  if (service_.are_sessions_full()) {
    ++service_.refused_sessions;
    service_.env.trace.emit(too_many_sessions,
                            {{"peer", peer().host}, {"maxSessions", service_.config.sessions_max}});
    return Error(Errc::resource_exhausted, "too many sessions");
  }
  TRY(pass_through_log({.kind = Command::Kind::open,
                        .timeout_ms = timeout_ms,
                        .password = service_.sample_password()}));
  return {};
}

/// Leaves the connection without a session if the session has ended or the password is wrong. The
/// session's real owner is not affected.
Result<> Connection::resume_session(const ConnectRequest& request, std::int32_t timeout_ms) {
  const State& state = service_.replica.state();
  if (state.session(request.session) == nullptr)
    TRY(pass_through_log({.kind = Command::Kind::barrier}));

  // A resume fails if it was submitted before this server applied the session's previous resume. By
  // the time it fails, the server has caught up, so the loop retries.
  for (;;) {
    const Session* const session = state.session(request.session);
    if (session == nullptr || !is_password_of(*session, request.password)) return {};
    if (stream_->peer_has_ended())
      return Error(Errc::connection_reset, "the client has given up its handshake");

    const Command resume{.kind = Command::Kind::resume,
                         .session = request.session,
                         .epoch = session->epoch,
                         .timeout_ms = timeout_ms};
    if (bug(bugs::clickhouse_90016)) {
      service_.replica.submit(resume);
      own_lease_ = service_.now();
      epoch_ = resume.epoch + 1;
      session_ = resume.session;
      service_.bind(session_, id_);
      return {};
    }
    if (TRY(pass_through_log(resume))) break;
  }

  reachable(probes::session_resumed);
  return {};
}

/// Submits `command` to the log, and waits until this server has applied it. Returns whether it
/// took effect.
Result<bool> Connection::pass_through_log(Command command) {
  command.ticket = ticket_ = service_.issue_ticket(id_);
  ticket_took_effect_.reset();
  own_lease_ = service_.now();
  service_.replica.submit(command);
  TRY(reader_news_.wait_until([this] { return ticket_took_effect_.has_value(); }));
  return *ticket_took_effect_;
}

void Connection::take_ticket_outcome(const Outcome& outcome) {
  ticket_took_effect_ = !outcome.is_ignored;
  reader_news_.notify_one();
  if (outcome.session == 0) return;
  session_ = outcome.session;
  epoch_ = service_.replica.state().sessions.at(session_).epoch;
  service_.bind(session_, id_);
}

}  // namespace faultline::zookeeper
