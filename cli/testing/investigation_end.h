// How `shrink` and `why` end. Each is asked to investigate one failure, and has succeeded if it has
// done that to the end.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

#include "base/result.h"
#include "cli/common/ci_output.h"
#include "reports/conclusion.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct InvestigationEnd {
  std::string command;  // "shrink" or "why"
  std::uint64_t seed = 0;
  bool is_interrupted = false;
  bool prints_json = false;
  CiOptions ci;

  /// Ends a command that has no result to print. `error` comes from harness::investigate(), or is
  /// the io_error of an output.
  ExitCode without_result(const Error& error) const;
  /// `evidence` counts the runs or the causes that the result rests on. The first line of `text`
  /// is the headline of a success.
  ExitCode with_result(std::uint64_t evidence, const std::string& text,
                       nlohmann::ordered_json json) const;
};

}  // namespace faultline::cli
