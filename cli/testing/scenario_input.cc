#include "cli/testing/scenario_input.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <optional>

#include "base/sort.h"
#include "base/suggest.h"
#include "cli/common/table.h"
#include "cli/testing/consent.h"
#include "harness/campaign/files.h"
#include "harness/campaign/inherited_variables.h"
#include "harness/campaign/output_files.h"
#include "harness/report/replay.h"
#include "harness/scenario/scenario_file.h"
#include "harness/scenario/toml_parser.h"
#include "harness/steps/step_reader.h"

namespace faultline::cli {
namespace {

std::string_view without_extension(std::string_view path) {
  return path.substr(0, path.size() - (path.ends_with(".toml") ? 5 : 0));
}
std::string_view without_folder(std::string_view path) { return path.substr(path.rfind('/') + 1); }

/// Returns the built-in scenario files, with paths relative to scenarios/.
std::vector<InputFile> built_in_files(const TestProgram& program) {
  std::vector<InputFile> files;
  for (const harness::System* system : program.systems) {
    for (const harness::ScenarioFile& file : system->catalog().scenarios)
      files.push_back({std::string(system->catalog().scenario_folder).append(file.path),
                       std::string(file.text)});
  }
  return files;
}

std::optional<InputFile> built_in_named(const TestProgram& program, std::string_view name) {
  for (InputFile& file : built_in_files(program)) {
    if (name == without_extension(file.path) ||
        name == without_extension(without_folder(file.path)))
      return std::move(file);
  }
  return std::nullopt;
}

// Suggests built-in scenarios for a file that was not found. A missing path never falls back to a
// built-in scenario, because the user may have meant a modified copy.
std::string hint_for_missing(const TestProgram& program, const std::string& name) {
  const std::vector<InputFile> files = built_in_files(program);
  std::vector<std::string_view> known;
  for (const InputFile& file : files) known.push_back(without_extension(without_folder(file.path)));
  const std::string_view wanted = without_extension(without_folder(name));
  const std::string_view closest = closest_word(wanted, known);
  if (closest.empty())
    return wanted == name && !known.empty() ? "; `run --list` names the built-in scenarios" : "";

  std::string names;
  for (const InputFile& file : files) {
    if (without_extension(without_folder(file.path)) != closest) continue;
    const std::string_view shortest = names.empty() ? closest : without_extension(file.path);
    names += fmt::format("{}'{}' (scenarios/{})", names.empty() ? "" : " or ", shortest, file.path);
  }
  return "; did you mean the built-in scenario " + names + "?";
}

// On another machine, the command of a report's property runs beside the report.
void forget_missing_directories(harness::Scenario& scenario,
                                std::span<const std::string> settings) {
  const auto sets_property = [](const std::string& one) { return one.starts_with("property"); };
  if (std::ranges::any_of(settings, sets_property)) return;
  for (harness::Property& property : scenario.properties) {
    std::error_code ignored;
    if (property.directory.starts_with('/') &&
        !std::filesystem::is_directory(property.directory, ignored))
      property.directory.clear();
  }
}

}  // namespace

Result<InputFile> read_input(const TestProgram& program, const std::string& name) {
  const bool is_stored =
      !harness::is_stream(name) && (is_part_of_report(name) || harness::is_own_output(name));
  Result<std::string> text =
      is_stored ? harness::read_stored_file(name) : harness::read_whole_input(name);
  if (text) return InputFile{name, *std::move(text)};
  if (text.error() != Errc::not_found) return text.error();
  if (const std::optional<InputFile> file = built_in_named(program, name))
    return InputFile{"scenarios/" + file->path, file->text};
  return Error(Errc::not_found, text.error().detail + hint_for_missing(program, name));
}

std::vector<std::string> built_in_names(const TestProgram& program, std::string_view prefix) {
  std::vector<std::string> names;
  for (const InputFile& file : built_in_files(program)) {
    if (file.path.starts_with(prefix)) names.emplace_back(without_extension(file.path));
  }
  return names;
}

std::vector<std::string> scenarios_in(const TestProgram& program, const std::string& name) {
  std::error_code failure;
  if (!std::filesystem::exists(name, failure)) {
    if (built_in_named(program, name)) return {};
    return built_in_names(program, name.ends_with('/') ? name : name + "/");
  }

  std::vector<std::string> files;
  using Walk = std::filesystem::recursive_directory_iterator;
  for (Walk entry(name, std::filesystem::directory_options::skip_permission_denied, failure);
       entry != Walk(); entry.increment(failure)) {
    const std::string path = entry->path().string();
    // The copy that a campaign keeps would run its scenario a second time.
    const bool is_copy =
        path.ends_with(harness::campaign_scenario_suffix) && is_part_of_report(path);
    if (entry->path().extension() == ".toml" && !is_copy) files.push_back(path);
  }
  sort_range(files);
  return files;
}

void list_built_in_scenarios(const TestProgram& program) {
  constexpr std::size_t columns = 76;
  Table table({"NAME", "WHAT"});
  for (const InputFile& file : built_in_files(program)) {
    // The description is the first sentence of the file's leading comment.
    std::string what(file.text.starts_with("# ") ? file.text.substr(2, file.text.find('\n') - 2)
                                                 : "");
    if (const std::size_t end = what.find(". "); end != std::string::npos) what.resize(end + 1);
    if (what.size() > columns) what = what.substr(0, what.rfind(' ', columns - 4)) + " ...";
    table.add({std::string(without_extension(file.path)), what});
  }
  table.print();
}

Result<harness::Scenario> load_scenario(const TestProgram& program, const std::string& file,
                                        std::span<const std::string> settings, bool allows_commands,
                                        const harness::Scenario* cluster) {
  const InputFile input = TRY(read_input(program, file));
  harness::Scenario scenario =
      TRY(parse_scenario(program, input.text, input.path, settings, cluster));
  if (is_part_of_report(file)) TRY(get_consent(file, scenario, allows_commands));
  return scenario;
}

Result<harness::Scenario> parse_scenario(const TestProgram& program, const std::string& text,
                                         const std::string& file,
                                         std::span<const std::string> settings,
                                         const harness::Scenario* cluster) {
  const Result<const harness::System*> system = harness::system_of(program.systems, text);
  if (!system) return Error(Errc::invalid_argument, file + ": system: " + system.error().detail);
  const auto sets_checks = [](const std::string& setting) { return setting.starts_with("checks"); };
  const bool is_as_stored = is_part_of_report(file) && !harness::is_stream(file) &&
                            std::ranges::none_of(settings, sets_checks);
  harness::ReadScenario read = harness::read_scenario(
      **system, text, std::filesystem::path(file).stem().string(), settings, cluster,
      is_as_stored ? harness::IdleRuleNames::accepted : harness::IdleRuleNames::refused);
  if (read.problems.empty()) {
    std::error_code ignored;
    const bool is_file =
        std::filesystem::is_regular_file(file, ignored) && !harness::is_stream(file);
    const std::filesystem::path folder =
        is_file ? std::filesystem::absolute(file, ignored).parent_path()
                : std::filesystem::current_path(ignored);
    if (is_part_of_report(file)) forget_missing_directories(read.scenario, settings);
    harness::resolve_paths(read.scenario, folder.lexically_normal().string());
    read.scenario.system->hosting().record_environment(read.scenario, is_part_of_report(file));
    harness::mask_inherited_values(read.scenario, file);
    // Faultline itself has written the scenario of a report.
    for (const harness::Problem& note :
         is_part_of_report(file) ? std::vector<harness::Problem>() : read.notes)
      fmt::print(stderr, "{}\n", to_string(note, file));
    return std::move(read.scenario);
  }

  std::string all;
  for (const harness::Problem& problem : read.problems)
    all += (all.empty() ? "" : "\n") + to_string(problem, file);
  return Error(Errc::invalid_argument, all);
}

Result<harness::Scenario> load_cluster(const TestProgram& program, const std::string& file,
                                       std::vector<std::string>& settings, bool allows_commands) {
  const auto sets = [](std::string_view setting, std::string_view key) {
    return setting.starts_with(key) && setting.find_first_of(".[= ", key.size()) == key.size();
  };
  const auto is_of_servers = [&](const std::string& setting) {
    return sets(setting, "cluster.program") || sets(setting, "program");
  };

  const InputFile input = TRY(read_input(program, file));
  const bool has_network = harness::parse_toml(input.text).root.find("network") != nullptr;
  std::vector<std::string> own;
  for (const std::string& setting : settings) {
    if (is_of_servers(setting) || sets(setting, "cluster.config") || sets(setting, "like") ||
        sets(setting, "liveness") || (has_network && sets(setting, "network")))
      own.push_back(setting);
  }
  std::erase_if(settings, is_of_servers);

  harness::Scenario cluster = TRY(parse_scenario(program, input.text, input.path, own));
  if (is_part_of_report(file)) TRY(get_consent(file, cluster, allows_commands));
  return cluster;
}

Result<> fit_to_cluster(harness::Scenario& scenario, const harness::Scenario& cluster) {
  Result<std::vector<std::string>> left_out =
      scenario.system->hosting().fit_to_cluster(scenario, cluster);
  if (const Result<> steps = left_out ? check_fitted_steps(scenario) : Result<>(); !steps)
    left_out = steps.error();
  if (!left_out)
    return Error(left_out.error().code, fmt::format("{} cannot run on {}: {}", scenario.name,
                                                    cluster.name, left_out.error().detail));
  if (!left_out->empty())
    fmt::print(stderr, "{} runs on {} without {}\n", scenario.name, cluster.name,
               fmt::join(*left_out, ", "));
  return {};
}

bool prepare_runs(const harness::Scenario& scenario) {
  const Result<> ready = scenario.system->hosting().prepare(scenario);
  if (!ready) fmt::print(stderr, "{}: {}\n", scenario.name, ready.error().detail);
  return ready.has_value();
}

Result<> add_bugs(harness::Scenario& scenario, std::span<const std::string> names) {
  const harness::Catalog& catalog = scenario.system->catalog();
  for (const std::string& name : names) {
    if (catalog.find_bug(name) == nullptr) {
      std::vector<std::string_view> known;
      for (const Bug* one : catalog.bugs) known.push_back(one->name);
      const std::string closest(closest_word(name, known));
      const std::string hint = closest.empty() ? "`known-bugs --list` has their names"
                                               : "did you mean '" + closest + "'?";
      return Error(Errc::invalid_argument, "there is no known bug '" + name + "'; " + hint);
    }
    if (std::ranges::count(scenario.bugs, name) == 0) scenario.bugs.push_back(name);
  }
  return {};
}

}  // namespace faultline::cli
