#include "cli/node/server_process.h"

#include <fmt/core.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <memory>
#include <sstream>

namespace faultline::cli {
namespace {

constexpr TracePoint signal_ignored{"node.signal_ignored", TraceLevel::notice};

// This flag is global, because a signal handler has no other way to reach the program.
std::atomic<bool> has_hung_up = false;

/// Sets `stop` after SIGINT or SIGTERM, and logs each SIGHUP until then. Suspends.
void watch_signals(RealWorld& world, Env& env, Event& stop) {
  constexpr Duration hangup_poll = 500ms;
  for (;;) {
    const Result<int> received = world.wait_signal(after(env.clock.now(), hangup_poll));
    if (has_hung_up.exchange(false))
      env.trace.emit(signal_ignored,
                     {{"signal", "SIGHUP"},
                      {"why", "settings are read only at the start; SIGTERM stops the server"}});
    if (received) return stop.set();
    if (received.error() != Errc::timed_out) return;
  }
}

}  // namespace

Result<std::string> read_file(const std::string& path) {
  std::ifstream file(path);
  if (!file) return Error(Errc::not_found, "cannot read " + path);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

Result<std::string> read_settings_text(const std::string& path) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "re"),
                                                             std::fclose);
  // The file may be a pipe or a device, whose size is not known in advance.
  std::string text(Secrets::file_bytes_max + 1, '\0');
  if (file != nullptr) text.resize(std::fread(text.data(), 1, text.size(), file.get()));
  if (file == nullptr || std::ferror(file.get()) != 0)
    return Error(Errc::not_found, fmt::format("cannot read {}: {}", path, std::strerror(errno)));
  if (text.size() > Secrets::file_bytes_max)
    return Error(Errc::invalid_argument,
                 fmt::format("{} is too large: a file of settings has at most {} MiB", path,
                             Secrets::file_bytes_max >> 20));
  text.shrink_to_fit();
  return text;
}

std::string explain_end(const Error& error, const std::string& data_directory) {
  if (error == Errc::permission_denied) {
    return fmt::format(
        "{}. User {} lacks a permission in {}: run the server as the owner of these files, or "
        "change their owner with chown -R",
        error.detail, ::geteuid(), data_directory);
  }
  if (error == Errc::read_only) {
    return fmt::format(
        "{}. {} is on a read-only disk: mount it for writing. If the kernel has made it read-only, "
        "see dmesg first",
        error.detail, data_directory);
  }
  return error == Errc::invalid_argument ? error.detail : to_string(error);
}

Result<TraceLevel> parse_level(const std::string& text) {
  if (text == "debug") return TraceLevel::debug;
  if (text == "info") return TraceLevel::info;
  if (text == "notice") return TraceLevel::notice;
  if (text == "warning") return TraceLevel::warning;
  if (text == "error") return TraceLevel::error;
  return Error(Errc::invalid_argument,
               "--log-level: expected debug, info, notice, warning or error, got '" + text + "'");
}

Result<TraceFormat> parse_log_format(const std::string& text) {
  if (text == "text") return TraceFormat::text;
  if (text == "json") return TraceFormat::json;
  return Error(Errc::invalid_argument, "--log-format: expected text or json, got '" + text + "'");
}

void print_message(std::string_view command, const std::string& log_format, TraceLevel level,
                   const std::string& text) {
  if (log_format != "json") return fmt::print(stderr, "faultline {}: {}\n", command, text);
  const WallTime now(std::chrono::system_clock::now().time_since_epoch());
  const std::array fields{TraceField("text", text)};
  fmt::print(stderr, "{}", trace_line(TraceFormat::json, now, {"program.message", level}, fields));
}

Result<IoBackend> parse_backend(const std::string& text) {
  if (text == "auto") return IoBackend::automatic;
  if (text == "uring") return IoBackend::uring;
  if (text == "epoll") return IoBackend::epoll;
  return Error(Errc::invalid_argument, "--io: expected auto, uring or epoll, got '" + text + "'");
}

// Raises the limit on open files, as the JVM does for Kafka. Each partition needs a file and each
// client needs a socket, but most shells allow only 1,024 in total.
std::int64_t allow_open_files() {
  rlimit limit{};
  ENSURE(::getrlimit(RLIMIT_NOFILE, &limit) == 0);
  if (const rlimit raised{limit.rlim_max, limit.rlim_max}; ::setrlimit(RLIMIT_NOFILE, &raised) == 0)
    limit = raised;
  return static_cast<std::int64_t>(std::min<rlim_t>(limit.rlim_cur, INT32_MAX));
}

Result<> run_until_signal(const RealOptions& options,
                          const std::function<Result<>(RealWorld&, Env&, Event& stop)>& serve) {
  // The server must keep running if the process that reads its log exits.
  std::signal(SIGPIPE, SIG_IGN);
  // Operators and logrotate send SIGHUP to make a server reload, and do not expect it to stop.
  std::signal(SIGHUP, [](int) { has_hung_up = true; });
  const std::unique_ptr<RealWorld> world = TRY(RealWorld::open(options));
  Result<> ended;
  world->run([&](Env& env) {
    Event stop;
    TaskGroup signals(env.tasks);
    signals.spawn("signals", [&] { watch_signals(*world, env, stop); });
    ended = serve(*world, env, stop);
  });
  return ended;
}

}  // namespace faultline::cli
