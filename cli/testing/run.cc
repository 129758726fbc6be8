#include "cli/testing/run.h"

#include <fmt/format.h>

#include <charconv>
#include <chrono>
#include <cstdio>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <thread>

#include "base/shell_quote.h"
#include "cli/common/interruption.h"
#include "cli/common/progress.h"
#include "cli/testing/failure_input.h"
#include "cli/testing/shrink.h"
#include "cli/testing/why.h"
#include "harness/campaign/campaign.h"
#include "harness/campaign/files.h"
#include "harness/campaign/own_process.h"
#include "harness/campaign/seed_report.h"
#include "harness/campaign/worker_pool.h"
#include "harness/report/artifact.h"
#include "harness/run/run.h"
#include "harness/scenario/draw.h"
#include "harness/systems/kafka/explain/live.h"
#include "reports/explanation_text.h"
#include "reports/json_text.h"
#include "sim/trace_log.h"

namespace faultline::cli {
namespace {

std::optional<std::uint64_t> parse_seed(std::string_view text) {
  std::uint64_t seed = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), seed);
  if (text.empty() || error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return seed;
}

std::optional<harness::SeedRange> parse_seeds(std::string_view text) {
  const std::size_t dots = text.find("..");
  if (dots == std::string_view::npos) {
    const auto seed = parse_seed(text);
    if (!seed) return std::nullopt;
    return harness::SeedRange{*seed, *seed};
  }
  const auto first = parse_seed(text.substr(0, dots));
  const auto last = parse_seed(text.substr(dots + 2));
  // The last seed of all would leave no number for "there is no more".
  if (!first || !last || *first > *last || *last == UINT64_MAX) return std::nullopt;
  return harness::SeedRange{*first, *last};
}

void print_at_once(const RunOptions& options, const std::string& text) {
  std::FILE* to = options.json ? stderr : stdout;
  std::fputs(text.c_str(), to);
  std::fflush(to);
}

harness::RunResult run_seed(const RunOptions& options, const harness::Scenario& scenario, std::uint64_t seed) {
  if (!options.live) return harness::run_scenario(scenario, seed);
  harness::LiveView view(harness::draw(scenario, seed).scenario);
  const auto show = [&](const harness::Snapshot& snapshot) { print_at_once(options, view.changes(snapshot)); };
  harness::RunResult result = harness::run_scenario(scenario, seed, {.on_snapshot = show});
  print_at_once(options, "\n");
  return result;
}

// Where two runs of the seed part; nothing if they are equal.
std::string divergence_of(const harness::Scenario& scenario, std::uint64_t seed, std::uint64_t expected_hash) {
  if (harness::run_scenario(scenario, seed).hash == expected_hash) return {};
  const harness::RunResult first = harness::run_scenario(scenario, seed, {.keep_trace = true});
  const harness::RunResult second = harness::run_scenario(scenario, seed, {.keep_trace = true});
  const std::optional<sim::Divergence> divergence = sim::first_divergence(first.trace, second.trace);
  if (!divergence) return "two runs had different hashes, but two more with their events kept were equal";
  return fmt::format("the first event that differs is number {}:\n  first run:  {}\n  second run: {}", divergence->index,
                     divergence->first, divergence->second);
}

std::string command_for(const RunOptions& options, const std::string& file, std::uint64_t seed, bool with_settings) {
  std::string command = shell_quote(options.program) + " run " + shell_quote(file) + " --seed " + std::to_string(seed);
  if (options.twice) command += " --twice";
  if (!with_settings) return command;
  for (const std::string& setting : options.settings) command += " --set " + shell_quote(setting);
  for (const std::string& name : options.bugs) command += " --bug " + shell_quote(name);
  return command;
}

std::string artifact_folder(const RunOptions& options, const harness::Scenario& scenario, std::uint64_t seed) {
  return options.out + "/" + scenario.name + "-seed-" + std::to_string(seed);
}

// The failure of the seed that is shown, as small and as well explained as a few seconds make it, or as small as it gets with
// --shrink. With --out its artifact is written.
harness::Failure failure_to_show(const RunOptions& options, harness::Failure failure, const harness::SeedReport& report,
                                 bool interrupted) {
  using enum harness::InvestigateOptions::Shrinking;
  if (report.seed != failure.seed)
    failure = {.scenario = failure.scenario, .seed = report.seed, .program = failure.program, .settings = failure.settings};
  failure.command = command_for(options, options.file, report.seed, true);
  if (!report.divergence.empty()) failure.rule = harness::failure::not_deterministic;
  // SIGKILL comes from the user, or from the kernel for lack of memory: neither wants more runs than the artifact takes.
  const bool killed = report.crash.starts_with("killed by signal 9 ");
  if (killed && options.out.empty() && !options.shrink) return failure;
  // A page, or the explicit scenario of an artifact, is run to see that very run. A tolerated loss stays as it is, too.
  const harness::Scenario& scenario = failure.scenario;
  const bool repeats = !failure.build.empty() ||
                       (scenario.chaos.families.empty() && report.failed(scenario.expect.finding) && options.out.empty());
  const bool tolerated = report.outcome == harness::SeedReport::Outcome::valid && report.divergence.empty();
  harness::InvestigateOptions how{.must_fail = false, .jobs = options.jobs, .branches = 5};
  if (!options.out.empty()) how.out = artifact_folder(options, scenario, report.seed);
  if (options.shrink && !interrupted) {
    how.shrinking = to_the_end;
    how.budget = 2s;
  } else if (!(repeats || tolerated || killed || interrupted || options.no_shrink)) {
    how.shrinking = within_budget;
    how.budget = 4s;
    how.max_tries = 1;
  }
  std::fflush(stdout);
  Result<harness::Failure> known = investigate_in_terminal(failure, how);
  if (!known && how.shrinking == to_the_end) {
    fmt::print(stderr, "not shrunk: {}\n", known.error().detail);
    known = investigate_in_terminal(failure, {.out = how.out, .must_fail = false});
  }
  if (!known) fmt::print(stderr, "no report: {}\n", known.error().detail);
  return known ? *std::move(known) : std::move(failure);
}

bool can_write_artifacts(const std::string& folder) {
  const Result<> ready = folder.empty() ? Result<>() : harness::prepare_folder(folder);
  if (!ready) fmt::print(stderr, "--out {}\n", ready.error().detail);
  return ready.has_value();
}

// A seed means the same run only to the same code.
void compare_with_page(const harness::Failure& page, const harness::SeedReport& report, std::FILE* to) {
  if (page.hash == fmt::format("0x{:016x}", report.hash)) {
    fmt::print(to, "this is the run of the page, event for event (hash {})\n", page.hash);
  } else {
    fmt::print(to, "this is NOT the run of the page\n  the page is of  {}\n  this program is {}\n", page.build,
               reports::assets::build);
  }
}

ExitCode trace_seed(const RunOptions& options, const harness::Scenario& scenario, std::uint64_t seed) {
  const Result<> written = harness::in_own_process(
      [&] { return harness::write_trace(options.trace, harness::run_scenario(scenario, seed, {.keep_trace = true}).trace); });
  if (written) return ExitCode::ok;
  std::fprintf(stderr, "no trace: %s\n", written.error().detail.c_str());
  return ExitCode::internal;
}

void show_seed(const RunOptions& options, const harness::Failure& failure, const harness::SeedReport& report, std::FILE* to) {
  if (!failure.explanation.chain.empty())
    fmt::print(to, "\n{}Why {}:\n{}", origin_text(failure), failure.rule, reports::chain_text(failure.explanation));
  std::fprintf(to, "\nseed %llu:%s\n", static_cast<unsigned long long>(report.seed),
               failure.command.empty() ? " as it was found, before shrinking" : "");
  if (!report.crash.empty()) std::fprintf(to, "its process was %s\n", report.crash.c_str());
  if (!report.divergence.empty()) std::fprintf(to, "not deterministic: %s\n", report.divergence.c_str());
  if (!report.mask.empty()) {
    std::fputs("drawn for this seed:", to);
    for (const std::string& line : report.mask) std::fprintf(to, " [%s]", line.c_str());
    std::fputs("\n", to);
  }
  std::fprintf(to, "%s", report.details.c_str());
  if (const std::string& folder = failure.written_to; !folder.empty()) {
    std::fprintf(to, "\nreport: %s/report.html\nto repeat the run of the report:\n  %s\n", folder.c_str(),
                 command_for(options, folder + "/scenario.toml", failure.seed, false).c_str());
  }
  std::fprintf(to, "\nto repeat it:\n%s\n", command_for(options, options.file, report.seed, true).c_str());
}

}  // namespace

