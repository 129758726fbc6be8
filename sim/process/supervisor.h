// A Supervisor runs a program once, from its first instruction to its exit.
//
// It runs one thread at a time, until the seccomp filter intercepts one of the thread's system
// calls. calls/call_table.cc maps each call to its handler. When all threads wait, the supervisor's
// fiber waits in virtual time. The design follows Shadow, Hermit and DetTrace (Navarro Leija et
// al., ASPLOS 2020).
#pragma once

#include "runtime/env.h"
#include "runtime/sync.h"
#include "sim/process/calls/handlers.h"
#include "sim/process/copies/start_cache.h"
#include "sim/process/file_watcher.h"

namespace faultline::sim::process {

class Supervisor {
 public:
  /// `start` counts the starts on this machine, so that each start gets different random bytes.
  Supervisor(Env& env, Container& container, const OnLine& on_line, std::uint64_t start);
  /// Kills and reaps all processes.
  ~Supervisor() noexcept(false);
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  /// These implement Machine::run() and Machine::terminate(). With `other`, run() implements
  /// Machine::exec().
  Result<Exit> run(const Command* other, FileWatcher* file_watcher = nullptr);
  void terminate();
  void set_lateness(const std::string& id, const std::optional<Lateness>& lateness);
  bool signal_handlers(int signal);
  /// Makes an idle program read its clocks again.
  void wake() { changed_.notify_all(); }
  void hold_timers(bool is_on) {
    if (std::exchange(holds_timers_, is_on) != is_on) wake();
  }
  Scheduler& scheduler() { return scheduler_; }

  // These implement Inspector.
  bool listens(std::uint16_t port) const { return handlers_.sockets.listens(port); }
  Result<Descriptor> connect_from_outside(std::uint16_t port, std::function<void()> on_data);
  void set_alone(bool is_alone);
  void notice_outside();
  bool has_used_slice() const { return has_used_slice_; }
  bool is_reading(dev_t terminal) const;

 private:
  /// Tracks the current period without activity on the program's connections.
  struct Silence {
    std::uint64_t changes = 0;  // The relay's count of changes.
    Time began{};
    std::int64_t sleeps = 0;
    bool is_polling = false;
  };

  Result<Exit> run_to_end(const Command* other, FileWatcher* file_watcher);
  void use_random(const RandomSource& random);
  void take_line(Output output, std::string_view line);
  void read_clocks();
  void wake_threads(bool may_files_be_ready);
  Result<> await_world();
  Result<bool> idle();
  void poll_files();
  void run_turn(Thread& thread);
  bool serve_call(Thread& thread);
  Outcome dispatch(Thread& thread);
  void run_to_next_stop(Thread& thread);

  // --- supervisor_files.cc ---
  Outcome dispatch_watched(Thread& thread);
  Result<Outcome> hold_around(Thread& thread, const FileChange& change);
  Result<> await_file_changes();

  // --- supervisor_start.cc ---
  Result<> start_ahead();
  StartCache::Key start_key(pid_t last_id, const ChangedFiles& files) const;
  Result<> start_cold();
  void come_to_rest();
  Result<std::shared_ptr<const SavedStart>> save_start();
  Result<> start_from_copy(StartCache::Key key);

  Env& env_;
  Container& container_;
  const std::uint64_t start_;
  const OnLine& on_line_;
  const OnLine take_line_ = std::bind_front(&Supervisor::take_line, this);
  Condition changed_;  // Notified when the world has done something that may wake a thread.
  Scheduler scheduler_;
  Handlers handlers_;
  std::vector<pollfd> polled_;
  Silence silence_;
  bool holds_timers_ = false;
  std::uint64_t calls_ = 0;
  FileWatcher* file_watcher_ = nullptr;  // It is set when the start has ended.
  Duration waited_for_files_{};

  bool is_ahead_ = false;  // The program's first use of the network ends its start.
  std::optional<std::vector<EarlyLine>> early_lines_;  // Set until the world has caught up.
  std::optional<FileIds> original_ids_;                // Set in a copy.

  // These members matter only under an Inspector.
  Condition inspected_;
  Descriptor outside_end_;  // A duplicate of the result of connect_from_outside().
  std::function<void()> on_outside_data_;
  bool is_alone_ = false;
  bool has_used_slice_ = false;
};

}  // namespace faultline::sim::process
