// `faultline shrink`, and `faultline run --shrink`: from a failing seed to the smallest scenario that fails in the same way, as a
// file.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "base/result.h"
#include "cli/testing/failure_input.h"
#include "harness/scenario/scenario.h"
#include "harness/shrink/shrink.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct ShrinkOptions {
  FailureArgument failure;
  std::string rule;  // that must go on failing; empty: the worst
  std::string out;   // where the small scenario goes; empty: NAME-seed-N.toml, here
  unsigned jobs = 1;
  std::uint64_t tries = 64;    // seeds for each smaller scenario, at most
  std::int64_t budget_ns = 0;  // how long to search; 0: until it is done
  bool json = false;
};

ExitCode shrink(const ShrinkOptions& options);

/// A small scenario that was written.
struct ShrunkFile {
  harness::Shrunk shrunk;
  std::string file;
  std::string command;  // that repeats its failure
  double seconds = 0;
};

/// Where the small scenario goes if no other place is asked for.
std::string shrunk_file_name(const harness::Scenario& scenario, std::uint64_t seed);

/// Writes the scenario that was found after `seconds` into `file`. Requires: `failure` was shrunk. Errors: io_error.
Result<ShrunkFile> save_shrunk(const harness::Failure& failure, const std::string& file, double seconds);

/// For people; the last line is the command that repeats the failure.
std::string shrunk_text(const ShrunkFile& result);
nlohmann::ordered_json shrunk_json(const ShrunkFile& result);

}  // namespace faultline::cli
