#include "cli/testing/shrink.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/shell_quote.h"
#include "cli/common/conclude.h"
#include "cli/common/interruption.h"
#include "cli/testing/consent.h"
#include "cli/testing/investigation_end.h"
#include "cli/testing/scenario_input.h"
#include "cli/testing/why.h"
#include "harness/campaign/files.h"
#include "harness/campaign/output_files.h"
#include "harness/faults/words.h"
#include "harness/report/replay.h"
#include "harness/scenario/document.h"
#include "harness/scenario/scenario_file.h"
#include "harness/shrink/real_failure.h"
#include "reports/explanation_text.h"
#include "reports/impact_json.h"

namespace faultline::cli {
namespace {

constexpr std::size_t line_width = 100;

// Returns a text such as "needs all of: a, b". If that line is too long, each item gets its own
// line.
std::string needs_text(const harness::Shrunk& shrunk) {
  const std::string head = shrunk.minimal ? "needs all of:" : "left (some may be unnecessary):";
  const std::string line = fmt::format("{} {}\n", head, fmt::join(shrunk.needs, ", "));
  return line.size() <= line_width
             ? line
             : fmt::format("{}\n  {}\n", head, fmt::join(shrunk.needs, "\n  "));
}

std::string failure_text(const harness::Shrunk& shrunk) {
  return shrunk.crash.empty() ? shrunk.rule : fmt::format("{} ({})", shrunk.rule, shrunk.crash);
}

Result<> write_shrunk(const std::string& file, const harness::Shrunk& shrunk) {
  // A line break in the title could begin the line that states the seed.
  std::string title = fmt::format("'{}', shrunk: {}", shrunk.scenario.name, failure_text(shrunk));
  std::ranges::replace(title, '\n', ' ');
  const std::string head = fmt::format("{}\nseed {}\n{}\n", title, shrunk.seed, needs_text(shrunk));
  return harness::save_named_output(
      file, harness::toml_comment(head) + harness::write_scenario(shrunk.scenario));
}

// Checks the output path before the search, so that the search is not wasted. Errors:
// invalid_argument, already_exists.
Result<> check_out(const ShrinkOptions& options, const std::string& out) {
  std::error_code failure;
  if (options.out.empty() && std::filesystem::equivalent(out, options.failure.path, failure)) {
    return Error(Errc::invalid_argument,
                 out + " would be overwritten: name another file with --out");
  }

  return check_named_output("--out", out);
}

// Returns a simulated failure with the finding of a real run. Errors: not_found.
Result<harness::Failure> simulated_failure(harness::Failure real, const ShrinkOptions& options,
                                           const Interruption& interruption) {
  constexpr Duration usual_budget = 45s;
  if (!options.rule.empty()) real.real_reason = {options.rule, ""};
  const checkers::Rule* const rule = checkers::find_rule(real.real_reason.rule);
  if (rule == nullptr || rule->severity == checkers::Severity::vacuous ||
      rule->severity == checkers::Severity::unknown)
    return Error(Errc::not_found,
                 "the real run has no such failure, so there is nothing to shrink");

  const Duration budget = options.budget_ns > 0 ? Duration(options.budget_ns) : usual_budget;
  const auto deadline = std::chrono::steady_clock::now() + budget;
  fmt::print(stderr, "searching the simulator for the real run's {}, for up to {} s\n",
             rule->anomaly, budget / 1s);
  harness::RealFailureSearch search = harness::search_seed_for(real, options.jobs, [&] {
    return interruption.requested() || std::chrono::steady_clock::now() >= deadline;
  });
  if (search.found) return *std::move(search.found);
  return Error(
      Errc::not_found,
      fmt::format(
          "no seed found: none of {} simulated runs with these faults has {}. "
          "That may be a gap in the simulator, or a rare timing: --budget 10m searches longer.",
          search.runs, rule->anomaly));
}

}  // namespace

Result<> check_named_output(const std::string& option, const std::string& out) {
  std::error_code failure;
  const std::string folder = std::filesystem::path(out).parent_path().string();
  const bool exists = std::filesystem::exists(out, failure);
  const std::string parent = folder.empty() ? "." : folder + "/.";
  const std::string changed = exists ? out : parent;
  if (std::filesystem::is_directory(out, failure) || ::access(changed.c_str(), W_OK) != 0) {
    return Error(Errc::invalid_argument, option + " " + out + ": cannot be written");
  }
  return harness::is_stream(out) ? Result<>() : harness::check_output(out);
}

std::string shrunk_file_name(const harness::Scenario& scenario, std::uint64_t seed) {
  return fmt::format("{}-seed-{}.toml", harness::file_name_from(scenario.name), seed);
}

Result<ShrunkFile> save_shrunk(const harness::Failure& failure, const std::string& file,
                               double seconds) {
  ShrunkFile result{
      .shrunk = failure.shrunk.value(), .file = file, .command = {}, .seconds = seconds};
  TRY(write_shrunk(file, result.shrunk));
  result.command = fmt::format("{} run {} --seed {}", shell_quote(failure.program),
                               harness::path_word(file), failure.seed);
  if (result.shrunk.rule == harness::failure::not_deterministic) result.command += " --twice";
  result.command += consent_suffix(file, result.shrunk.scenario);
  return result;
}

std::string shrunk_text(const ShrunkFile& result) {
  const harness::Shrunk& shrunk = result.shrunk;
  std::string text;
  if (shrunk.impact_before.any()) {
    text = fmt::format("{}; after shrinking {}\n", impact_text(shrunk.impact_before),
                       shrunk.impact.any() ? impact_text(shrunk.impact) : "none");
  }

  std::vector<std::string> left;
  if (const auto steps = std::ssize(shrunk.scenario.steps); steps > 0)
    left.push_back(counted(steps, "step"));
  if (left.empty() || shrunk.faults_before > 0)
    left.push_back(
        fmt::format("{} of {} faults", shrunk.scenario.faults.size(), shrunk.faults_before));
  const bool is_one = shrunk.scenario.steps.size() == 1 && left.size() == 1;
  text += fmt::format("{}: {} {} left after {} runs, {:.1f} s{}\n\n{}", failure_text(shrunk),
                      harness::listed(left), is_one ? "is" : "are", shrunk.runs, result.seconds,
                      shrunk.minimal ? "" : "; stopped before the end", needs_text(shrunk));
  if (shrunk.rule == checkers::anomaly::model_violated) {
    text += "The model may rest on any step or setting, so only its own test can remove those.\n";
  } else if (shrunk.minimal) {
    text +=
        fmt::format("Without any one of them it does not fail with {}.\n",
                    shrunk.tries == 1 ? "that seed" : fmt::format("any of {} seeds", shrunk.tries));
  }
  text += conditions_text(shrunk.scenario);
  return text +
         fmt::format("\n{} is that scenario. To replay it:\n{}\n", result.file, result.command);
}

nlohmann::ordered_json shrunk_json(const ShrunkFile& result) {
  const harness::Shrunk& shrunk = result.shrunk;
  nlohmann::ordered_json json{{"scenario", shrunk.scenario.name}, {"rule", shrunk.rule}};
  if (!shrunk.crash.empty()) json["crash"] = shrunk.crash;
  json["impact_as_found"] = shrunk.impact_before;
  json["impact"] = shrunk.impact;
  json["minimal"] = shrunk.minimal;
  json["needs"] = shrunk.needs;
  json["faults_before"] = shrunk.faults_before;
  json["faults"] = shrunk.scenario.faults.size();
  if (!shrunk.scenario.steps.empty()) json["steps"] = shrunk.scenario.steps.size();
  json["runs"] = shrunk.runs;
  json["seeds_tried"] = shrunk.tries;
  json["wall_seconds"] = result.seconds;
  json["file"] = result.file;
  json["seed"] = shrunk.seed;
  json["command"] = result.command;
  return json;
}

ExitCode shrink(const ShrinkOptions& options) {
  FailureArgument argument = options.failure;
  argument.searches_seed = true;
  Result<harness::Failure> failure = load_failure(argument);
  if (!failure) {
    std::fprintf(stderr, "%s\n", failure.error().detail.c_str());
    return ExitCode::usage;
  }

  const std::string out =
      options.out.empty() ? shrunk_file_name(failure->scenario, failure->seed) : options.out;
  if (const Result<> writable = check_out(options, out); !writable) {
    std::fprintf(stderr, "%s\n", writable.error().detail.c_str());
    return ExitCode::usage;
  }
  if (!prepare_conclusion(options.ci) || !prepare_runs(failure->scenario)) return ExitCode::usage;
  const Interruption interruption;
  const auto end = [&, seed = failure->seed] {
    return InvestigationEnd{"shrink", seed, interruption.requested(), options.json, options.ci};
  };

  failure->rule = options.rule;
  const bool is_real = failure->as_run.has_value();
  if (is_real) failure = simulated_failure(*failure, options, interruption);
  if (!failure) return end().without_result(failure.error());

  const auto started = std::chrono::steady_clock::now();
  const auto elapsed = [&] { return std::chrono::steady_clock::now() - started; };
  const Result<harness::Failure> small = investigate_in_terminal(
      *failure,
      {.shrinking = harness::InvestigateOptions::Shrinking::to_the_end,
       .must_fail = false,
       .jobs = options.jobs,
       .max_tries = options.tries,
       .stop = [&] { return options.budget_ns > 0 && elapsed() > Duration(options.budget_ns); }});

  const Result<ShrunkFile> result =
      small ? save_shrunk(*small, out, std::chrono::duration<double>(elapsed()).count())
            : small.error();
  if (!result) return end().without_result(result.error());

  nlohmann::ordered_json json = shrunk_json(*result);
  std::string text = shrunk_text(*result);
  if (is_real) {
    json["origin"] = failure->origin;
    json["why"] = explained_json(*small);
    text = fmt::format("{}\nWhy {}:\n{}\n{}", failure->origin, small->rule,
                       reports::chain_text(small->explanation), text);
  }
  return end().with_result(result->shrunk.runs, text, std::move(json));
}

}  // namespace faultline::cli
