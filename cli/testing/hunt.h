// `faultline hunt`: searches for failures without a scenario from the user. harness/hunt does the
// work.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/common/ci_output.h"
#include "cli/testing/test_program.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct HuntOptions {
  TestProgram program;
  /// Defaults to the system of the first entry in `focus` or `bugs`, or else to the program's first
  /// system.
  std::string system;
  std::string budget = "10m";
  std::uint64_t runs = UINT64_MAX;
  bool first = false;
  std::string strategy = "mixed";
  /// Files, or names of built-in profiles. Empty means all built-in profiles.
  std::vector<std::string> focus;
  std::vector<std::string> settings;
  std::vector<std::string> bugs;
  std::uint64_t seed = 1;
  std::string shard = "1/1";
  unsigned jobs = 1;
  std::string out;     // If this is empty, the folder is `hunt`, or `hunt-I` for shard I.
  std::string corpus;  // If this is empty, the corpus is stored in `out`.
  std::uint64_t shrink_runs = 12;
  bool no_reports = false;
  std::string cluster;    // The file whose servers replace those of the scenarios.
  std::string library;    // Without `focus`, it selects the profiles that test this library.
  std::string repeat_on;  // The file of the cluster on which a library's findings are repeated.
  bool allows_commands = false;
  bool json = false;
  CiOptions ci;
  std::vector<std::string> shards;  // The folders that `hunt merge` combines.
  std::string listed;               // The argument of `hunt list`.
};

ExitCode run_hunt(const HuntOptions& options);
ExitCode merge_hunts(const HuntOptions& options);
/// Requires: options.listed is "profiles" or "probes".
ExitCode list_for_hunt(const HuntOptions& options);

}  // namespace faultline::cli
