#include "cli/common/progress.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <string>
#include <utility>

namespace faultline::cli {
namespace {

constexpr auto terminal_interval = std::chrono::milliseconds(100);
constexpr auto line_interval = std::chrono::seconds(10);
constexpr std::uint64_t bar_width = 30;

}  // namespace

Progress::Progress(std::uint64_t total, std::string unit)
    : total_(total),
      unit_(std::move(unit)),
      terminal_(::isatty(STDERR_FILENO) == 1),
      started_(std::chrono::steady_clock::now()) {
  next_ = started_ +
          (terminal_ ? std::chrono::steady_clock::duration(terminal_interval) : line_interval);
}

Progress::~Progress() {
  if (terminal_) std::fputs("\r\033[K", stderr);
}

// This function avoids fmt::print(), which throws if stderr is closed.
void Progress::say(std::string_view line) const {
  std::fputs(fmt::format("{}{}\n", terminal_ ? "\r\033[K" : "", line).c_str(), stderr);
}

double Progress::seconds() const {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - started_).count();
}

void Progress::show(std::uint64_t done, std::uint64_t violations) {
  show(done, fmt::format(", {} violation{}", violations, violations == 1 ? "" : "s"));
}

bool Progress::is_due() {
  const auto now = std::chrono::steady_clock::now();
  if (now < next_) return false;
  next_ =
      now + (terminal_ ? std::chrono::steady_clock::duration(terminal_interval) : line_interval);
  return true;
}

void Progress::show_text(std::string_view text) {
  if (!is_due()) return;
  // A line that wraps could not be overwritten.
  winsize size{};
  if (terminal_ && ::ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0)
    text = text.substr(0, size.ws_col - 1u);
  std::fputs(
      (terminal_ ? fmt::format("\r{}\033[K", text) : fmt::format("progress: {}\n", text)).c_str(),
      stderr);
}

void Progress::show(std::uint64_t done, std::string_view note) {
  if (!is_due()) return;

  const std::string of_all = total_ == 0 ? "" : fmt::format(" of {}", std::max(total_, done));
  const std::string metrics = fmt::format("{}{} {}, {:.1f}/s{}", done, of_all, unit_,
                                          static_cast<double>(done) / seconds(), note);
  if (!terminal_) {
    std::fprintf(stderr, "progress: %s\n", metrics.c_str());
    return;
  }

  std::string bar;
  if (total_ > 0) {
    const std::uint64_t filled = std::min(done, total_) * bar_width / total_;
    bar = "[" + std::string(filled, '=') + std::string(bar_width - filled, ' ') + "] ";
  }
  std::fprintf(stderr, "\r%s%s\033[K", bar.c_str(), metrics.c_str());
  std::fflush(stderr);
}

}  // namespace faultline::cli
