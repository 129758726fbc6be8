// Merges the results of the shards of one search, which `app --shard I/N --json` has printed. Pure.
#pragma once

#include "app/plan/fault_plan.h"
#include "app/records/json.h"
#include "reports/exit_code.h"

namespace faultline::harness {

struct IdentityPart {
  const char* name;
  const char* difference;  // What differs between two tests if this part does.
};

/// The plan is last, because it follows from the other parts and from the baselines.
inline constexpr IdentityPart identity_parts[] = {
    {"version", "the version of Faultline"},
    {"options", "the command, inputs, outputs, servers or options"},
    {"variables", "the value of a variable or a password"},
    {"files", "the content of a file that the test names"},
    {"plan", "what the program does without faults"}};

/// Returns nothing unless the text has the form I/N.
std::optional<Shard> parse_shard(std::string_view text);

struct MergedShards {
  JsonValue json;  // The worst result, with the counts of all.
  ExitCode code = ExitCode::ok;
  std::string verdict;
  std::string summary;
  std::string table;  // A line for each shard, and then the warnings.
};

/// Each file is its path and its text.
using ShardFiles = std::vector<std::pair<std::string, std::string>>;

/// Errors: invalid_argument, unless all are different shards of one test.
Result<MergedShards> merge_results(const ShardFiles& files);

}  // namespace faultline::harness
