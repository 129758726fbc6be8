// PromptExit ends `faultline app` soon after Ctrl-C, whatever it is doing.
//
// A search polls for Ctrl-C, but a baseline, the start of a server or a replay cannot be left
// halfway. So the test keeps its ending ready as text. If it has not ended by itself shortly after
// the signal, a signal handler writes that text and exits. The kernel then ends the workers and
// the programs under test.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "reports/exit_code.h"

namespace faultline::cli {

struct PreparedEnding {
  ExitCode code = ExitCode::interrupted;
  std::string out{};     // For stdout.
  std::string errors{};  // For stderr.
  std::string junit{};
  std::string junit_path{};
  std::vector<std::string> temporary_paths{};  // Files and empty folders to remove.
};

/// A process has at most one at a time. Requires: an Interruption outlives it.
class PromptExit {
 public:
  explicit PromptExit(const PreparedEnding& ending);
  ~PromptExit();
  PromptExit(const PromptExit&) = delete;
  PromptExit& operator=(const PromptExit&) = delete;

  /// The process does not exit during `make`, which may print what the earlier ending has.
  static void prepare(const std::function<PreparedEnding()>& make);
  [[noreturn]] static void exit_now();
};

}  // namespace faultline::cli
