// Reads the thread dumps of Python, the JVM, Go and Node (run/thread_dumper.h), and finds the
// thread that waits for a request. Pure.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/run/program_evidence.h"

namespace faultline::harness {

struct ThreadDump {
  /// The innermost frame of each thread comes first. A frame of the JVM has the path of its source
  /// below the source root, such as com/shop/Billing.java.
  std::vector<std::vector<reports::StackFrame>> threads;
  /// What the runtime calls each of `threads`, such as "0x7f2f3c821780 [Thread-1 (watch)]".
  std::vector<std::string> labels;
  /// The indices of the threads whose outer frames are missing.
  std::set<std::size_t> truncated;
  /// Where the user's code has last passed the record's id to a library. Only Python and Node show
  /// it.
  std::vector<reports::StackFrame> handler;
  bool has_promises = false;  // The threads are the pending promises of Node.
  std::string go_root;        // The folder of Go's standard library, if the dump shows it.
};

/// Finds a source file of the user. Returns: its path for display, and the text of one line.
using FindSource = std::function<std::optional<std::pair<std::string, std::string>>(
    const std::string& file, std::uint32_t line)>;

/// Returns whether the file lies in a folder in which a runtime installs libraries.
bool is_installed(const std::string& file);

/// A frame is the user's own if it is not installed, `find_source` finds its file, and the dump
/// does not say that other code runs under that name.
ThreadDump read_thread_dump(std::span<const std::string> lines, const FindSource& find_source);

/// Returns the traceback of Python's KeyboardInterrupt as the lines of a dump with one thread, or
/// no line if `lines` has none.
std::vector<std::string> dump_of_interrupt(std::span<const std::string> lines);

/// Returns whether a frame of `dump` belongs to the language's standard library or its compiler.
bool is_of_runtime(const reports::StackFrame& frame, const ThreadDump& dump);

/// A source may have changed since it was compiled. A frame in such a file stays the user's own
/// only if its line names the function that it has called.
void disown_stale_frames(ThreadDump& dump,
                         const std::function<bool(const std::string& file)>& may_have_changed);

/// `held` was taken while the request was held back, and `released` at the same instant of a run in
/// which it was not. `request` is text such as "its commit of offset 8 of in-0".
reports::StackTrace waiting_stack(const ThreadDump& held, const ThreadDump& released,
                                  const std::string& request);

/// Like waiting_stack(), for the write of a record. Returns nothing if no line is connected with
/// it.
std::optional<reports::StackTrace> handling_stack(const ThreadDump& held,
                                                  const ThreadDump& released,
                                                  const TracedRequest& write);

}  // namespace faultline::harness