ExitCode run(const RunOptions& options) {
  std::optional<harness::SeedRange> seeds = options.seeds.empty() ? harness::SeedRange() : parse_seeds(options.seeds);
  if (!seeds) {
    std::fprintf(stderr, "--seeds %s: expected a number or a range such as 1..1000\n", options.seeds.c_str());
    return ExitCode::usage;
  }
  const Result<harness::Failure> input =
      load_failure({options.program, options.file, options.seeds.empty() ? std::nullopt : std::optional(seeds->first),
                    options.settings, options.bugs});
  if (!input) {
    std::fprintf(stderr, "%s\n", input.error().detail.c_str());
    return ExitCode::usage;
  }
  if (options.seeds.empty()) seeds = {input->seed, input->seed};
  const harness::Scenario* scenario = &input->scenario;
  if (!options.trace.empty() && seeds->size() != 1) {
    std::fprintf(stderr, "--trace %s: one seed at a time, as in --seed 7\n", options.trace.c_str());
    return ExitCode::usage;
  }
  if (options.live && seeds->size() != 1) {
    std::fputs("--live: one seed at a time, as in --seed 7\n", stderr);
    return ExitCode::usage;
  }
  if (options.check_only) {
    std::printf("%s: a scenario\n", options.file.c_str());
    return ExitCode::ok;
  }
  if (!can_write_artifacts(options.out) || !prepare_ci(options.ci)) return ExitCode::usage;

  const std::string head = seeds->size() == 1 ? harness::seed_head(*scenario, seeds->first) + "\n" : "";
  if (options.live) print_at_once(options, head);
  std::optional<Interruption> interruption;
  if (seeds->size() > 1) interruption.emplace();
  harness::Campaign campaign(*scenario);
  double seconds = 0;
  bool started = false;
  {
    Progress progress(seeds->size());
    const auto work = [&](std::uint64_t seed) {
      harness::SeedReport report = harness::report_of(run_seed(options, *scenario, seed));
      if (options.twice) report.divergence = divergence_of(*scenario, seed, report.hash);
      return harness::to_json(report);
    };
    const unsigned jobs = options.jobs != 0 ? options.jobs : std::max(1u, std::thread::hardware_concurrency());
    started = harness::run_in_workers(
        *seeds, jobs, work,
        {.on_answer = [&](std::uint64_t, const std::string& answer) { campaign.add(harness::seed_report_from_json(answer)); },
         .on_crash =
             [&](std::uint64_t seed, std::string how) {
               harness::SeedReport report;
               report.seed = seed;
               report.outcome = harness::SeedReport::Outcome::internal;
               report.crash = std::move(how);
               campaign.add(std::move(report));
             },
         .on_tick =
             [&] {
               if (!options.live) progress.show(campaign.size(), campaign.violations());
             },
         .enough = [&] { return interruption && interruption->requested(); }});
    seconds = progress.seconds();
  }
  // After one signal the handler stays, because the same request may come once more, for the group of the process.
  const bool interrupted = interruption && interruption->requested();
  if (!interrupted) interruption.reset();
  if (!started || (campaign.size() != seeds->size() && !interrupted)) {
    std::fprintf(stderr, "only %zu of %llu seeds were run: no processes to run them\n", campaign.size(),
                 static_cast<unsigned long long>(seeds->size()));
    return ExitCode::internal;
  }
  campaign.interrupt(seeds->size() - campaign.size());
  std::FILE* prose = options.json ? stderr : stdout;
  if (const std::string headline = campaign.headline(); !headline.empty())
    fmt::print(prose, "{}\n{}", headline, head.empty() ? "" : "\n");
  if (!options.live) print_at_once(options, head);
  if (!options.json) std::printf("%s", campaign.text(seconds).c_str());
  if (!input->hash.empty() && !interrupted) compare_with_page(*input, campaign.report(input->seed), prose);
  const harness::SeedReport* shown = campaign.seed_to_show();
  // A seed that did what was expected is shown when the user asked for it alone, or for an artifact or a smaller scenario.
  const bool asked = seeds->size() == 1 || !options.out.empty() || options.shrink;
  const bool failed = campaign.exit_code() != ExitCode::ok && campaign.exit_code() != ExitCode::interrupted;
  nlohmann::ordered_json json = options.json ? campaign.json(seconds) : nlohmann::ordered_json();
  if (shown != nullptr && (failed || asked)) {
    const auto began = std::chrono::steady_clock::now();
    const harness::Failure failure = failure_to_show(options, *input, *shown, interrupted);
    show_seed(options, failure, *shown, prose);
    if (options.json && !failure.explanation.chain.empty()) json["why"] = nlohmann::ordered_json::parse(explained_json(failure));
    if (options.shrink && failure.shrunk) {
      const std::string file =
          options.out.empty() ? shrunk_file_name(*scenario, shown->seed) : failure.written_to + "/shrunk.toml";
      const Result<ShrunkFile> shrunk =
          save_shrunk(failure, file, std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count());
      fmt::print(prose, "\n{}", shrunk ? shrunk_text(*shrunk) : shrunk.error().detail + "\n");
      if (shrunk) json["shrunk"] = shrunk_json(*shrunk);
    }
  }
  if (options.json) std::printf("%s\n", reports::json_text(json, 2).c_str());
  if (!options.trace.empty()) {
    if (const ExitCode traced = trace_seed(options, *scenario, seeds->first); traced != ExitCode::ok) return traced;
  }
  const auto command = [&](std::uint64_t seed) { return command_for(options, options.file, seed, true); };
  return tell_ci(options.ci, scenario->name, campaign.test_cases(options.file, command), seconds, campaign.exit_code());
}

}  // namespace faultline::cli
