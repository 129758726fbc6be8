// PrintedHistory: the history of a run, made of the JSON lines that its client programs print.
//
// A client prints {"type":"invoke","f":"add","value":1} before an operation, and repeats it with
// "ok", "fail" or "info" afterwards. Events are stamped with the simulated time of printing, so
// client clocks do not matter. A client distinguishes concurrent operations with the "process"
// field. After a restart, its operations belong to new processes in the history.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "harness/programs/program_node.h"

namespace faultline::harness::programs {

class PrintedHistory {
 public:
  /// Adds the operations to the result of `run`.
  PrintedHistory(Run& run, bool has_log) : run_(run), has_log_(has_log) {}

  /// Records the line if it looks like an event, and returns whether it does. A line looks like an
  /// event if it contains the quoted strings "type" and "f".
  bool take(const ProgramNode& node, sim::process::Output output, std::string_view line,
            bool is_final);
  bool has_success_of(const ProgramNode& node) const { return successful_.contains(node.name()); }
  /// Returns the writes that began at or after `time`, on the world's clock.
  std::vector<const reports::Operation*> writes_since(Time time) const;
  /// Returns whether the running process of `node` is waiting for an operation.
  bool is_waiting(const ProgramNode& node) const;
  /// Ends each operation without a completion when its process has ended, or else now.
  void end_unfinished();
  /// Reports the findings of the named checkers, or any errors in the printed lines. Beside others,
  /// the checker of logs gets its own operations, and they get the rest.
  void run_checkers(const NodeNames& names);

 private:
  struct Process {
    std::int64_t number = 0;
    const ProgramStart* start = nullptr;
    std::optional<std::size_t> operation{};  // The operation in progress.
  };

  Run& run_;
  /// The processes, keyed by node, start number and the "process" field.
  std::map<std::tuple<std::string, std::uint64_t, std::string>, Process> processes_;
  std::set<std::string> successful_;     // The nodes that have printed "ok".
  checkers::ObjectHistory history_;      // All operations but those of a log.
  checkers::ObjectHistory log_history_;  // It stays empty unless `has_log` is set.
  const bool has_log_;
  std::size_t history_bytes_ = 0;
  std::string mistake_;  // The first error found in the printed lines.
};

}  // namespace faultline::harness::programs
