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

/// Shrinks and explains `failure` as far as `why` allows, writes its artifact, and notes in `cause` where. `program`: for the
/// command that repeats it. Errors: io_error.
Result<> report_cause(const std::filesystem::path& folder, const std::string& program, Cause& cause, const Attempt& failure,
                      harness::InvestigateOptions why);

/// The tally with which a hunt in `profiles` begins. It has the causes of the folder's last hunt, if that had the same profiles
/// and their pages still fail: a hunt that is started again must not pass for having missed a rare failure the second time.
Tally inherited_tally(const std::filesystem::path& folder, std::span<const harness::Scenario> profiles);

/// Writes hunt.json and index.html. Errors: io_error.
Result<> save_tally(const std::filesystem::path& folder, const Tally& tally);

/// Adds up the folders of `shards` in `folder`: one artifact for each cause, and all corpora.
/// Errors: io_error; malformed; invalid_argument: a folder is named twice.
Result<Tally> merge(std::span<const std::string> shards, const std::filesystem::path& folder);

}  // namespace faultline::harness
