#include "cli/testing/hunt.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <optional>
#include <set>
#include <utility>

#include "base/names/printable.h"
#include "base/shell_quote.h"
#include "cli/common/conclude.h"
#include "cli/common/interruption.h"
#include "cli/common/progress.h"
#include "cli/common/table.h"
#include "cli/testing/hunted_library.h"
#include "cli/testing/scenario_input.h"
#include "harness/campaign/output_files.h"
#include "harness/faults/words.h"
#include "harness/hunt/folder.h"
#include "harness/hunt/hunt.h"
#include "harness/hunt/profiles.h"
#include "harness/report/replay.h"
#include "harness/scenario/rule_names.h"
#include "harness/scenario/sampling.h"
#include "harness/scenario/scenario_file.h"
#include "harness/scenario/text_values.h"
#include "reports/conclusion.h"
#include "reports/text.h"

namespace faultline::cli {
namespace {

constexpr double seconds_between_saves = 10;

// Parses a text such as "2/8".
Result<harness::HuntShard> shard_in(const std::string& text) {
  std::uint64_t index = UINT64_MAX;  // This value remains if the number is missing or too large.
  std::uint64_t count = 0;
  const char* end = text.data() + text.size();
  const char* slash = std::from_chars(text.data(), end, index).ptr;
  const bool parsed = *slash == '/' && std::from_chars(slash + 1, end, count).ptr == end;
  if (parsed && count > 0 && index <= count) return harness::HuntShard{index, count};
  return Error(Errc::invalid_argument,
               "--shard " + text + ": expected I/N, such as 2/8; I counts from 0 or from 1");
}

Result<harness::Scenario> profile_with(const harness::Scenario& profile,
                                       std::span<const std::string> settings,
                                       const harness::Scenario* cluster = nullptr) {
  harness::ReadScenario read =
      harness::read_scenario(*profile.system, harness::write_scenario(profile), profile.name,
                             settings, cluster, harness::IdleRuleNames::accepted);
  if (read.problems.empty()) return std::move(read.scenario);
  return Error(Errc::invalid_argument, to_string(read.problems.front(), profile.name));
}

// Returns whether `word` selects the profile. For example, "clients" and "clients-java" both select
// "clients-java-group".
bool selects_profile(const std::string& word, const harness::Scenario& profile) {
  return profile.name == word || profile.name.starts_with(word + "-");
}

// Returns the profiles that --focus can name.
std::vector<harness::Scenario> named_profiles(const harness::System& system) {
  std::vector<harness::Scenario> profiles = harness::built_in_profiles(system);
  std::ranges::move(harness::library_profiles(system), std::back_inserter(profiles));
  return profiles;
}

// Without --system, the hunt takes the first system that has the profile or the bug.
Result<const harness::System*> hunted_system(const HuntOptions& options) {
  const std::vector<const harness::System*>& systems = options.program.systems;
  if (!options.system.empty()) return harness::system_named(systems, options.system);

  std::error_code ignored;
  if (!options.focus.empty() && std::filesystem::exists(options.focus.front(), ignored) &&
      !std::filesystem::is_directory(options.focus.front(), ignored)) {
    const InputFile input = TRY(read_input(options.program, options.focus.front()));
    Result<const harness::System*> stated = harness::system_of(systems, input.text);
    if (stated) return stated;
    return Error(Errc::invalid_argument, input.path + ": system: " + stated.error().detail);
  }

  const auto has_bug = [&](const harness::System& system) {
    return options.bugs.empty() || system.catalog().find_bug(options.bugs.front()) != nullptr;
  };
  const auto has_profile = [&](const harness::System& system) {
    return options.focus.empty() ||
           std::ranges::any_of(named_profiles(system), [&](const auto& profile) {
             return selects_profile(options.focus.front(), profile);
           });
  };
  const auto fitting = std::ranges::find_if(systems, [&](const harness::System* system) {
    return !system->catalog().scenarios.empty() && has_bug(*system) && has_profile(*system);
  });
  return fitting != systems.end() ? *fitting : systems.front();
}

// Returns the built-in profiles that `focus` selects. If `focus` is empty, returns all profiles
// whose programs are installed, and warns about the rest.
Result<std::vector<harness::Scenario>> chosen_profiles(std::span<harness::Scenario> built_in,
                                                       const std::vector<std::string>& focus) {
  constexpr std::string_view fix =
      "`./dev hunt` installs the client libraries (docs/guides/testing/libraries.md)";
  std::vector<harness::Scenario> chosen;
  std::set<std::string> missing;
  std::size_t left_out = 0;

  for (harness::Scenario& profile : built_in) {
    const auto names_it = [&](const std::string& word) { return selects_profile(word, profile); };
    if (!focus.empty() && std::ranges::none_of(focus, names_it)) continue;
    const std::string program = profile.system->hunting().missing_program(profile);
    if (program.empty()) {
      chosen.push_back(std::move(profile));
      continue;
    }
    if (!focus.empty())
      return Error(Errc::not_found,
                   fmt::format("{} runs {}, which is not in PATH; {}", profile.name, program, fix));
    missing.insert(program);
    ++left_out;
  }

  if (left_out > 0)
    fmt::print(stderr, "The hunt leaves out {} profiles, because PATH lacks {}.\n{}.\n", left_out,
               fmt::join(missing, ", "), fix);
  return chosen;
}

// Returns the setting of --like if it changes the profile's broker.
const std::string* other_like(std::span<const std::string> settings,
                              const harness::Scenario& profile) {
  for (const std::string& setting : settings) {
    if (!setting.starts_with("like=")) continue;
    const Result<harness::Scenario> changed = profile_with(profile, {&setting, 1});
    if (changed && harness::write_scenario(*changed) != harness::write_scenario(profile))
      return &setting;
  }
  return nullptr;
}

// A profile has the faults that its own broker survives. So --like selects the profiles that are
// written for that broker, if there are any, and does not change the others.
void keep_profiles_like(std::span<const std::string> settings, const harness::Scenario* cluster,
                        std::vector<harness::Scenario>& profiles) {
  const auto is_of_other = [&](const harness::Scenario& profile) {
    return other_like(settings, profile) != nullptr || !profile_with(profile, settings, cluster);
  };
  const auto is_like = [](const std::string& setting) { return setting.starts_with("like="); };
  if (std::ranges::any_of(settings, is_like) && !std::ranges::all_of(profiles, is_of_other))
    std::erase_if(profiles, is_of_other);
}

// A hunt over several profiles leaves out those that the cluster cannot run.
Result<> fit_profiles(const HuntOptions& options, const harness::Scenario& cluster,
                      std::vector<harness::Scenario>& profiles) {
  const bool has_others = profiles.size() > 1;
  for (harness::Scenario& profile : std::exchange(profiles, {})) {
    const Result<> fitted = fit_to_cluster(profile, cluster);
    if (!fitted && (fitted.error() != Errc::unsupported || !has_others)) return fitted;
    if (!fitted) fmt::print(stderr, "{}\n", fitted.error().detail);
    if (fitted) profiles.push_back(std::move(profile));
  }
  if (profiles.empty()) return Error(Errc::unsupported, "no profile can run on " + options.cluster);
  return {};
}

// Adds the names of the profiles that the user has chosen one by one to `own_profiles`.
Result<std::vector<harness::Scenario>> profiles_of(const HuntOptions& options,
                                                   std::set<std::string>& own_profiles) {
  const harness::System& system = *TRY(hunted_system(options));
  std::vector<std::string> settings = options.settings;
  std::optional<harness::Scenario> cluster;
  if (!options.cluster.empty())
    cluster =
        TRY(load_cluster(options.program, options.cluster, settings, options.allows_commands));
  const harness::Scenario* const servers = cluster ? &*cluster : nullptr;
  const bool takes_whole_library = options.focus.empty() && !options.library.empty();
  const std::vector<std::string> focus =
      takes_whole_library ? TRY(profiles_of_library(system, options.library)) : options.focus;
  std::vector<std::string> files = focus;
  std::vector<harness::Scenario> profiles;

  std::vector<harness::Scenario> built_in =
      focus.empty() ? harness::built_in_profiles(system) : named_profiles(system);
  if (focus.empty()) keep_profiles_like(settings, servers, built_in);
  for (const harness::Scenario& profile : TRY(chosen_profiles(built_in, focus))) {
    std::erase_if(files, [&](const std::string& word) { return selects_profile(word, profile); });
    if (const std::string* const like = other_like(settings, profile))
      fmt::print(stderr,
                 "note: {} keeps its faults, which were not chosen for {}. If that broker does not "
                 "promise to survive them, a finding is no bug\n",
                 profile.name, *like);
    profiles.push_back(TRY(profile_with(profile, settings, servers)));
    // A single word is tested by any of its profiles, which the hunt demands anyway.
    if (options.focus.size() > 1 && std::ranges::contains(options.focus, profile.name))
      own_profiles.insert(profile.name);
  }
  if (std::string problem = harness::problem_of_shared_rule_names(profiles); !problem.empty())
    return Error(Errc::invalid_argument, "--set " + std::move(problem));

  for (const std::string& file : files) {
    std::error_code ignored;
    if (!std::filesystem::exists(file, ignored))
      return Error(
          Errc::invalid_argument,
          fmt::format("--focus {}: expected a scenario file, or one of `{} hunt list profiles`",
                      file, options.program.name));
    const harness::Scenario stated =
        TRY(load_scenario(options.program, file, settings, options.allows_commands, servers));
    if (stated.system != &system)
      return Error(Errc::invalid_argument, "--focus " + file + ": one hunt tests one system");
    if (!cluster) TRY(system.hosting().prepare(stated));
    profiles.push_back(stated);
    own_profiles.insert(stated.name);
    if (harness::has_faults(stated)) continue;
    system.hunting().add_usual_faults(profiles.back());
    fmt::print(stderr, "{} has no faults, so the hunt samples from {} usual families{}\n", file,
               profiles.back().chaos.families.size(),
               system.hunting().promises_timing(stated)
                   ? "; its bounds on times and rates are not checked"
                   : "");
  }

  if (!options.library.empty()) TRY(check_focus_of_library(system, options.library, profiles));
  if (cluster) TRY(fit_profiles(options, *cluster, profiles));
  for (harness::Scenario& profile : profiles) {
    TRY(add_bugs(profile, options.bugs));
    profile.expect = {};  // A hunt treats every failure as a finding.
  }
  return profiles;
}

std::string hunt_folder_of(const HuntOptions& options) {
  if (!options.out.empty()) return options.out;
  return options.shard == "1/1" ? "hunt"
                                : "hunt-" + options.shard.substr(0, options.shard.find('/'));
}

Result<harness::Options> hunt_plan_of(const HuntOptions& options) {
  harness::Options plan;
  plan.budget = harness::parse_duration(options.budget).value_or(Duration{});
  if (plan.budget <= Duration{})
    return Error(Errc::invalid_argument,
                 "--budget " + options.budget + ": expected a time such as 90s, 10m or 8h");

  const auto strategy = std::ranges::find(harness::strategy_names, options.strategy);
  if (strategy == harness::strategy_names.end()) {
    return Error(Errc::invalid_argument,
                 fmt::format("--strategy {}: expected one of {}", options.strategy,
                             fmt::join(harness::strategy_names, ", ")));
  }
  plan.strategy = static_cast<harness::Strategy>(strategy - harness::strategy_names.begin());

  plan.shard = TRY(shard_in(options.shard));
  plan.profiles = TRY(profiles_of(options, plan.own_profiles));
  for (const harness::Scenario& profile : plan.profiles) {
    if (harness::has_episodes(profile) && !harness::allows_episodes(plan.strategy))
      return Error(Errc::invalid_argument,
                   fmt::format("--strategy {}: {} has episodes, which are always drawn at random; "
                               "leave the option out",
                               options.strategy, profile.name));
  }
  plan.runs_max = options.runs;
  plan.until_first = options.first;
  plan.seed = options.seed;
  plan.jobs = options.jobs;
  plan.corpus = options.corpus.empty() ? hunt_folder_of(options) + "/corpus" : options.corpus;
  return plan;
}

void print_hunted_cause(const harness::Cause& cause, const std::string& folder) {
  fmt::print(
      "\n{}: {}\n  found after {} runs and {:.1f} s, in {} by {}; this is the run before "
      "shrinking\n",
      cause.with_impact(cause.rule), cause.sentence, cause.first_run, cause.first_seconds,
      cause.profile, cause.strategy);
  if (cause.repetition) fmt::print("  {}\n", cause.repetition->sentence);
  for (const auto& [symptom, count] : cause.failures) fmt::print("  {:>6} x {}\n", count, symptom);
  if (!cause.folder.empty()) fmt::print("  {}/{}/scenario.toml\n", folder, cause.folder);
  if (!cause.folder.empty() && harness::gets_report(cause.rule))
    fmt::print("  {}/{}/report.html\n", folder, cause.folder);
}

std::string runs_text(std::uint64_t count) {
  return harness::counted(static_cast<std::int64_t>(count), "run");
}

// Leaves out a last sentence that only introduces the other lines.
std::string first_line(const std::string& text) {
  const std::string line = text.substr(0, text.find('\n'));
  return line.ends_with(':') ? line.substr(0, line.rfind(". ")) : line;
}

std::string verdict_of(const harness::HuntOutcome& run) {
  if (!run.rule.empty()) return run.rule + ": " + first_line(run.sentence);
  if (run.verdict != harness::RunResult::Outcome::valid) return std::string(to_string(run.verdict));
  if (run.has_excused_exit) return "valid, but a server ended by itself after a fault of its disk";
  if (run.has_failed_check) return "valid, but the episodes ended early";
  if (run.statistics.faults.empty()) return "valid, but no fault was injected";
  return run.effective_faults.empty() ? "valid, but no fault had an effect" : "valid";
}

// Returns a text such as ", 3 of 40 probes", or an empty string if the system has no probes.
std::string probes_text(const harness::Tally& tally) {
  if (tally.probes.empty()) return "";
  return fmt::format(", {} of {} probes", tally.probes.size() - tally.never_reached().size(),
                     tally.probes.size());
}

void print_hunt(const TestProgram& program, const harness::Tally& tally, const std::string& folder,
                bool omits_probes, const reports::Conclusion& concluded) {
  fmt::print("{}\n", headline_for(stdout, concluded, tally.impact.any()));
  if (tally.impact.any() && tally.causes.empty())
    fmt::print("The profiles allow that loss, so it is no finding.\n");
  if (tally.has_finding_beside_loss())
    fmt::print("The profiles allow this loss, so it is no finding: {}.\n", tally.headline());
  fmt::print("{} in {:.0f} s ({} forked, {} tested nothing), {:.0f} s simulated; {} states{}\n",
             runs_text(tally.runs), tally.seconds, tally.forked, tally.vacuous,
             tally.simulated_seconds, tally.states.size(), probes_text(tally));
  std::vector<reports::Row> conditions;
  for (const auto& [label, text] : tally.conditions) conditions.push_back({label, text});
  for (const checkers::Examined& set : tally.statistics.examined) {
    if (set.noun == harness::linearizability_noun && set.count > 0)
      conditions.push_back(
          {"checked", fmt::format("{} operations for linearizability", set.count)});
  }
  if (tally.statistics.faults.empty() && tally.causes.empty())
    conditions.push_back({"injected", "nothing"});
  if (tally.excused > 0) conditions.push_back({"not demanded", tally.excused_text()});
  fmt::print("{}", reports::rows_text(conditions));

  // A hunt that stopped at its first finding has not looked for the other probes, and one that
  // tests a library does not look for those of the brokers.
  std::vector<std::string> missed =
      omits_probes ? std::vector<std::string>() : tally.never_reached();
  if (!missed.empty()) fmt::print("\nnever reached:\n");
  for (const harness::System* system : program.systems) {
    for (const Probe* probe : system->catalog().probes) {
      if (std::erase(missed, probe->name) > 0)
        fmt::print("  {:<28}{}\n", probe->name, probe->meaning);
    }
  }
  for (const std::string& of_program : missed) fmt::print("  {}\n", of_program);

  for (const harness::Cause& cause : tally.causes) print_hunted_cause(cause, folder);
  fmt::print("\n{}: {}/index.html\n", harness::counted(std::ssize(tally.causes), "finding"),
             folder);
}

ExitCode refuse_hunt(const Error& error) {
  fmt::print(stderr, "{}\n", error.detail);
  return ExitCode::usage;
}

// `completed` has the error that has ended the hunt, which is that of an output or of a worker.
ExitCode conclude_hunt(const HuntOptions& options, const harness::Tally& tally,
                       const Result<>& completed) {
  const std::string folder = hunt_folder_of(options);
  reports::Conclusion conclusion = harness::conclusion_of(tally, folder);
  if (!completed && completed.error() == Errc::resource_exhausted) {
    conclusion.add_further(
        reports::Part::not_passed("workers", reports::Outcome::error, completed.error().detail));
  } else {
    conclusion.record_output("--out", completed);
  }

  const auto print = [&](const reports::Conclusion& concluded) {
    if (options.json) return fmt::print("{}", harness::tally_json(tally, concluded));
    const bool omits_probes = (options.first && !tally.causes.empty()) || !options.library.empty();
    print_hunt(options.program, tally, folder, omits_probes, concluded);
  };
  return conclude(std::move(conclusion), options.ci, "hunt", tally.seconds, print);
}

// Checks the outputs before the work, so that the user does not wait for a finding that cannot be
// saved.
Result<> prepare_hunt_folder(const HuntOptions& options) {
  return harness::prepare_folder(hunt_folder_of(options), {"index.html", "hunt.json"});
}

// The file is read before the hunt, so that a mistake in it does not show only at a finding.
Result<std::optional<harness::Scenario>> cluster_for_repetition(const HuntOptions& options,
                                                                const harness::Options& plan) {
  if (options.repeat_on.empty()) return std::optional<harness::Scenario>();
  if (!options.cluster.empty())
    return Error(Errc::invalid_argument,
                 "--repeat-on: with --cluster each run has real brokers already; leave one out");
  std::vector<std::string> no_settings;
  harness::Scenario cluster =
      TRY(load_cluster(options.program, options.repeat_on, no_settings, options.allows_commands));
  cluster.name = options.repeat_on;
  harness::Scenario fitted = plan.profiles.front();
  fitted.bugs.clear();
  if (const auto fit = fitted.system->hosting().fit_to_cluster(fitted, cluster); !fit)
    return Error(fit.error().code, fmt::format("--repeat-on {}: {} cannot run there: {}",
                                               cluster.name, fitted.name, fit.error().detail));
  return std::optional(std::move(cluster));
}

harness::Repetition repetition_before_report(const HuntOptions& options,
                                             const harness::Attempt& failure) {
  if (!options.cluster.empty())
    return harness::Repetition::seen_on(options.cluster,
                                        sample(failure.scenario, failure.seed).scenario.faults);
  if (options.repeat_on.empty()) return harness::Repetition::not_tried("--repeat-on is not given");
  return harness::Repetition::not_tried(options.no_reports ? "--no-reports is given"
                                                           : "its shrinking did not end");
}

// Keeps the results so far in `latest`, also if it returns an error.
Result<> hunt_with_progress(const HuntOptions& options, harness::Options plan,
                            const harness::Scenario* real_cluster, const Interruption& interruption,
                            harness::Tally& latest) {
  const std::string folder = hunt_folder_of(options);
  Progress progress("runs");
  double save_at = 0;

  plan.stop = [&] { return interruption.requested(); };
  plan.on_progress = [&](const harness::Tally& tally) -> Result<> {
    progress.show(tally.runs, fmt::format(", {:.0f} s of {}, {} states{}, {} found", tally.seconds,
                                          options.budget, tally.states.size(), probes_text(tally),
                                          tally.causes.size()));
    if (tally.seconds < save_at) return {};
    save_at = tally.seconds + seconds_between_saves;
    latest = tally;
    return harness::save_tally(folder, tally);
  };

  plan.on_long_run = [&](const harness::Attempt& attempt, const harness::HuntOutcome& run) {
    progress.say(fmt::format(
        "{:5.0f} s  {}, seed {}: {}{}", progress.seconds(), attempt.scenario.name, attempt.seed,
        run.cost.episodes == 0
            ? ""
            : harness::counted(static_cast<std::int64_t>(run.cost.episodes), "episode") + ", ",
        verdict_of(run)));
    if (run.rule.empty() || options.no_reports) return;
    // Only the first run of a cause gets a report, and the profile alone cannot replay the others.
    const Result<std::string> saved = harness::save_failed_run(folder, attempt);
    progress.say(saved ? fmt::format("         to replay it: {} run {} --seed {} --allow-commands",
                                     shell_quote(options.program.name),
                                     harness::path_word(folder + "/" + *saved), attempt.seed)
                       : saved.error().detail);
  };

  plan.on_failure = [&](const harness::Attempt& attempt) -> Result<std::string> {
    if (options.no_reports) return std::string();
    const std::string file = TRY(harness::save_failed_run(folder, attempt));
    return fmt::format("{} --seed {}", harness::replay_command(options.program.name, file),
                       attempt.seed);
  };

  plan.on_undecided = [&](const harness::Attempt& attempt) {
    const std::string file = folder + "/no-verdict.toml";
    progress.say(fmt::format("a run has no verdict; to replay it: {} run {} --seed {}",
                             shell_quote(options.program.name), shell_quote(file), attempt.seed));
    return harness::save_attempt(file, attempt);
  };

  plan.on_given_up = [&](const harness::Scenario& profile, const std::string& refusal) {
    progress.say(fmt::format("{} gets no more runs: {}", profile.name, refusal));
  };

  plan.on_cause = [&](harness::Cause& cause, const harness::Attempt& failure) -> Result<> {
    progress.say(fmt::format("found {} after {} and {:.1f} s{}", cause.rule,
                             runs_text(cause.first_run), cause.first_seconds,
                             cause.variant.empty() ? "" : ": " + printable(cause.variant)));
    save_at = 0;
    const bool is_of_library = checkers::blames_library(cause.rule);
    if (is_of_library) cause.repetition = repetition_before_report(options, failure);
    latest.add(cause);
    if (options.no_reports) return {};
    if ((has_episodes(failure.scenario) || is_of_library) && options.shrink_runs > 0)
      progress.say(fmt::format("its report follows after at most {} of shrinking (--shrink-runs)",
                               runs_text(options.shrink_runs)));
    const Duration left = plan.budget - std::chrono::duration_cast<Duration>(
                                            std::chrono::duration<double>(progress.seconds()));
    harness::InvestigateOptions why{
        .budget = std::clamp<Duration>(std::max(left / 4, plan.budget / 10), 3s, 1min),
        .jobs = plan.jobs,
        .episode_runs_max = options.shrink_runs,
        .stop = plan.stop};
    why.on_progress = [&](std::string_view doing, std::uint64_t runs) {
      progress.show_text(fmt::format("{:.0f} s, {} for the report of {}: {}", progress.seconds(),
                                     runs_text(runs), cause.rule, doing));
    };
    return harness::report_cause(folder, options.program.name, cause, failure, why, real_cluster);
  };

  TRY(harness::mark_earlier_causes(folder, latest));
  TRY(harness::save_tally(folder, latest));
  latest = TRY(harness::hunt(plan));
  if (latest.was_interrupted) progress.say("interrupted; the same command resumes from the corpus");
  return harness::save_tally(folder, latest);
}

}  // namespace

ExitCode run_hunt(const HuntOptions& options) {
  Result<harness::Options> plan = hunt_plan_of(options);
  if (!plan) return refuse_hunt(plan.error());
  const Result<std::optional<harness::Scenario>> real = cluster_for_repetition(options, *plan);
  if (!real) return refuse_hunt(real.error());
  if (!prepare_conclusion(options.ci) || !std::ranges::all_of(plan->profiles, prepare_runs))
    return ExitCode::usage;
  Result<> ready = prepare_hunt_folder(options);
  if (ready) ready = harness::prepare_folder(plan->corpus);
  if (!ready) return refuse_hunt(ready.error());

  const Interruption interruption;
  plan->inherited = harness::inherited_tally(hunt_folder_of(options), plan->profiles);
  for (const harness::Cause& cause : plan->inherited.causes)
    fmt::print(stderr, "{}/{}, which the last hunt found, still fails\n", hunt_folder_of(options),
               cause.folder);

  harness::Tally tally = plan->inherited;
  const Result<> completed =
      hunt_with_progress(options, *std::move(plan), *real ? &**real : nullptr, interruption, tally);
  return conclude_hunt(options, tally, completed);
}

ExitCode merge_hunts(const HuntOptions& options) {
  if (!prepare_conclusion(options.ci)) return ExitCode::usage;
  const std::string folder = hunt_folder_of(options);
  const Result<std::vector<harness::Tally>> tallies = harness::load_shards(options.shards, folder);
  const Result<> ready = tallies ? prepare_hunt_folder(options) : tallies.error();
  if (!ready) return refuse_hunt(ready.error());

  const harness::MergedHunts merged = harness::merge(options.shards, *tallies, folder);
  return conclude_hunt(options, merged.sum, merged.written);
}

ExitCode list_for_hunt(const HuntOptions& options) {
  const Result<const harness::System*> system = hunted_system(options);
  if (!system) return refuse_hunt(system.error());
  Table table({"NAME", "WHAT"});
  const auto add = [&](std::string_view list, std::string_view name, std::string_view what) {
    if (list == options.listed) table.add({std::string(name), std::string(what)});
  };
  for (const Probe* probe : (*system)->catalog().probes) add("probes", probe->name, probe->meaning);
  for (const harness::Scenario& profile : named_profiles(**system)) {
    add("profiles", profile.name,
        fmt::format("{} with {} families of faults and {} stated faults",
                    harness::format_duration(profile.duration), profile.chaos.families.size(),
                    profile.faults.size()));
  }
  table.print();
  return ExitCode::ok;
}

}  // namespace faultline::cli
