#include "broker/server/handlers/sessions/fetch_sessions.h"

#include "broker/config/budgets.h"
#include "broker/server/handlers/sessions/fetch_session.h"

namespace faultline {
namespace {

using fetch_cache::SessionId;

fetch_cache::SessionCache cache_of(const BrokerConfig& config, std::int64_t bytes) {
  return fetch_cache::SessionCache(
      {.sessions = static_cast<std::size_t>(config.max_incremental_fetch_session_cache_slots),
       .bytes = static_cast<std::size_t>(bytes)});
}

FetchResult session_error(ErrorCode code) {
  FetchResult result;
  result.response.error_code = code;
  return result;
}

ErrorCode error_of(fetch_cache::Verdict verdict) {
  switch (verdict) {
    case fetch_cache::Verdict::accepted: return ErrorCode::none;
    case fetch_cache::Verdict::not_found: return ErrorCode::fetch_session_id_not_found;
    case fetch_cache::Verdict::wrong_epoch: return ErrorCode::invalid_fetch_session_epoch;
    case fetch_cache::Verdict::wrong_topic_naming: return ErrorCode::fetch_session_topic_id_error;
  }
  return ErrorCode::unknown_server_error;
}

// Charges the memory of the response's partition entries. The request's charge covers only the
// partitions that it lists. The session's charge is not enough either, because the session may
// serve another request before the client has read this response.
void charge_partitions(FetchResult& result) {
  constexpr std::size_t frame_bytes_per_partition = 64;
  std::size_t bytes = record_bytes(result.response);
  for (const auto& topic : result.response.responses)
    bytes += topic.topic.size() + topic.partitions.size() * frame_bytes_per_partition;
  result.memory.correct_to(bytes);
}

}  // namespace

struct FetchSessions::Call {
  HandlerContext context;
  const protocol::FetchRequest& request;
  protocol::Version version;
  Fetcher fetcher;
  fetch_cache::Owner owner;
  Table& table;

  bool has_topic_ids() const { return version >= fetch_has_topic_ids_since; }
  Time now() const { return context.env.clock.now(); }
  void close(SessionId id) const {
    table.cache.close(id, owner);
    table.drop_ended();
  }
  Result<FetchResult> serve_without_session() const {
    FetchWait wait{poll_deadline(context, request)};
    return *TRY((fetcher.is_replica() ? handle_replica_fetch : handle_consumer_fetch)(
        context, request, version, wait));
  }
};

FetchSessions::FetchSessions(Env& env, const BrokerConfig& config)
    : ids_(env.random.stream("fetch sessions")),
      consumers_{cache_of(config, consumer_sessions_bytes_max(config))},
      followers_{cache_of(config, follower_sessions_bytes_max(config))} {}

void FetchSessions::Table::drop_ended() {
  for (const SessionId id : cache.take_ended()) sessions.extract(id).mapped()->end();
}

Result<FetchResult> FetchSessions::serve(HandlerContext context,
                                         const protocol::FetchRequest& request,
                                         protocol::Version version) {
  const Fetcher fetcher = fetcher_of(request, version);
  const Call call{.context = context,
                  .request = request,
                  .version = version,
                  .fetcher = fetcher,
                  .owner = {context.caller.principal, fetcher.replica, fetcher.broker_epoch},
                  .table = fetcher.is_replica() ? followers_ : consumers_};
  const bool is_full = request.session_epoch == fetch_cache::opening_epoch ||
                       request.session_epoch == fetch_cache::closing_epoch;
  return is_full ? serve_full(call) : serve_incremental(call);
}

Result<FetchResult> FetchSessions::serve_full(const Call& call) {
  call.close(call.request.session_id);
  if (call.request.session_epoch == fetch_cache::closing_epoch || call.fetcher.repairs())
    return call.serve_without_session();

  auto session = std::make_shared<FetchSession>(call.fetcher);
  const std::size_t bytes = session->bytes_with(call.request);
  if (bytes == 0 || call.context.env.buggify.fires("fetch_sessions.decline"))
    return call.serve_without_session();

  const auto sample = static_cast<std::uint32_t>(ids_.next());
  const SessionId id =
      call.table.cache.open(sample, call.owner, call.has_topic_ids(), bytes, call.now());
  call.table.drop_ended();
  if (id == fetch_cache::no_session) return call.serve_without_session();
  call.table.sessions.emplace(id, std::move(session));
  return serve_in(call, id);
}

Result<FetchResult> FetchSessions::serve_incremental(const Call& call) {
  const SessionId id = call.request.session_id;
  if (call.context.env.buggify.fires("fetch_sessions.evict")) call.close(id);
  const ErrorCode error = error_of(call.table.cache.resume(
      id, call.request.session_epoch, call.owner, call.has_topic_ids(), call.now()));
  return error == ErrorCode::none ? serve_in(call, id) : session_error(error);
}

/// Serves the call in session `id`, then releases the session. Requires: the cache has marked the
/// session as busy.
Result<FetchResult> FetchSessions::serve_in(const Call& call, SessionId id) {
  fetch_cache::SessionCache& cache = call.table.cache;
  struct Release {
    fetch_cache::SessionCache& cache;
    SessionId id;
    ~Release() { cache.release(id); }
  };
  const Release release{cache, id};

  const std::shared_ptr<FetchSession> session = call.table.sessions.at(id);
  if (!cache.resize(id, session->bytes_with(call.request), call.now())) {
    call.close(id);
    return session_error(ErrorCode::fetch_session_id_not_found);
  }
  call.table.drop_ended();
  session->update(call.request, call.now());
  cache.resize(id, session->bytes(), call.now());

  // A request of a few bytes may make the broker examine all partitions of its session. So a
  // session has the same limit as a request.
  if (session->partition_count() > call.context.caller.elements_max) {
    call.close(id);
    return session_error(ErrorCode::fetch_session_id_not_found);
  }
  if (session->empty()) {  // The client has removed all partitions from the session.
    call.close(id);
    return FetchResult();
  }

  std::optional<FetchResult> result = TRY(session->serve(call.context, call.request, call.version));
  if (!result) return session_error(ErrorCode::fetch_session_id_not_found);
  result->response.session_id = id;
  charge_partitions(*result);
  return *std::move(result);
}

}  // namespace faultline
