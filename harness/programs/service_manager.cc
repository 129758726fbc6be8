#include "harness/programs/service_manager.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "harness/programs/log_line.h"

namespace faultline::harness {
namespace {

constexpr Duration restart_delay_max = 16s;
constexpr std::size_t last_lines_kept = 12;
constexpr std::size_t logged_lines_max = 5000;  // At most this many lines become events.
constexpr std::size_t logged_line_bytes_max = 300;
constexpr std::size_t log_bytes_max = 256 << 20;

constexpr TracePoint program_printed{"program.printed"};

}  // namespace

Duration RestartDelay::after(Duration lifetime) {
  if (lifetime >= restart_delay_max) *this = {};
  return std::exchange(next_, std::min(next_ * 2, restart_delay_max));
}

std::string how_it_ended(const sim::process::Exit& exit) {
  if (exit.signal != 0)
    return fmt::format("died of signal {} ({})", exit.signal, ::strsignal(exit.signal));
  return fmt::format("exited with status {}", exit.status);
}

std::string how_it_ended(const ProgramStart& start) {
  if (!start.exit) return "was killed";
  return how_it_ended(*start.exit) +
         (start.terminated && start.exit->signal == 0 ? " after SIGTERM" : "");
}

std::string refused_calls_text(const std::set<std::string>& calls) {
  return fmt::format("Faultline has refused the system call{} {}", calls.size() == 1 ? "" : "s",
                     fmt::join(calls, ", "));
}

void hash_line(Env& env, std::string_view line) {
  env.trace.emit(program_printed, {{"line", line}});
}

void ProgramLog::add(Run& run, std::string_view line, ProgramStart& start,
                     std::vector<Subject> subjects, Weight weight) {
  if (run.keeps_trace() && bytes_ <= log_bytes_max) {
    bytes_ += sizeof(PrintedLine) + line.size();
    run.result.program.logs[start.node].push_back(
        {run.world.now(), bytes_ <= log_bytes_max
                              ? std::string(line)
                              : fmt::format("[Faultline keeps {} MiB of a log. The rest is cut.]",
                                            log_bytes_max >> 20)});
  }

  std::deque<std::string>& last_lines = start.last_lines;
  std::string& shown = last_lines.emplace_back(with_message_first(line));
  if (shown.size() > logged_line_bytes_max) shown = shown.substr(0, logged_line_bytes_max) + "...";
  if (++lines_ <= logged_lines_max)
    run.events.add(std::string(printed_event), std::string(printed_prefix) + shown,
                   std::move(subjects), weight);
  if (last_lines.size() > last_lines_kept) last_lines.pop_front();
}

}  // namespace faultline::harness
