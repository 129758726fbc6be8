#include "cli/node/broker.h"

#include <fmt/format.h>
#include <sys/random.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cstdio>
#include <filesystem>

#include "broker/config/budgets.h"
#include "broker/config/data_directories.h"
#include "broker/config/startup/read_settings.h"
#include "broker/founding/container_file.h"
#include "broker/registry/run_registered.h"
#include "cli/common/process_limits.h"
#include "cli/node/container_keys.h"
#include "cli/node/data_paths.h"
#include "cli/node/key_file.h"
#include "cli/node/server_process.h"
#include "cli/node/volumes.h"
#include "harness/real/readiness.h"

namespace faultline::cli {
namespace {

std::string machine_name() {
  std::array<char, HOST_NAME_MAX + 1> name{};
  return ::gethostname(name.data(), name.size()) == 0 ? name.data() : "localhost";
}

startup::Machine this_machine() {
  startup::Machine machine;
  machine.read_file = read_settings_text;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    machine.variables.emplace(text.substr(0, text.find('=')), text.substr(text.find('=') + 1));
  }
  return machine;
}

Result<BrokerConfig> configure(const BrokerOptions& options) {
  BrokerConfig config = TRY(read_broker_settings(options));
  config.reports_changes = true;
  for (const std::string& warning : config.warnings)
    print_message("broker", options.log_format, TraceLevel::warning, warning);

  config.log_dirs = TRY(absolute_paths(options.data.empty() ? config.log_dirs : options.data));
  TRY(check_cordoned(config.cordoned_log_dirs, config.log_dirs));
  config.metadata_log_dir = TRY(absolute_paths(config.metadata_log_dir));
  if (config.metadata_log_dir.find(',') != std::string::npos)
    return Error(Errc::invalid_argument, "metadata.log.dir: expected one directory");
  if (data_directories(config).front().empty())
    return Error(Errc::invalid_argument, "expected a data directory, from --data or from log.dirs");

  const Result<ClusterKey> key = read_node_key(data_directories(config).front());
  if (key || key.error() != Errc::not_found) config.cluster_key = TRY(key);

  TRY(config.validate());
  if (const std::optional<std::int64_t> limit = TRY(server_memory_bytes()))
    TRY(fit_to_memory(config, *limit));
  return config;
}

void print_limits(const BrokerConfig& config) {
  const MemoryBudget memory = memory_budget(config);
  fmt::print("limits: {} connections, {} partitions, ", config.max_connections,
             config.max_partitions_per_broker);
  if (config.memory_limit_bytes) {
    fmt::print("{} MiB of memory (the process's limit), requests of up to {} MiB\n",
               *config.memory_limit_bytes >> 20, config.socket_request_max_bytes >> 20);
    return;
  }
  fmt::print("{} MiB of memory ({} MiB of it for traffic)\n", (memory.traffic + memory.state) >> 20,
             memory.traffic >> 20);
}

Result<> serve(RealWorld& world, Env& env, const BrokerOptions& options, const BrokerConfig& config,
               Event& stop) {
  BrokerWatch watch;
  // A pipe can be read only once.
  std::error_code ignored;
  if (std::filesystem::is_regular_file(options.config, ignored))
    watch.read_settings = [&] { return read_broker_settings(options); };
  watch.read_key = [&] {
    return read_key_file(key_file_in(std::string(data_directories(config).front())));
  };
  watch.on_ready = [&](Broker& broker, const BrokerServer& server) {
    const bool serves = config.has_broker_role();
    fmt::print("faultline {} {} ready on {} (cluster {}, {})\n", serves ? "broker" : "controller",
               broker.node_id(),
               to_string(serves ? server.local() : *config.controller_listen_endpoint()),
               broker.cluster_id(), world.backend_name());
    print_limits(config);
    std::fflush(stdout);
    harness::notify_ready();
  };
  const std::vector<FurtherDisk> further = open_further_disks(world, data_directories(config));
  if (!config.in_container) return run_broker(env, config, stop, watch, further);

  // This call refuses the directory of another program, before a key is written into it.
  TRY(founding::read_identity(env, std::chrono::milliseconds(config.disk_timeout_ms)));
  const std::string directory(data_directories(config).front());
  BrokerConfig keyed = config;
  keyed.cluster_key = TRY(install_given_key(directory, config.cluster_key));
  return run_container_node(env, keyed, {.own_key = [&] { return make_own_key(directory); }}, stop,
                            watch, further);
}

}  // namespace

Result<BrokerConfig> read_broker_settings(const BrokerOptions& options) {
  startup::Sources sources;
  sources.in_container = options.container;
  sources.host_name = machine_name();
  sources.machine = this_machine();
  if (!options.config.empty())
    sources.file =
        TRY(startup::settings_in_file(options.config, TRY(read_settings_text(options.config))));

  for (const std::string& setting : options.settings) {
    const std::size_t equals = setting.find('=');
    if (equals == std::string::npos)
      return Error(Errc::invalid_argument, "--set: expected KEY=VALUE, got a setting without '='");
    sources.options.push_back({setting.substr(0, equals), setting.substr(equals + 1), "--set"});
  }
  if (!options.listen.empty()) sources.options.push_back({"listeners", options.listen, "--listen"});
  return startup::read_settings(std::move(sources));
}

ExitCode broker(const BrokerOptions& options) {
  const auto usage_error = [&](const std::string& message) {
    print_message("broker", options.log_format, TraceLevel::error, message);
    return ExitCode::usage;
  };
  Result<BrokerConfig> config = configure(options);
  if (!config) return usage_error(config.error().detail);
  const Result<TraceLevel> level = parse_level(options.log_level);
  if (!level) return usage_error(level.error().detail);
  const Result<TraceFormat> log_format = parse_log_format(options.log_format);
  if (!log_format) return usage_error(log_format.error().detail);
  const Result<IoBackend> backend = parse_backend(options.io);
  if (!backend) return usage_error(backend.error().detail);

  if (!config->keys_without_effect.empty()) {
    print_message("broker", options.log_format, TraceLevel::warning,
                  fmt::format("these settings have no effect here: {}",
                              fmt::join(config->keys_without_effect, ", ")));
  }

  if (config->in_container)
    report_data_directories("broker", options.log_format, data_directories(*config));

  ENSURE(::getentropy(config->producer_id_secret.bytes.data(),
                      config->producer_id_secret.bytes.size()) == 0);
  fit_to_descriptors(*config, allow_open_files());
  const RealOptions real{.backend = *backend,
                         .data_directory = data_directories(*config).front(),
                         .trace_level = *level,
                         .trace_file = {},
                         .sync_delay = Duration(options.sync_delay_ns),
                         .trace_lines_per_second = config->max_log_lines_per_second,
                         .trace_format = *log_format};

  const Result<> ended = run_until_signal(real, [&](RealWorld& world, Env& env, Event& stop) {
    return serve(world, env, options, *config, stop);
  });
  if (ended) return ExitCode::ok;
  if (ended.error() == Errc::locked)
    return usage_error("another process uses the data directory " + config->log_dirs);
  print_message("broker", options.log_format, TraceLevel::error,
                explain_end(ended.error(), data_directories(*config).front()));
  return ended.error() == Errc::address_in_use ? ExitCode::usage : ExitCode::internal;
}

}  // namespace faultline::cli
