// `faultline app` tests an unmodified application under faults. The implementation is in
// app.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "app/model/failure_id.h"
#include "app/project/system_tables.h"
#include "cli/common/ci_output.h"
#include "harness/programs/program.h"
#include "reports/exit_code.h"

namespace faultline::cli {

struct AppOptions {
  std::string program;  // The name by which Faultline itself was invoked.
  harness::Program tested;
  /// Without a command of its own, `tested` has the keys at the top of the file, and joins one of
  /// these.
  std::vector<harness::ServiceTable> services;
  std::string test_commands;  // A folder.
  // Each of these arguments is one channel, or several with commas.
  std::vector<std::string> reads;
  std::vector<std::string> writes;
  std::vector<std::string> dead_letter;
  std::string guarantee = "at-least-once";
  std::string like = "kafka-4";
  std::vector<std::string> fail_on;
  std::optional<std::int64_t> input_time_ns;
  std::optional<std::int64_t> settle_ns;
  std::int64_t partitions = 3;
  std::vector<std::string> environment;  // NAME=VALUE
  std::vector<std::string> with;         // Each is a preset, a URL or a file.
  std::vector<std::string> responses;    // All mock servers give these responses.
  std::string login;                     // USER:PASSWORD
  /// Additional topics that must exist, besides the program's inputs and outputs.
  std::vector<std::string> topics;
  std::vector<std::string> faults;  // The fault kinds to inject. An empty list selects all kinds.
  std::vector<std::string> skipped_faults;
  bool fatal_faults = false;
  bool idempotent = false;  // Adds the kind `repeat` to the default ones.
  bool thorough = false;
  bool keep_going = false;
  std::vector<harness::AcceptedFailure> accepted;
  std::string shard;   // I/N, or empty.
  bool merge = false;  // If set, the command's words are the JSON files of shards.
  /// Without these two, all required runs are made, however long they take, then pairs and storms.
  std::optional<std::int64_t> budget_ns;
  std::optional<std::uint64_t> runs;
  unsigned jobs = 1;
  std::string out = "app-report";
  /// The command line or the test's name has chosen `out`, so any report there is this test's.
  bool is_out_own = false;
  std::string save;
  std::vector<std::string> keep;      // The paths of files that the program writes.
  std::string keep_from = "failure";  // Or "all".
  bool no_copies = false;
  bool no_batching = false;
  bool no_coalescing = false;
  bool verbose = false;
  bool json = false;
  CiOptions ci;

  /// The name of the test in faultline.toml, which may be empty. Unset without such a file.
  std::optional<std::string> test_name;
  bool is_narrowed = false;  // The command line leaves out runs that the test would have.
  /// For a test of faultline.toml: a command that runs another one with the test's variables.
  std::string exec_prefix;
  /// A project file that was found, and not named, may set `real_time` only with --real-time.
  bool allows_real_time = true;
  /// For each option that faultline.toml has set, its place in that file.
  std::map<std::string, std::string> places;
  /// Replaces the option at the beginning of a message by its place.
  std::string with_place(const std::string& message) const;
};

ExitCode test_app(const AppOptions& options);

}  // namespace faultline::cli
