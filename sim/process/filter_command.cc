#include "sim/process/filter_command.h"

#include <poll.h>
#include <sys/mman.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <filesystem>

#include "sim/process/command.h"
#include "sim/process/descriptor.h"
#include "sim/process/group_watcher.h"

namespace faultline::sim::process {
namespace {

constexpr std::size_t filter_output_bytes_max = 1 << 20;
constexpr std::size_t filter_error_bytes_max = 8 << 10;

// A file instead of a pipe, so that a command which does not read its input does not block the
// writer.
Descriptor file_with(std::string_view text) {
  Descriptor file(::memfd_create("input", MFD_CLOEXEC));
  for (off_t at = 0; file && !text.empty();) {
    const ssize_t written =
        TEMP_FAILURE_RETRY(::pwrite(file.number(), text.data(), text.size(), at));
    if (written <= 0) return {};
    at += written;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
  return file;
}

/// Returns whether it has read something. Closes the pipe at its end.
bool read_block(Descriptor& pipe, std::string& text) {
  if (!pipe || !pipe.is_ready(POLLIN)) return false;
  std::array<char, 65536> block;
  const ssize_t count = TEMP_FAILURE_RETRY(::read(pipe.number(), block.data(), block.size()));
  if (count <= 0) pipe = {};
  if (count > 0) text.append(block.data(), static_cast<std::size_t>(count));
  return count > 0;
}

}  // namespace

Result<Filtered> run_filter(const Command& command, std::string_view input, Duration timeout) {
  if (std::error_code ignored;
      !command.directory.empty() && !std::filesystem::is_directory(command.directory, ignored))
    return Error(Errc::not_found, "its 'directory' does not exist: " + command.directory);
  if (const Result<> found = find_executable(command); !found) {
    const std::string& name = command.arguments.front();
    std::error_code ignored;
    if (name.find('/') != std::string::npos ||
        !std::filesystem::exists(std::filesystem::path(command.directory) / name, ignored))
      return found.error();
    return Error(Errc::not_found, "'" + name + "' is not in PATH; write './" + name +
                                      "', or name its interpreter first");
  }

  const Descriptor given = file_with(input);
  Pipe output = Pipe::open();
  Pipe errors = Pipe::open();
  std::optional<GroupWatcher> watcher;
  if (given && output.reading && errors.reading)
    watcher.emplace([&] {
      execute(command, output.writing.number(), errors.writing.number(), [] {}, given.number());
    });
  const pid_t child = watcher ? watcher->leader() : -1;
  if (child < 0) return Error(Errc::resource_exhausted, "no process could be started");
  output.writing = {};
  errors.writing = {};

  Filtered filtered;
  bool is_cut = false;
  const auto read_some = [&] {
    const bool has_output = read_block(output.reading, filtered.output);
    const bool has_errors = read_block(errors.reading, filtered.errors);
    is_cut = is_cut || filtered.output.size() > filter_output_bytes_max;
    if (is_cut) filtered.output.resize(filter_output_bytes_max);
    if (filtered.errors.size() > filter_error_bytes_max)
      filtered.errors.erase(0, filtered.errors.size() - filter_error_bytes_max);
    return has_output || has_errors;
  };

  const Descriptor ended = descriptor_of_process(child);
  const auto started = std::chrono::steady_clock::now();
  const auto is_late = [&] { return std::chrono::steady_clock::now() - started >= timeout; };
  // A child of the command may print violations after the command itself has ended.
  const auto is_done = [&] { return !output.reading && ended.is_ready(POLLIN); };
  while (!is_done() && !is_late()) {
    std::array files{pollfd{output.reading.number(), POLLIN, 0},
                     pollfd{errors.reading.number(), POLLIN, 0},
                     pollfd{output.reading ? -1 : ended.number(), POLLIN, 0}};
    ::poll(files.data(), files.size(), 100);
    read_some();
  }

  const bool has_ended = is_done();
  watcher.reset();
  filtered.exit = wait_for_exit(child);
  if (!has_ended) return Error(Errc::timed_out, "it had not ended at its 'timeout'");

  while (read_some() && !is_late()) {
  }
  if (const std::size_t end = filtered.output.rfind('\n'); is_cut && end != std::string::npos)
    filtered.output.resize(end);
  return filtered;
}

}  // namespace faultline::sim::process
