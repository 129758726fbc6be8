// While an Interruption exists, Ctrl-C and SIGTERM end a search instead of the program. Another
// signal, at least one second later, ends the program.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstddef>

namespace faultline::cli {

class Interruption {
 public:
  Interruption() {
    if (depth_++ == 0) requested_ = 0;
    struct sigaction action{};
    action.sa_handler = on_signal;
    for (std::size_t i = 0; i < signals.size(); ++i) ::sigaction(signals[i], &action, &before_[i]);
  }
  ~Interruption() {
    --depth_;
    for (std::size_t i = 0; i < signals.size(); ++i) ::sigaction(signals[i], &before_[i], nullptr);
  }
  Interruption(const Interruption&) = delete;
  Interruption& operator=(const Interruption&) = delete;

  bool requested() const { return requested_ != 0; }

  /// If set, the signal handler calls this at the first request.
  static inline std::atomic<void (*)()> on_request{};

 private:
  // Signals within the first second count as one request, because timeout(1) and job schedulers
  // signal both the process and its group.
  static void on_signal(int number) {
    const auto now = std::chrono::steady_clock::now();
    if (requested_ == 0) requested_at_ = now;
    if (requested_ == 0 && on_request != nullptr) on_request.load()();
    requested_ = 1;
    if (now - requested_at_.load() < std::chrono::seconds(1)) return;
    std::signal(number, SIG_DFL);
    std::raise(number);
  }

  static inline std::atomic<std::chrono::steady_clock::time_point> requested_at_{};
  static inline volatile std::sig_atomic_t requested_ = 0;
  static inline int depth_ = 0;  // An inner object keeps the request that an outer one has got.
  static constexpr std::array signals{SIGINT, SIGTERM};
  std::array<struct sigaction, signals.size()> before_{};
};

}  // namespace faultline::cli
