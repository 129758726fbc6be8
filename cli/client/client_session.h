// The state shared by the `topic`, `produce` and `consume` commands: the brokers to contact, the
// timeout, and a RealWorld to run in.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "broker/client/config.h"
#include "broker/client/error.h"
#include "reports/exit_code.h"
#include "runtime/asio/real_world.h"

namespace faultline::cli {

struct ClientOptions {
  /// The brokers, as HOST:PORT,HOST:PORT. Defaults to the value in the properties file, or else to
  /// localhost:9092.
  std::string bootstrap;
  std::int64_t timeout_ms = 10'000;  // The timeout of each operation.
  std::string command_config;        // The path of a file with Kafka client properties.
};

/// One run of a client command. Messages go to stderr as "faultline COMMAND: ...".
class ClientSession {
 public:
  ClientSession(std::string_view command, const ClientOptions& options)
      : command_(command), options_(options) {}

  /// Runs `body` in the real world. Returns: the result of `body`, or `usage` if the options are
  /// invalid.
  ExitCode run(const std::function<ExitCode(Env&)>& body);

  const client::ClusterConfig& cluster() const { return cluster_; }
  RealWorld& world() { return *world_; }
  /// Returns the deadline for an operation that begins now.
  Time deadline(const Env& env) const;

  /// Returns the text of an error, with a hint about the option that may help.
  std::string explain(const client::ClientError& error) const;
  ExitCode fail(std::string_view message) const;
  ExitCode fail(const client::ClientError& error) const;
  ExitCode usage(std::string_view message) const;

 private:
  Result<> configure(Env& env);

  const std::string command_;
  const ClientOptions options_;
  client::ClusterConfig cluster_;
  std::unique_ptr<RealWorld> world_;
};

/// Returns `no_verdict` if no broker responded, and `failed` for any other error.
ExitCode exit_code_of(const client::ClientError& error);

/// Parses "name=value". Errors: invalid_argument.
Result<std::pair<std::string, std::string>> parse_setting(std::string_view text);

}  // namespace faultline::cli
