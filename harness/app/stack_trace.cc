#include "harness/app/stack_trace.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <sstream>

#include <re2/re2.h>
#include "harness/app/deployment.h"
#include "harness/app/explain/requests.h"
#include "harness/app/explain/settings.h"
#include "harness/app/explain/thread_dump.h"
#include "harness/app/model/applications.h"
#include "harness/app/prepare.h"
#include "harness/app/records/text.h"
#include "harness/campaign/project_files.h"
#include "harness/campaign/worker_pool.h"

namespace faultline::harness {
namespace {

/// Returns whether the replay has sent the same request at that occurrence. The code that dumps the
/// threads takes some time to load, so the replay may have gone another way.
bool has_sent(const AppTrace& trace, const TracedRequest& request) {
  return std::ranges::any_of(requests_in(trace), [&](const LoggedRequest& one) {
    return one.kind != nullptr && one.kind->before.name == request.probe &&
           one.occurrence == request.occurrence && one.name == request.text;
  });
}

/// Returns "+" and the lines of the dump, or an empty string if the request was not sent.
std::string replay_with_dump(const TracedRequest& request, const Scenario& sampled,
                             std::uint64_t seed, bool releases) {
  ThreadDumper dumper(request, releases);
  RunSetting setting = prepare_applications(sampled)->setting();
  setting.dumper = &dumper;

  bool is_same_request = false;
  run_applications(sample(sampled, seed), setting, {}, [&](Run&, const RunEnd& end) {
    is_same_request =
        !request.id.empty() || std::ranges::any_of(end.applications, [&](const TracedApp& one) {
          return has_sent(one.trace, request);
        });
  });
  if (!is_same_request || !dumper.has_held_request()) return {};
  return fmt::format("+{}", fmt::join(dumper.lines(), "\n"));
}

/// Returns the dumps with the request held and released, or nothing if it was not sent again.
std::optional<std::array<ThreadDump, 2>> dumps_at(const TracedRequest& request, Scenario sampled,
                                                  std::uint64_t seed, unsigned jobs,
                                                  const SourceFinder& sources) {
  if (request.role == TracedRequest::Role::usual_write) {
    sampled.faults.clear();
    sampled.chaos.families.clear();
    for (Program& program : programs_of(sampled)) program.input_turns = false;
    seed = baseline_seed;
  }
  const FindSource find_source = [&](const std::string& file, std::uint32_t line) {
    constexpr std::size_t source_bytes_max = 200;
    auto found = sources.find(file, line);
    if (found) found->second = one_line(found->second, source_bytes_max);
    return found;
  };

  std::array<ThreadDump, 2> dumps;
  bool was_sent = false;
  const auto take_dump = [&](std::uint64_t index, const std::string& text) {
    if (text.empty()) return;
    was_sent = was_sent || index == 0;
    std::vector<std::string> lines;
    std::istringstream stream(text.substr(1));
    for (std::string line; std::getline(stream, line);) lines.push_back(line);
    dumps.at(index) = read_thread_dump(lines, find_source);
  };
  run_in_workers(
      {0, request.is_one_way ? 0U : 1U}, jobs,
      [&](std::uint64_t index) { return replay_with_dump(request, sampled, seed, index == 1); },
      {.on_result = take_dump,
       .on_crash = [](std::uint64_t, const std::string&) {},
       .on_tick = [] {},
       .quiet = true});
  return was_sent ? std::optional(dumps) : std::nullopt;
}

/// A program opens its scripts and its configuration. What is compiled or packed into it is known
/// only by its place, and a module of Go may have several programs.
bool is_part_of_program(const std::filesystem::path& file, const CodeLeads& leads,
                        const SourceFinder& sources) {
  if (has_opened(leads.opened_files, file))
    return !file.native().ends_with(".ts") || sources.is_in_module(file);
  const std::string path = sources.shown(file);
  if (is_script(path) || is_test_file(path) || !sources.is_in_module(file)) return false;
  return is_source_file(file) || path == "faultline.toml" ||
         RE2::PartialMatch(path, R"(src/main/resources/\w+\.\w+$)");
}

// The command and the variables can have a setting too, and have no line to show.
std::vector<ProjectText> texts_of(const Program& program, const CodeLeads& leads,
                                  const SourceFinder& sources) {
  std::string given = fmt::format("{}\n{}", fmt::join(program.command, "\n"),
                                  fmt::join(program.pass_environment, "\n"));
  for (const auto& [name, value] : program.environment) given += "\n" + name + "=" + value.text;
  for (const auto& [name, value] : program.passed_values) given += "\n" + value;
  std::vector<ProjectText> texts{{"", given, false}};

  std::set<std::filesystem::path> files(sources.files().begin(), sources.files().end());
  files.insert(leads.opened_files.begin(), leads.opened_files.end());
  std::set<std::filesystem::path> main_packages;
  const auto is_main = [](const ProjectText& one) {
    return one.path.ends_with(".go") && RE2::PartialMatch(one.text, R"((?m)^package main\b)");
  };
  for (const std::filesystem::path& file : files) {
    if (!is_source_file(file) && !is_configuration_file(file)) continue;
    const bool is_used = is_part_of_program(file, leads, sources);
    if (!is_used && is_test_file(sources.shown(file))) continue;
    texts.push_back({sources.shown(file), read_if_there(file).value_or(""), is_used});
    if (is_used && is_main(texts.back())) main_packages.insert(file.parent_path());
  }

  const std::filesystem::path name = std::filesystem::path(program.command.front()).filename();
  for (ProjectText& text : texts) {
    const bool is_other = main_packages.size() > 1 && is_main(text) &&
                          std::filesystem::path(text.path).parent_path().filename() != name;
    if (is_other || text.text.find("\n//# sourceMappingURL=") != std::string::npos)
      text.is_used = false;
  }
  return texts;
}

}  // namespace

void find_code(const CodeLeads& leads, const Scenario& sampled, std::uint64_t seed, unsigned jobs,
               reports::Explanation& explanation) {
  const Program& program = *program_named(sampled, leads.application);
  const SourceFinder sources(program.directory, program.command);
  bool is_awaited = false;
  for (const TracedRequest& request : leads.requests) {
    const auto dumps = dumps_at(request, sampled, seed, jobs, sources);
    if (request.role == TracedRequest::Role::decisive) {
      explanation.stack =
          dumps ? waiting_stack(dumps->front(), dumps->back(), request.text)
                : reports::StackTrace{fmt::format(
                      "There is none, because the program did not repeat {} in the extra replay.",
                      request.text)};
      is_awaited = !explanation.stack->frames.empty();
      if (is_awaited) break;
    } else if (dumps) {
      if (const auto stack = handling_stack(dumps->front(), dumps->back(), request))
        explanation.stack = stack;
    }
  }

  const ClientSetting* setting = setting_behind(leads.mistake);
  if (setting != nullptr && !(is_awaited && setting->acts_in_background))
    explanation.setting = find_setting(*setting, leads, texts_of(program, leads, sources));
}

}  // namespace faultline::harness
