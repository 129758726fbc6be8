// The files of an artifact that show what the clients of a run did.
#pragma once

#include <span>
#include <string>

#include "harness/run/run.h"

namespace faultline::harness {

struct HistoryFiles {
  std::string history;    // as JSON lines; empty unless the run has the history of a log
  std::string timelines;  // The timelines of the findings.
  std::string picture;    // for Graphviz; may be empty
};
HistoryFiles history_files(const RunResult& result, std::span<const RunEvent> events);

}  // namespace faultline::harness
