#include "cli/client/client_session.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cstdio>

#include "base/properties.h"
#include "base/text.h"
#include "broker/client/security.h"
#include "cli/common/print_line.h"

namespace faultline::cli {

namespace {

Result<client::Properties> read_client_properties(Env& env, const std::string& path) {
  client::Properties properties;
  if (path.empty()) return properties;
  const Result<std::string> text = env.secrets.read_file(path);
  if (!text) return Error(Errc::invalid_argument, "--command-config: " + to_string(text.error()));
  for (const PropertyPair& pair : TRY(load_properties(path, *text)))
    properties.insert_or_assign(pair.key, java_trimmed(pair.value));
  return properties;
}

}  // namespace

Result<> ClientSession::configure(Env& env) {
  if (options_.timeout_ms <= 0)
    return Error(Errc::invalid_argument, "--timeout must be greater than zero");

  client::Properties properties = TRY(read_client_properties(env, options_.command_config));
  if (!options_.bootstrap.empty()) properties["bootstrap.servers"] = options_.bootstrap;
  for (const std::string_view broker :
       list_items(properties.try_emplace("bootstrap.servers", "localhost:9092").first->second))
    cluster_.bootstrap.push_back(TRY(parse_endpoint(broker)));

  if (properties.contains("client.id")) cluster_.connection.client_id = properties["client.id"];
  cluster_.connection.security =
      std::make_shared<client::ClientSecurity>(TRY(client::security_of(properties)));
  TRY(cluster_.connection.security->tls_context(env));
  return cluster_.validate();
}

ExitCode ClientSession::run(const std::function<ExitCode(Env&)>& body) {
  Result<std::unique_ptr<RealWorld>> opened =
      RealWorld::open({.data_directory = {}, .trace_level = TraceLevel::error, .trace_file = {}});
  if (!opened) return fail(to_string(opened.error()));
  world_ = *std::move(opened);
  ExitCode code = ExitCode::internal;
  world_->run([&](Env& env) {
    const Result<> configured = configure(env);
    code = configured ? body(env) : usage(configured.error().detail);
  });
  return code;
}

Time ClientSession::deadline(const Env& env) const {
  return after(env.clock.now(), std::chrono::milliseconds(options_.timeout_ms));
}

ExitCode ClientSession::fail(std::string_view message) const {
  std::fflush(stdout);
  print_line(stderr, "faultline {}: {}", command_, message);
  return ExitCode::failed;
}

std::string ClientSession::explain(const client::ClientError& error) const {
  const bool refused = error.is_transport() && error.transport == Errc::connection_refused;
  if (refused)
    return to_string(error) + "; check that the brokers are running, and their addresses (-b)";
  const bool may_lack_security =
      error.is_transport() &&
      (error.transport == Errc::closed || error.transport == Errc::timed_out) &&
      options_.command_config.empty();
  return to_string(error) +
         (may_lack_security ? "; a port with TLS or a login needs --command-config" : "");
}

ExitCode ClientSession::fail(const client::ClientError& error) const {
  static_cast<void>(fail(explain(error)));
  return exit_code_of(error);
}

ExitCode exit_code_of(const client::ClientError& error) {
  using enum Errc;
  constexpr std::array without_response{timed_out, connection_refused, connection_reset,
                                        unreachable, closed};
  const bool is_unreachable =
      error.is_transport() && std::ranges::count(without_response, error.transport.code) > 0;
  return is_unreachable ? ExitCode::no_verdict : ExitCode::failed;
}

ExitCode ClientSession::usage(std::string_view message) const {
  static_cast<void>(fail(message));
  return ExitCode::usage;
}

Result<std::pair<std::string, std::string>> parse_setting(std::string_view text) {
  const std::size_t equals = text.find('=');
  // The error does not quote the text, because it may have a password.
  if (equals == 0 || equals == std::string_view::npos) {
    return Error(Errc::invalid_argument,
                 fmt::format("expected NAME=VALUE, got a setting without {}",
                             equals == 0 ? "a name" : "'='"));
  }
  return std::pair(std::string(text.substr(0, equals)), std::string(text.substr(equals + 1)));
}

}  // namespace faultline::cli
