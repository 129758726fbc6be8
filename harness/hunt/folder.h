// The folder of a hunt: hunt.json, index.html, corpus/, failed/, and the artifact of each cause.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "harness/hunt/strategies.h"
#include "harness/hunt/tally.h"
#include "harness/why/investigate.h"

namespace faultline::harness {

/// Writes the scenario, with the seed in a comment. Errors: as save_output().
Result<> save_attempt(const std::filesystem::path& file, const Attempt& attempt);

/// Like save_attempt(), into failed/. Returns: the file, relative to `folder`. Errors: io_error.
Result<std::string> save_failed_run(const std::filesystem::path& folder, const Attempt& attempt);

/// Shrinks and explains `failure` within the limits of the options in `why`. Writes the artifact
/// and records its location in `cause`. `program` appears in the command that reproduces the
/// failure. A library's finding is first repeated on `real_cluster`, unless that is null.
/// Requires: such a cause has a `repetition`, which stays otherwise. Errors: io_error.
Result<> report_cause(const std::filesystem::path& folder, const std::string& program, Cause& cause,
                      const Attempt& failure, harness::InvestigateOptions why,
                      const Scenario* real_cluster = nullptr);

/// Returns the initial tally for a hunt over `profiles`. If the folder's previous hunt used the
/// same profiles, the tally inherits each of its failures that still reproduces. Otherwise a
/// restarted hunt could pass just by missing a rare failure.
Tally inherited_tally(const std::filesystem::path& folder,
                      std::span<const harness::Scenario> profiles);

/// Marks the reports of the folder's last hunt as old, except for the causes that `next` has kept.
/// Call it before `next` is saved. Errors: io_error.
Result<> mark_earlier_causes(const std::filesystem::path& folder, const Tally& next);

/// Writes hunt.json and index.html. Errors: io_error.
Result<> save_tally(const std::filesystem::path& folder, const Tally& tally);

/// Reads the tallies of `shards`, which are to be merged into `folder`.
/// Errors: io_error; malformed; invalid_argument: a folder is named twice.
Result<std::vector<Tally>> load_shards(std::span<const std::string> shards,
                                       const std::filesystem::path& folder);

struct MergedHunts {
  Tally sum;
  Result<> written;
};

/// Adds up the `tallies` of `shards`, and writes the result into `folder`. It keeps one artifact
/// for each cause, all failed runs and all corpora.
MergedHunts merge(std::span<const std::string> shards, std::span<const Tally> tallies,
                  const std::filesystem::path& folder);

}  // namespace faultline::harness
