#include "cli/zookeeper/server.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>

#include "base/properties.h"
#include "base/text.h"
#include "cli/common/process_limits.h"
#include "cli/node/key_file.h"
#include "cli/node/server_process.h"
#include "harness/real/readiness.h"
#include "version.inc"
#include "zookeeper/server/memory_limit.h"
#include "zookeeper/server/run_server.h"

namespace faultline::cli {
namespace {

using zookeeper::ServerConfig;

// These descriptors are reserved for the server's files, its connections to other servers, and the
// reactor.
constexpr std::int64_t descriptors_kept_free = 400;
constexpr std::int64_t log_lines_per_second = 20;

Result<> read_zoo_cfg(ServerConfig& config, const std::string& file) {
  return parse_properties(
      file, TRY(read_settings_text(file)),
      [&](std::string_view key, std::string_view value) { return config.set(key, value); },
      ServerConfig::has_key);
}

/// Sets the server's id from the file `myid`. The file is optional if there is only one member.
Result<> read_myid(ServerConfig& config) {
  const std::string file = config.data_directory + "/myid";
  const Result<std::string> text = read_settings_text(file);
  if (!text && config.members.size() == 1) {
    config.id = config.members.begin()->first;
    return {};
  }

  const auto id = text ? integer_value<std::int32_t>(
                             without_blanks(std::string_view(*text).substr(0, text->find('\n'))))
                       : std::nullopt;
  if (!id)
    return Error(Errc::invalid_argument,
                 "expected the N of this server's line server.N in " + file);
  config.id = *id;
  return {};
}

Result<ServerConfig> read_zookeeper_settings(const ZooKeeperOptions& options) {
  ServerConfig config;
  if (const std::optional<std::int64_t> limit = TRY(server_memory_bytes()))
    TRY(zookeeper::fit_defaults_to_memory(config, *limit));
  if (options.config.empty()) {
    config.client_host = "127.0.0.1";
    config.four_letter_words = "*";
    config.connections_per_address_max = 0;
  } else {
    TRY(read_zoo_cfg(config, options.config));
  }

  for (const std::string& setting : options.settings)
    TRY(parse_properties("--set", setting, [&](std::string_view key, std::string_view value) {
      return config.set(key, value);
    }));
  if (!config.dynamic_config_file.empty())
    TRY(read_zoo_cfg(config, std::string(config.dynamic_config_file)));

  if (!options.listen.empty()) {
    const Result<Endpoint> address = parse_endpoint(options.listen);
    if (!address)
      return Error(Errc::invalid_argument,
                   "--listen: expected HOST:PORT, got '" + options.listen + "'");
    config.client_host = address->host;
    config.client_port = address->port;
  }

  if (!options.data.empty()) config.data_directory = options.data;
  if (config.data_directory.empty())
    return Error(Errc::invalid_argument, "expected a data directory, from --data or from dataDir");
  config.data_directory = std::filesystem::absolute(config.data_directory).string();
  if (!config.members.empty()) TRY(read_myid(config));
  TRY(config.complete());
  return config;
}

Result<ServerConfig> zookeeper_config(const ZooKeeperOptions& options) {
  ServerConfig config = TRY(read_zookeeper_settings(options));
  const Result<ClusterKey> key = read_node_key(config.data_directory);
  if (key || key.error() != Errc::not_found) config.cluster_key = TRY(key);
  ENSURE(::getentropy(config.password_secret.data(), config.password_secret.size()) == 0);
  config.version = FAULTLINE_VERSION;
  config.reports_changes = true;

  const std::int64_t connections_possible =
      std::max<std::int64_t>(allow_open_files() - descriptors_kept_free, 16);
  if (config.connections_max == 0 || config.connections_max > connections_possible)
    config.connections_max = connections_possible;
  return config;
}

void print_config_warnings(const ServerConfig& config, const std::string& log_format) {
  const auto warn = [&](const std::string& text) {
    print_message("zookeeper", log_format, TraceLevel::warning, text);
  };
  if (!config.keys_without_effect.empty())
    warn(fmt::format("these settings have no effect here: {}",
                     fmt::join(config.keys_without_effect, ", ")));
  if (config.members.empty() || config.cluster_key) return;
  warn(fmt::format(
      "there is no {}, so any process at the address of a server counts as that server; "
      "see `faultline key --help`",
      key_file_in(config.data_directory)));
}

Result<> serve_zookeeper(const ZooKeeperOptions& options) {
  const ServerConfig config = TRY(zookeeper_config(options));
  RealOptions real{.data_directory = config.data_directory,
                   .trace_file = {},
                   .trace_lines_per_second = log_lines_per_second};
  real.backend = TRY(parse_backend(options.io));
  real.trace_level = TRY(parse_level(options.log_level));
  real.trace_format = TRY(parse_log_format(options.log_format));
  print_config_warnings(config, options.log_format);

  const auto announce_ready = [&](const Endpoint& address) {
    const std::string role = config.members.empty()
                                 ? "standalone"
                                 : fmt::format("one of {} servers", config.members.size());
    fmt::print("faultline zookeeper {} ready on {} ({})\n", config.id, to_string(address), role);
    std::fflush(stdout);
    harness::notify_ready();
  };
  const auto read_key = [&] { return read_key_file(key_file_in(config.data_directory)); };
  zookeeper::ReadConfig read_config;
  // A pipe cannot be read again.
  if (std::error_code ignored; std::filesystem::is_regular_file(options.config, ignored))
    read_config = [&] { return read_zookeeper_settings(options); };
  Result<> ended = run_until_signal(real, [&](RealWorld&, Env& env, Event& stop) {
    return run_server(
        env, config, stop,
        {.on_ready = announce_ready, .read_key = read_key, .read_config = read_config});
  });

  if (ended.error() == Errc::locked)
    return Error(Errc::invalid_argument,
                 "another process uses the data directory " + config.data_directory);
  const Error error = ended.error();
  if (error == Errc::permission_denied || error == Errc::read_only)
    return Error(error.code, explain_end(error, config.data_directory));
  if (error != Errc::corrupt && error != Errc::incomplete) return ended;
  if (config.members.empty()) {
    return Error(error.code, error.detail + ". A standalone server has no other copy: restore " +
                                 config.data_directory + " from a backup");
  }
  return Error(error.code,
               error.detail + ". If the other servers run, move " + config.data_directory +
                   " away, and start this one on a new directory with its myid and cluster.key: it "
                   "gets the tree from them");
}

}  // namespace

ExitCode run_zookeeper(const ZooKeeperOptions& options) {
  const Result<> ended = serve_zookeeper(options);
  if (ended) return ExitCode::ok;
  const Error error = ended.error();
  const bool is_usage =
      error == Errc::invalid_argument || error == Errc::not_found || error == Errc::malformed;
  print_message("zookeeper", options.log_format, TraceLevel::error,
                is_usage ? error.detail : to_string(error));
  return is_usage || error == Errc::address_in_use ? ExitCode::usage : ExitCode::internal;
}

}  // namespace faultline::cli
