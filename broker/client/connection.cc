#include "broker/client/connection.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/client/connection_core.h"
#include "broker/client/security.h"
#include "broker/client/software.h"
#include "broker/protocol/messages/api_versions.h"

namespace faultline::client {
namespace {

using protocol::ApiKey;
using protocol::ErrorCode;
using protocol::Version;

constexpr TracePoint connected_point{"client.connected", TraceLevel::info};

/// A guard that removes a call from the connection when the calling fiber stops waiting or is
/// dropped.
template <class Core, class Call>
struct Abandon {
  Core& core;
  Call& call;
  ~Abandon() { core.abandon(call); }
};

}  // namespace

Connection::Connection(std::shared_ptr<Core> core) : core_(std::move(core)) {}

Connection::~Connection() { core_->fail(Error(Errc::closed, "connection closed")); }

ClientResult<std::unique_ptr<Connection>> Connection::open(const Env& env, TaskGroup& group,
                                                           const Endpoint& broker,
                                                           const ConnectionConfig& config,
                                                           Time deadline,
                                                           const OpenStream& open_stream) {
  const Time give_up = std::min(deadline, after(env.clock.now(), config.setup_timeout));
  std::unique_ptr<Stream> stream =
      TRY(open_stream ? open_stream(broker, give_up) : env.network.connect(broker, give_up));
  if (const tls::Context* const tls =
          config.security != nullptr ? TRY(config.security->tls_context(env)) : nullptr)
    stream = TRY(tls->connect(std::move(stream), broker.host, give_up));

  auto core = std::make_shared<Core>(env, std::move(stream), config);
  std::unique_ptr<Connection> connection(new Connection(core));
  group.spawn("client.writer", [core] { core->write_loop(); });
  group.spawn("client.reader", [core] { core->read_loop(); });

  TRY(connection->agree_on_versions(give_up));
  if (config.security != nullptr && uses_sasl(config.security->protocol))
    TRY(connection->log_in(give_up));
  env.trace.emit(connected_point, {{"broker", to_string(broker)}});
  return connection;
}

ClientResult<> Connection::agree_on_versions(Time deadline) {
  // A broker that does not know this version responds with the versions that it knows, or at least
  // responds in version 0.
  Version version = protocol::api_info(ApiKey::api_versions).max_version;
  while (version > 0) {
    const Version lower = TRY(try_version(version, deadline));
    if (lower == version) return {};
    version = lower;
  }
  if (TRY(try_version(0, deadline)) == 0 && !core_->common_versions.empty()) return {};
  return Error(Errc::unsupported, "the broker does not say which versions it speaks");
}

/// Returns `version` if the broker understood it, and otherwise the version to try next.
ClientResult<Version> Connection::try_version(Version version, Time deadline) {
  const std::int32_t correlation_id = next_correlation_id();
  const protocol::ApiVersionsRequest request{software_name, software_version};
  const Slice body =
      TRY(exchange({ApiKey::api_versions, version, correlation_id},
                   protocol::request_frame(correlation_id, client_id(), version, request),
                   {.deadline = deadline}));

  protocol::Reader peek(body);
  std::int16_t code = 0;
  if (!peek.integer(code)) return not_understood(ApiKey::api_versions, peek.error());
  const bool refused = static_cast<ErrorCode>(code) == ErrorCode::unsupported_version;
  // The broker always writes an error response in version 0.
  const Result<protocol::ApiVersionsResponse> response =
      protocol::decode<protocol::ApiVersionsResponse>(body, refused ? Version{0} : version);
  if (!response) return not_understood(ApiKey::api_versions, response.error());

  if (refused) {
    Version lower = 0;
    for (const auto& api : response->api_keys) {
      if (api.api_key == ApiKey::api_versions) lower = api.max_version;
    }
    return std::clamp<Version>(lower, 0, static_cast<Version>(std::max<int>(version - 1, 0)));
  }
  if (response->error_code != ErrorCode::none)
    return ClientError(response->error_code, "ApiVersions");

  for (const auto& api : response->api_keys) {
    const protocol::ApiInfo* ours = protocol::find_api(api.api_key);
    if (ours == nullptr) continue;
    const Version low = std::max(ours->min_version, api.min_version);
    const auto limit = core_->config.versions_max.find(static_cast<std::int16_t>(api.api_key));
    const Version high =
        std::min(limit == core_->config.versions_max.end() ? ours->max_version : limit->second,
                 api.max_version);
    if (low > high) continue;
    const auto number = static_cast<std::size_t>(api.api_key);
    if (number >= core_->common_versions.size()) core_->common_versions.resize(number + 1);
    core_->common_versions[number] = {low, high};
  }
  return version;
}

ClientResult<Version> Connection::version_of(ApiKey key, Version version_max) const {
  const auto number = static_cast<std::size_t>(key);
  const auto common =
      number < core_->common_versions.size() ? core_->common_versions[number] : std::nullopt;
  if (!common || common->first > version_max) {
    ClientError error =
        Error(Errc::unsupported,
              fmt::format("{}: the broker at {} speaks no version of it that this client does",
                          protocol::to_string(key), to_string(peer())));
    error.unlisted_request = protocol::to_string(key);
    return error;
  }
  return std::min(common->second, version_max);
}

ClientResult<Slice> Connection::call(ApiKey key, Version version, const codec::WireType& type,
                                     const void* request, const CallOptions& options) {
  protocol::RequestHeader header{key, version, next_correlation_id(), client_id()};
  const Slice history = core_->config.history ? core_->config.history() : Slice();
  // Send the node's history only if it has changed and the header version can carry it.
  const bool sends_history = history.data() != core_->shown_history.data() &&
                             version >= protocol::api_info(key).flexible_since;
  if (sends_history) header.history.assign(history.data(), history.data() + history.size());

  Slice response = TRY(exchange({key, version, header.correlation_id},
                                protocol::request_frame(header, type, request), options));
  if (sends_history) core_->shown_history = history;
  return response;
}

ClientResult<Slice> Connection::exchange(const Sent& sent, std::vector<Slice> frame,
                                         const CallOptions& options) {
  Core& core = *core_;
  const bool is_login_request =
      sent.key == ApiKey::sasl_handshake || sent.key == ApiKey::sasl_authenticate;
  const bool is_renewal_due =
      core.renewal_due != no_deadline && core.clock.now() >= core.renewal_due;
  if (!is_login_request && (is_renewal_due || core.calls_before_renewal > 0))
    TRY(renew_login(options.deadline));

  const Time now = core.clock.now();
  // The fiber of an earlier request may have had a shorter deadline and stopped waiting. In that
  // case, only the next call notices that the request has expired.
  if (!core.in_flight.empty() && core.in_flight.front().expires <= now)
    core.fail(Error(Errc::timed_out, "no response to an earlier request"));
  if (core.broken.has_value()) return ClientError(*core.broken);

  Call call;
  const Abandon<Core, Call> abandon{core, call};
  const Time expires = after(now, core.config.request_timeout + options.broker_may_wait);
  core.queued.push_back({sent, std::move(frame), &call, expires});
  core.queued_changed.notify_one();
  const Result<> waited = call.done.wait(std::min(options.deadline, expires));
  if (!waited && !call.response.has_value()) {
    // Only the request timeout breaks the connection. Cancellation or the caller's own deadline
    // fails just this call.
    if (!(waited.error() == Errc::timed_out) || options.deadline < expires) {
      return ClientError(waited.error()).indefinite_if(call.was_written);
    }
    core.fail(
        Error(Errc::timed_out, fmt::format("no response to {} from {}",
                                           protocol::to_string(sent.key), to_string(peer()))));
  }
  if (!call.response->has_value())
    return ClientError(call.response->error()).indefinite_if(call.was_written);
  return **std::move(call.response);
}

/// Breaks the connection after a malformed response, and returns the error for the caller.
ClientError Connection::not_understood(ApiKey key, const Error& error) {
  Error reason(Errc::malformed,
               fmt::format("response to {}: {}", protocol::to_string(key), to_string(error)));
  core_->fail(reason);
  return ClientError(std::move(reason)).indefinite_if(true);
}

std::int32_t Connection::next_correlation_id() {
  core_->last_correlation_id =
      core_->last_correlation_id == INT32_MAX ? 1 : core_->last_correlation_id + 1;
  return core_->last_correlation_id;
}

bool Connection::usable() const { return !core_->broken.has_value(); }
const Endpoint& Connection::peer() const { return core_->stream->peer(); }
const std::string& Connection::client_id() const { return core_->config.client_id; }

}  // namespace faultline::client
