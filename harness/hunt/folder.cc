#include "harness/hunt/folder.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "base/check.h"
#include "harness/campaign/files.h"
#include "harness/campaign/output_files.h"
#include "harness/hunt/repetition.h"
#include "harness/report/index.h"
#include "harness/scenario/sampling.h"
#include "harness/scenario/scenario_file.h"
#include "harness/system.h"
#include "harness/why/run_record.h"

namespace faultline::harness {

namespace {

namespace fs = std::filesystem;

// Symbolic links are not followed, because a shard may come from another machine.
Result<> copy_folder(const fs::path& from, const fs::path& to, bool is_by_content) {
  std::error_code failure;
  for (fs::recursive_directory_iterator at(from, failure), end; !failure && at != end;
       at.increment(failure)) {
    if (!is_regular_file(at->symlink_status(failure)) || is_list_of_outputs(at->path())) continue;
    const fs::path copy = to / at->path().lexically_relative(from);
    const std::string content = TRY(load_text(at->path(), SIZE_MAX));
    // A corpus entry and a failed run are named after their contents, so an existing file with the
    // same name is identical.
    if (!is_by_content) {
      TRY(save_output(copy, content));
    } else if (!fs::exists(copy, failure)) {
      TRY(replace_file(copy, content));
    }
  }

  if (failure)
    return Error(Errc::io_error, fmt::format("cannot copy {} to {}: {}", from.string(), to.string(),
                                             failure.message()));
  return {};
}

/// One run of a library may break a rule in several ways. The result names that of `cause`, so that
/// shrinking, the report and each replay follow it (docs/guides/testing/libraries.md).
Scenario targeted_at(const Cause& cause, const Scenario& scenario) {
  if (!checkers::blames_library(cause.rule)) return scenario;
  const std::array settings{fmt::format("program[0].parameters.rule={:?}", cause.rule),
                            fmt::format("program[0].parameters.variant={:?}", cause.variant)};
  ReadScenario read = read_scenario(*scenario.system, write_scenario(scenario), scenario.name,
                                    settings, nullptr, IdleRuleNames::accepted);
  if (!read.problems.empty()) return scenario;
  return std::move(read.scenario);
}

/// Replays the run stored in the cause's report, and returns whether it still violates the same
/// rule, and for a library in the same way.
Result<bool> fails_again(std::span<const Scenario> profiles, const fs::path& folder,
                         const Cause& cause) {
  const std::string page = TRY(load_text(folder / cause.folder / "report.html", SIZE_MAX));
  const reports::Summary summary = TRY(reports::summary_in(page));
  const harness::ReadScenario read =
      harness::read_scenario(*profiles.front().system, summary.scenario, summary.name, {}, nullptr,
                             IdleRuleNames::accepted);
  if (!read.problems.empty() || !summary.seed) return false;

  const auto is_its_profile = [&](const Scenario& profile) {
    return starts_same_programs(read.scenario, profile);
  };
  if (std::ranges::none_of(profiles, is_its_profile)) return false;
  const RunOutcome outcome =
      TRY(record_run(sample(read.scenario, *summary.seed).scenario, *summary.seed)).outcome;
  if (!checkers::blames_library(cause.rule)) return outcome.has(cause.rule);
  return std::ranges::contains(outcome.reasons, Reason{cause.rule, cause.variant});
}

Result<Tally> load_tally(const fs::path& folder) {
  const std::string text = TRY(load_text(folder / "hunt.json", SIZE_MAX));
  Result<Tally> tally = tally_from_json(text);
  if (tally) return tally;
  return Error(Errc::malformed, fmt::format("{}/hunt.json was not written by a hunt: {}",
                                            folder.string(), tally.error().detail));
}

std::uint64_t shards_missing_from(const std::vector<HuntShard>& shards) {
  std::map<std::uint64_t, std::uint64_t> present;  // By the size of their series.
  for (const HuntShard& shard : shards) ++present[shard.count];
  std::uint64_t missing = 0;
  for (const auto& [count, found] : present) missing += count - std::min(count, found);
  return missing;
}

// The shards of one hunt have the same profiles, and it is enough that one of them tests a fault.
bool is_tested_by_sibling(const Tally& shard, const std::string& what, std::span<const Tally> all) {
  return std::ranges::any_of(all, [&](const Tally& other) {
    const bool is_sibling = !shard.profiles.empty() && other.profiles == shard.profiles;
    return is_sibling && other.is_finished && !other.untested.contains(what);
  });
}

reports::Overview overview_of(const Tally& tally, reports::Outcome outcome) {
  reports::Overview overview{
      .name = "hunt",
      .verdict = outcome == reports::Outcome::passed ? verdict_text("valid", tally.impact)
                                                     : std::string(words_of(outcome)),
      .headline = tally.findings_text(),
      .failed = is_failure(outcome),
      .warns = tally.impact.any() || outcome == reports::Outcome::interrupted,
      .conditions = {tally.conditions.begin(), tally.conditions.end()},
      .own_rules = {tally.own_rules.begin(), tally.own_rules.end()},
      .statistics = tally.statistics};

  if (tally.impact.any()) overview.facts.emplace_back("lost", tally.headline());
  if (tally.excused > 0) overview.facts.emplace_back("not demanded", tally.excused_text());
  overview.facts.emplace_back("runs", fmt::format("{} in {:.0f} s", tally.runs, tally.seconds));
  overview.facts.emplace_back("states of the system", std::to_string(tally.states.size()));
  overview.facts.emplace_back("code never reached",
                              reports::list_row("", tally.never_reached()).text);
  for (const Cause& cause : tally.causes)
    overview.causes.push_back({.folder = cause.folder,
                               .symptoms = cause.all_symptoms,
                               .failures = cause.failures,
                               .rule = cause.rule,
                               .runs = cause.failed_runs});
  return overview;
}

std::string text_of_attempt(const Attempt& attempt) {
  return fmt::format("# seed {}\n{}", attempt.seed, write_scenario(attempt.scenario));
}

// The report says what the real cluster has done with the shrunk failure, so it is written last.
Result<Failure> investigate_library(const Failure& found, Cause& cause, InvestigateOptions why,
                                    const Scenario* real_cluster) {
  ENSURE(cause.repetition.has_value());
  const std::string artifact = std::exchange(why.out, {});
  why.budget = 1ns;  // Shrinking counts its runs, and no time is left for experiments.
  Failure shrunk = TRY(investigate(found, why));
  std::optional<Attempt> on_cluster;
  if (real_cluster != nullptr) {
    why.on_progress("repeating it on " + real_cluster->name, 0);
    const RepeatedFinding repeated =
        repeat_on(*real_cluster, cause,
                  {sample(shrunk.scenario, shrunk.seed).scenario, shrunk.seed}, why.jobs, why.stop);
    cause.repetition = repeated.repetition;
    on_cluster = repeated.run;
  }
  shrunk.origin += (shrunk.origin.empty() ? "" : " ") + cause.repetition->sentence;
  Failure reported = TRY(investigate(shrunk, {.out = artifact, .must_fail = false}));
  if (on_cluster) TRY(save_attempt(fs::path(artifact) / file_of_repetition, *on_cluster));
  return reported;
}

}  // namespace

Tally inherited_tally(const fs::path& folder, std::span<const harness::Scenario> profiles) {
  std::uint64_t hash = 0;
  for (const harness::Scenario& profile : profiles)
    hash = hash_text(harness::write_scenario(profile), hash);
  Tally tally;
  tally.profiles = fmt::format("{:016x}", hash);

  const Result<Tally> last = load_tally(folder);
  if (!last || last->profiles != tally.profiles) return tally;
  tally.earlier_hunts = last->earlier_hunts + 1;
  for (const Cause& cause : last->causes) {
    if (const Result<bool> again = fails_again(profiles, folder, cause); again && *again)
      tally.causes.push_back(cause);
  }
  return tally;
}

Result<> save_attempt(const fs::path& file, const Attempt& attempt) {
  return save_output(file, text_of_attempt(attempt));
}

// Mutations keep their seed, so the name also has a hash of the content. Such a file is never
// replaced, and needs no entry in the folder's list, which would be rewritten for each of
// thousands.
Result<std::string> save_failed_run(const fs::path& folder, const Attempt& attempt) {
  const std::string text = text_of_attempt(attempt);
  std::string file = fmt::format("failed/{}-{:08x}.toml", attempt.seed, hash_text(text) >> 32);
  std::error_code ignored;
  if (!exists(fs::symlink_status(folder / file, ignored))) TRY(save_text(folder / file, text));
  return file;
}

Result<> report_cause(const fs::path& folder, const std::string& program, Cause& cause,
                      const Attempt& failure, harness::InvestigateOptions why,
                      const Scenario* real_cluster) {
  cause.folder = fmt::format("{}-{:08x}", file_name_from(cause.rule),
                             hash_text(cause.symptoms.front(), failure.seed) >> 32);
  std::ranges::replace(cause.folder, '.', '-');  // See tally_from_json().
  const std::string artifact = (folder / cause.folder).string();
  if (!gets_report(cause.rule)) return save_attempt(artifact + "/scenario.toml", failure);

  const Failure found{.scenario = targeted_at(cause, failure.scenario),
                      .seed = failure.seed,
                      .rule = cause.rule,
                      .program = program};
  // Save the original failure first, because the hunt may be killed during shrinking. A report
  // takes two more runs, which is too much for that if they have episodes or a library.
  const bool is_of_library = checkers::blames_library(cause.rule);
  if (has_episodes(failure.scenario) || is_of_library) {
    TRY(save_attempt(artifact + "/scenario.toml", {found.scenario, found.seed}));
    why.must_fail = false;
  } else {
    TRY(investigate(found, {.out = artifact, .must_fail = false}));
  }
  why.shrinking = InvestigateOptions::Shrinking::within_budget;
  why.out = artifact;
  const Result<Failure> known = is_of_library ? investigate_library(found, cause, why, real_cluster)
                                              : investigate(found, why);

  if (!known && known.error() == Errc::not_found)
    cause.sentence += "; the same run did NOT fail a second time";
  const bool is_unwritten =
      !known && (known.error() == Errc::io_error || known.error() == Errc::already_exists);
  return is_unwritten ? Result<>(known.error()) : Result<>();
}

Result<> mark_earlier_causes(const fs::path& folder, const Tally& next) {
  const Result<Tally> last = load_tally(folder);
  if (!last) return {};
  for (const Cause& cause : last->causes) {
    if (!cause.folder.empty() && !std::ranges::contains(next.causes, cause.folder, &Cause::folder))
      TRY(mark_report_as_old(folder / cause.folder));
  }
  return {};
}

Result<> save_tally(const fs::path& folder, const Tally& tally) {
  TRY(check_output(folder / "index.html"));
  const reports::Conclusion concluded = conclusion_of(tally, folder.string());
  TRY(harness::save_output(folder / "hunt.json", tally_json(tally, concluded)));
  TRY(save_overview(folder.string(), "hunt", overview_of(tally, concluded.verdict())));
  return write_index(folder.string());
}

Result<std::vector<Tally>> load_shards(std::span<const std::string> shards,
                                       const fs::path& folder) {
  std::error_code ignored;  // load_tally() reports any problem with a folder.
  std::set<fs::path> named{fs::weakly_canonical(folder, ignored)};
  for (const std::string& shard : shards) {
    if (!named.insert(fs::weakly_canonical(shard, ignored)).second)
      return Error(Errc::invalid_argument,
                   shard + " is named twice, or is the folder of the result");
  }

  std::vector<Tally> tallies;
  for (const std::string& shard : shards) tallies.push_back(TRY(load_tally(shard)));
  return tallies;
}

MergedHunts merge(std::span<const std::string> shards, std::span<const Tally> tallies,
                  const fs::path& folder) {
  ENSURE(shards.size() == tallies.size());
  MergedHunts merged;
  const auto note = [&](const Result<>& written) {
    if (merged.written) merged.written = written;
  };

  Tally& sum = merged.sum;
  for (std::size_t i = 0; i < shards.size(); ++i) {
    const fs::path shard = shards[i];
    Tally own = tallies[i];
    std::erase_if(own.untested, [&](const std::string& what) {
      return is_tested_by_sibling(own, what, tallies);
    });
    sum.add_metrics(own);
    if (own.passed == 0 && own.untested.empty())
      sum.untested.insert(shards[i] + ": no run proved anything");
    for (const Cause& cause : tallies[i].causes) {
      if (sum.add(cause) && !cause.folder.empty())
        note(copy_folder(shard / cause.folder, folder / cause.folder, false));
    }
    std::error_code absent;
    for (const char* const part : {"corpus", "failed"}) {
      if (fs::exists(shard / part, absent)) note(copy_folder(shard / part, folder / part, true));
    }
  }

  sum.is_finished = std::ranges::all_of(tallies, &Tally::is_finished);
  sum.missing_shards = shards_missing_from(sum.shards);
  note(mark_earlier_causes(folder, sum));
  note(save_tally(folder, sum));
  return merged;
}

}  // namespace faultline::harness
