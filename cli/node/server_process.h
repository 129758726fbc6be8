// What the processes of a broker and of a ZooKeeper server have in common.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "runtime/asio/real_world.h"
#include "runtime/sync.h"

namespace faultline::cli {

/// Errors: not_found.
Result<std::string> read_file(const std::string& path);
/// Reads a server's settings, or a file that they name. The limit is that of a client's file and of
/// a key store. Errors: not_found; invalid_argument (more than Secrets::file_bytes_max).
Result<std::string> read_settings_text(const std::string& path);

/// These functions parse the values of --log-level, --log-format and --io. Errors:
/// invalid_argument.
Result<TraceLevel> parse_level(const std::string& text);
Result<TraceFormat> parse_log_format(const std::string& text);
Result<IoBackend> parse_backend(const std::string& text);

/// Prints "faultline COMMAND: TEXT" on stderr. If `log_format` is "json", prints a JSON event
/// instead, so that every line on stderr is JSON.
void print_message(std::string_view command, const std::string& log_format, TraceLevel level,
                   const std::string& text);

/// Raises the limit on open file descriptors as far as possible, and returns the new limit.
std::int64_t allow_open_files();

/// Runs `serve` in a RealWorld. SIGINT and SIGTERM set the `stop` event, and SIGHUP is only
/// logged. Errors: as RealWorld::open(), and those of `serve`.
Result<> run_until_signal(const RealOptions& options,
                          const std::function<Result<>(RealWorld&, Env&, Event& stop)>& serve);

/// Returns the message for an error with which a server has ended. It says what to do about a
/// missing permission or a read-only disk.
std::string explain_end(const Error& error, const std::string& data_directory);

}  // namespace faultline::cli
