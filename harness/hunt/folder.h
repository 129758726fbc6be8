// The folder of a hunt: hunt.json, index.html, corpus/, and the artifact of each cause.
#pragma once

#include <filesystem>
#include <span>
#include <string>

#include "base/result.h"
#include "harness/hunt/strategies.h"
#include "harness/hunt/tally.h"
#include "harness/why/investigate.h"

namespace faultline::harness {

/// Shrinks and explains `failure` as far as `why` allows, writes its artifact, and records the
/// artifact's location in `cause`. `program` is used in the command that repeats the failure.
/// Errors: io_error.
Result<> report_cause(const std::filesystem::path& folder, const std::string& program, Cause& cause,
                      const Attempt& failure, harness::InvestigateOptions why);

/// Returns the initial tally for a hunt in `profiles`. It includes the causes from the folder's
/// last hunt, if that hunt had the same profiles and the causes' pages still fail. A restarted hunt
/// must not pass just because it misses a rare failure the second time.
Tally inherited_tally(const std::filesystem::path& folder,
                      std::span<const harness::Scenario> profiles);

/// Writes hunt.json and index.html. Errors: io_error.
Result<> save_tally(const std::filesystem::path& folder, const Tally& tally);

/// Merges the folders of `shards` into `folder`, keeping one artifact for each cause and all
/// corpora.
/// Errors: io_error; malformed; invalid_argument: a folder is named twice.
Result<Tally> merge(std::span<const std::string> shards, const std::filesystem::path& folder);

}  // namespace faultline::harness
