// ThreadDumper holds one request of a program back, and asks the program's runtime for a dump of
// its threads. It is used only in extra replays, which it ends once it has the dump.
//
// The JVM and Go print a dump on SIGQUIT. Python and Node get code that does the same on SIGPWR,
// because servers such as Gunicorn and Celery take SIGQUIT for themselves.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "app/protocols/interceptor.h"
#include "harness/programs/program_node.h"
#include "harness/run/program_evidence.h"

namespace faultline::harness {

inline constexpr std::size_t dump_lines_max = 100'000;

/// Adds the files and the variables that make Python and Node respond to SIGPWR.
void add_dump_hooks(sim::process::MachineOptions& options);
/// Returns whether a hook has printed the line ahead of its dump, to which it belongs.
bool is_notice_of_dump_hook(std::string_view line);

class ThreadDumper {
 public:
  struct Options {
    /// The request goes on some time before the dump. The dump is taken at the same instant either
    /// way, so two dumps differ only in the threads that wait for the request.
    bool releases = false;
    /// Other kinds of request are held shortly before the dump. A busy thread then stops at one of
    /// those, and is not by chance back at the same line with a later record.
    bool stops_others = false;
  };

  /// Without a probe in `request`, it only adds its code, and the run goes on to its end.
  ThreadDumper(TracedRequest request, Options options)
      : request_(std::move(request)), options_(options) {}

  /// Adds the hooks, and passes the id of the record to them.
  void prepare(sim::process::MachineOptions& options) const;
  /// See Interception::hold_until.
  std::optional<Time> hold_until(const Probe& probe, const Reached& reached,
                                 const ProgramStart& sender);
  /// Call this ten times a second, for each instance.
  void tick(Time now, const ProgramNode& node);
  /// Returns whether the line belongs to the dump.
  bool take_line(const ProgramNode& node, std::string_view line);

  bool is_done() const { return is_done_; }
  bool has_held_request() const { return sender_ != nullptr; }
  /// Returns whether the process has sent a further request of that kind before the dump.
  bool has_sent_another() const { return has_sent_another_; }
  /// Empty if the process has ended before the dump, or has no handler for the signal.
  const std::vector<std::string>& lines() const { return lines_; }

 private:
  bool is_target(const Probe& probe, const Reached& reached, const ProgramStart& sender) const;
  Time hold_later_request(const Probe& probe, Time now);

  const TracedRequest request_;
  const Options options_;

  const ProgramStart* sender_ = nullptr;
  Time dump_at_ = no_deadline;
  bool has_sent_another_ = false;
  bool is_requested_ = false;
  bool has_sent_quit_ = false;
  bool is_done_ = false;
  std::vector<std::string> lines_;
};

}  // namespace faultline::harness
