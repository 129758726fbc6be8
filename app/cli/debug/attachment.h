// Attachment is a debugger that is attached to one instance of a replay. It lets the program
// respond to the debugger while the world stands still.
#pragma once

#include <functional>

#include "app/cli/debug/debugger_link.h"
#include "app/replay.h"

namespace faultline::cli {

class Attachment {
 public:
  /// Opens the port, and waits for a debugger. Call it during a stop.
  /// Errors, each with a sentence: those of DebuggerPort::open(); unreachable; cancelled.
  static Result<std::unique_ptr<Attachment>> await(harness::Replay& replay,
                                                   const harness::ProgramNode& node,
                                                   harness::Debugger kind, std::uint16_t port,
                                                   const std::function<bool()>& is_interrupted);

  Attachment(harness::Replay& replay, const harness::ProgramNode& node, DebuggerLink link)
      : replay_(replay), node_(node), link_(std::move(link)) {}

  const std::string& instance() const { return node_.name(); }
  void add_waits(std::vector<pollfd>& files) const { link_.add_waits(files); }

  /// Passes the messages on while the world runs. Errors: as DebuggerLink::pump().
  Result<> forward();
  /// Passes them on during a stop, and lets the program run alone until it has responded.
  Result<> serve();
  /// Call this before the world goes on.
  void end_stop();
  /// The agent then resumes the program, and listens again.
  void disconnect() {
    link_.close();
    end_stop();
  }

  /// Returns whether the debugger has suspended the program.
  bool is_suspended() const { return link_.wire().is_suspended(); }
  /// Returns whether the program cannot respond by itself, as for an expression that sends a query.
  bool needs_world() const { return needs_world_ && link_.wire().awaits_response(); }

 private:
  harness::Replay& replay_;
  const harness::ProgramNode& node_;
  DebuggerLink link_;
  bool needs_world_ = false;
};

}  // namespace faultline::cli
