// Shows the progress of a campaign or other long work on stderr: as a bar on a terminal, and
// otherwise as an occasional line that begins with "progress: ". The wrappers rely on that prefix.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace faultline::cli {

class Progress {
 public:
  /// `unit` is the plural name of the items being counted.
  explicit Progress(std::uint64_t total, std::string unit = "seeds");
  /// Shows the progress of work whose total size is unknown.
  explicit Progress(std::string unit) : Progress(0, std::move(unit)) {}
  /// Erases the progress bar.
  ~Progress();
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  void show(std::uint64_t done, std::uint64_t violations);
  /// Shows the progress with `note` after the counters.
  void show(std::uint64_t done, std::string_view note);
  /// Shows `text` in place of the counters.
  void show_text(std::string_view text);
  /// Prints a line that the bar does not overwrite.
  void say(std::string_view line) const;
  double seconds() const;

 private:
  bool is_due();

  const std::uint64_t total_;  // The total is 0 if it is unknown.
  const std::string unit_;
  const bool terminal_;
  const std::chrono::steady_clock::time_point started_;
  std::chrono::steady_clock::time_point next_;
};

}  // namespace faultline::cli
