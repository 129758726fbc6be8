// DebugSession is the prompt of `faultline debug`. It runs inside the stops of a Replay, and begins
// a new replay to go back in time.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "app/cli/debug/attachment.h"
#include "app/cli/debug/debug.h"

namespace faultline::cli {

inline constexpr std::string_view debug_commands_help =
    "  chain            list the steps of the failure\n"
    "  s, step [N]      go to the next step, or forwards or backwards to step N\n"
    "  n, next [COUNT]  go on until the next request, printed line or fault\n"
    "  c, continue      go on to the verdict\n"
    "  events [COUNT]   list the last events\n"
    "  shell [COMMAND]  open a shell on the program's machine, for example to run psql\n"
    "  attach [PORT]    wait for your debugger; needs --debugger\n"
    "  instance NAME    choose the instance for shell and attach, such as app-1\n"
    "  q, quit\n";

class DebugSession {
 public:
  /// Requires: `failure` has a chain with `options.step`; both arguments outlive this object.
  DebugSession(const DebugOptions& options, const harness::Failure& failure);

  ExitCode run();

 private:
  /// Where the user wants the world to stop.
  struct Goal {
    enum class Kind : std::uint8_t { step, event, verdict };
    Kind kind;
    std::size_t number = 0;  // An index into the chain, or a number of events.
  };

  // --- a stop ---
  void on_stop();
  void on_tick();
  bool must_stay();
  void prompt();
  std::optional<std::string> await_line();
  void serve_debugger();
  void detach(const std::string& reason);

  // --- the commands ---
  Result<> execute(std::string_view line);
  Result<> go_to(Goal goal);
  Result<> shell(std::string_view command);
  Result<> attach(std::string_view port);
  Result<const harness::ProgramNode*> chosen_instance() const;
  void choose_stop();

  // --- the output ---
  void print_chain() const;
  void print_events(std::size_t first) const;
  void print_arrival();
  void print_verdict(const harness::RunResult& result) const;

  const DebugOptions& options_;
  const harness::Failure& failure_;
  const std::vector<reports::Cause>& chain_;

  std::optional<harness::Replay> replay_;  // Empty between a verdict and the next replay.
  std::unique_ptr<Attachment> debugger_;
  std::optional<Goal> goal_;  // It stays set while a breakpoint or Ctrl-C interrupts the way there.
  std::string instance_;
  std::string typed_;  // The input that is not a whole line yet.

  // The last place where the user has been. A shell and a new replay do not change it.
  Duration time_{};
  std::size_t events_seen_ = 0;
  std::size_t next_step_ = 0;

  bool has_chosen_stop_ = false;   // The replay knows the goal.
  bool is_going_ = false;          // A command has asked to leave the stop.
  bool is_at_breakpoint_ = false;  // The user knows that the debugger has suspended the program.
  bool was_attached_ = false;      // In this replay.
  bool is_over_ = false;
};

}  // namespace faultline::cli
