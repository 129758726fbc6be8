#include "campaign/hunt/folder.h"

#include <fmt/format.h>

#include <set>

#include "campaign/artifact.h"
#include "campaign/files.h"
#include "campaign/index.h"
#include "trial/scenario_file.h"

namespace faultline::hunt {

namespace {

namespace fs = std::filesystem;

Result<> copy_folder(const fs::path& from, const fs::path& to) {
  std::error_code failure;
  fs::create_directories(to, failure);
  if (!failure)
    fs::copy(from, to, fs::copy_options::recursive | fs::copy_options::overwrite_existing | fs::copy_options::skip_symlinks,
             failure);
  if (failure)
    return Error(Errc::io_error, fmt::format("cannot copy {} to {}: {}", from.string(), to.string(), failure.message()));
  return {};
}

Result<> add_shard(Tally& sum, const fs::path& shard, const fs::path& folder) {
  const std::string text = TRY(campaign::load_text(shard / "hunt.json"));
  const Result<Tally> tally = tally_from_json(text);
  if (!tally)
    return Error(Errc::malformed, fmt::format("{}/hunt.json is not of a hunt: {}", shard.string(), tally.error().detail));
  sum.add_figures(*tally);
  for (const Cause& cause : tally->causes) {
    if (sum.add(cause) && !cause.folder.empty()) TRY(copy_folder(shard / cause.folder, folder / cause.folder));
  }
  std::error_code absent;
  return !fs::exists(shard / "corpus", absent) ? Result<>() : copy_folder(shard / "corpus", folder / "corpus");
}

}  // namespace

Result<> report_cause(const fs::path& folder, const std::string& program, Cause& cause, const Attempt& failure,
                      campaign::WhyOptions why) {
  cause.folder = fmt::format("{}-{:08x}", cause.rule, hash_text(cause.symptoms.front(), failure.seed) >> 32);
  const std::string artifact = (folder / cause.folder).string();
  if (cause.rule == endless_run) {
    return campaign::save_text(artifact + "/scenario.toml",
                               fmt::format("# seed {}\n{}", failure.seed, trial::write_scenario(failure.scenario)));
  }
  campaign::Failure found;
  found.scenario = failure.scenario;
  found.seed = failure.seed;
  found.rule = why.rule = cause.rule;
  found.program = program;
  // First as it was found: the hunt may be killed while it shrinks.
  TRY(campaign::write_artifact(artifact, found));
  const Result<campaign::Diagnosis> diagnosis = campaign::diagnose(failure.scenario, failure.seed, why);
  return diagnosis ? campaign::write_artifact(artifact, campaign::failure_of(diagnosis->shrunk, diagnosis->explanation, found))
                   : Result<>();
}

Result<> save_tally(const fs::path& folder, const Tally& tally) {
  TRY(campaign::save_text(folder / "hunt.draft", tally_json(tally)));
  std::error_code failure;
  fs::rename(folder / "hunt.draft", folder / "hunt.json", failure);  // a merge may read it at any time
  if (failure) return Error(Errc::io_error, (folder / "hunt.json").string() + ": " + failure.message());
  const std::vector<std::string> missed = tally.never_reached();
  return campaign::write_index(folder.string(),
                               {{"runs", fmt::format("{} in {:.0f} s", tally.runs, tally.seconds)},
                                {"states", std::to_string(tally.states.size())},
                                {"marks never reached", missed.empty() ? "none" : fmt::format("{}", fmt::join(missed, ", "))}});
}

Result<Tally> merge(std::span<const std::string> shards, const fs::path& folder) {
  std::error_code ignored;  // add_shard() says what is wrong with a folder
  std::set<fs::path> named{fs::weakly_canonical(folder, ignored)};
  for (const std::string& shard : shards) {
    if (!named.insert(fs::weakly_canonical(shard, ignored)).second)
      return Error(Errc::invalid_argument, shard + " is named twice, or is the folder of the result");
  }
  Tally sum;
  for (const std::string& shard : shards) TRY(add_shard(sum, shard, folder));
  TRY(save_tally(folder, sum));
  return sum;
}

}  // namespace faultline::hunt
