// The files of an artifact that show what the clients of a run did.
#pragma once

#include <span>
#include <string>

#include "harness/run/run.h"

namespace faultline::harness {

struct HistoryFiles {
  std::string history;    // The history as JSON lines. It is empty if the run has none.
  std::string timelines;  // The timelines of the findings.
  std::string picture;    // The Graphviz source of the picture, which may be empty.
};
HistoryFiles history_files(const RunResult& result, std::span<const RunEvent> events);

}  // namespace faultline::harness
