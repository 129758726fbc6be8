#include "cli/testing/run_input.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdio>
#include <filesystem>
#include <optional>
#include <set>

#include "base/shell_quote.h"
#include "cli/testing/consent.h"
#include "cli/testing/real_runs.h"
#include "cli/testing/scenario_input.h"
#include "cli/testing/shrink.h"
#include "harness/campaign/files.h"
#include "harness/campaign/output_files.h"
#include "harness/report/artifact.h"
#include "harness/report/real_run.h"
#include "harness/report/replay.h"

namespace faultline::cli {
namespace {

// Files in different folders may have the same name, and would overwrite each other's reports.
void name_outputs(std::vector<RunInput>& inputs) {
  std::set<std::string> taken;
  std::vector<RunInput*> namesakes;
  for (RunInput& input : inputs) {
    const harness::Scenario& scenario = input.failure.scenario;
    input.name = harness::file_name_from(scenario.name) + (scenario.real ? "-real" : "");
    if (!taken.insert(input.name).second) namesakes.push_back(&input);
  }
  for (RunInput* input : namesakes) {
    const std::string shared = input->name;
    for (int number = 2; !taken.insert(input->name).second; ++number)
      input->name = fmt::format("{}-{}", shared, number);
  }
}

}  // namespace

std::vector<FailureArgument> files_to_run(const RunOptions& options) {
  FailureArgument common{.program = options.program,
                         .settings = options.settings,
                         .bugs = options.bugs,
                         .cluster = options.cluster,
                         .allows_commands = options.allows_commands};
  if (options.seeds) common.seed = options.seeds->first;

  std::vector<FailureArgument> files;
  for (const std::string& name : options.scenarios) {
    std::error_code ignored;
    const bool is_artifact =
        failure_file(name) != name && std::filesystem::exists(failure_file(name), ignored);
    std::vector<std::string> paths =
        is_artifact ? std::vector<std::string>() : scenarios_in(options.program, name);
    common.is_from_folder = !paths.empty();
    if (paths.empty()) paths.push_back(name);
    for (const std::string& path : paths) files.emplace_back(common).path = path;
  }
  return files;
}

Result<std::vector<RunInput>> load_inputs(const RunOptions& options,
                                          const std::vector<FailureArgument>& files,
                                          const harness::RealSite& site) {
  const std::optional<harness::SeedRange>& seeds = options.seeds;
  if (const bool several_seeds = seeds && seeds->size() > 1; several_seeds || files.size() > 1) {
    const std::string advice =
        several_seeds ? ": one seed at a time, as in --seed 7" : ": one scenario at a time";
    if (!options.trace.empty())
      return Error(Errc::invalid_argument, "--trace " + options.trace + advice);
    if (!options.history.empty())
      return Error(Errc::invalid_argument, "--history " + options.history + advice);
    if (options.live) return Error(Errc::invalid_argument, "--live" + advice);
  }

  if (!options.history.empty()) TRY(check_named_output("--history", options.history));

  std::vector<RunInput> inputs;
  std::vector<std::string> problems;
  for (const FailureArgument& file : files) {
    Result<harness::Failure> input =
        options.check_only || options.lists_values ? read_failure(file) : load_failure(file);
    if (input && options.real) {
      if (const Result<> real = make_real(*input, file.path, site, options.skips_unsupported);
          !real)
        input = real.error();
    }
    if (input && (options.twice || options.shrink) && !can_replay(input->scenario))
      input = Error(
          Errc::invalid_argument,
          file.path +
              ": a run with real_time = true does not replay, so --twice and --shrink cannot work");
    if (input) {
      inputs.push_back(
          {file.path, *input, seeds.value_or(harness::SeedRange{input->seed, input->seed})});
    } else {
      problems.push_back(input.error().detail);
    }
  }

  if (!problems.empty())
    return Error(Errc::invalid_argument, fmt::format("{}", fmt::join(problems, "\n")));
  name_outputs(inputs);
  return inputs;
}

bool can_write_artifacts(const RunOptions& options, const RunInput& first, bool has_index) {
  if (options.out.empty()) return true;
  std::vector<std::string> names;
  if (has_index) names.emplace_back("index.html");
  Result<> ready = harness::prepare_folder(options.out, names);

  const std::string of_run = artifact_folder(options, first, first.seeds.first);
  if (ready && std::filesystem::exists(of_run)) ready = harness::prepare_artifact_folder(of_run);
  if (!ready) fmt::print(stderr, "--out {}\n", ready.error().detail);
  return ready.has_value();
}

std::string command_for(const RunOptions& options, const std::string& file,
                        const std::string& seed) {
  std::string command =
      shell_quote(options.program.name) + " run " + harness::path_word(file) + " --seed " + seed;
  if (options.twice) command += " --twice";
  if (!options.cluster.empty()) command += " --cluster " + shell_quote(options.cluster);
  if (options.real) command += " --real";
  if (options.skips_unsupported) command += " --skip-unsupported";
  for (const std::string& setting : options.settings) command += " --set " + shell_quote(setting);
  for (const std::string& name : options.bugs) command += " --bug " + shell_quote(name);
  return command;
}

std::string command_for(const RunOptions& options, const std::string& file, std::uint64_t seed) {
  return command_for(options, file, std::to_string(seed));
}

std::string command_for_terminal(const RunOptions& options, const RunInput& input,
                                 std::uint64_t seed) {
  return command_for(options, input.file, seed) +
         consent_suffix(input.file, input.failure.scenario);
}

std::string artifact_name(const RunInput& input, std::uint64_t seed) {
  return input.name + "-seed-" + std::to_string(seed);
}

std::string artifact_folder(const RunOptions& options, const RunInput& input, std::uint64_t seed) {
  return options.out + "/" + artifact_name(input, seed);
}

}  // namespace faultline::cli
