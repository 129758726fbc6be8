#include "app/stack_trace.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <sstream>

#include <re2/re2.h>
#include "app/deployment.h"
#include "app/explain/requests.h"
#include "app/explain/settings.h"
#include "app/explain/thread_dump.h"
#include "app/model/applications.h"
#include "app/plan/planned_run.h"
#include "app/prepare.h"
#include "app/records/text.h"
#include "harness/campaign/project_files.h"
#include "harness/campaign/worker_pool.h"

namespace faultline::harness {
namespace {

/// Returns whether the replay has sent the same request at that occurrence. The code that dumps the
/// threads takes some time to load, so the replay may have gone another way.
bool has_sent(const AppTrace& trace, const TracedRequest& request) {
  return std::ranges::any_of(traceable_requests_in(trace), [&](const LoggedRequest& one) {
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
bool is_part_of_program(const FileOfProject& file, const CodeLeads& leads) {
  if (has_opened(leads.opened_files, file.absolute))
    return !file.shown.ends_with(".ts") || file.is_in_module;
  if (is_script(file.shown) || file.is_test || !file.is_in_module) return false;
  return file.is_source || file.shown == "faultline.toml" ||
         RE2::PartialMatch(file.shown, R"(src/main/resources/\w+\.\w+$)");
}

/// Returns the folder of a file of Go's package main, or an empty string.
std::string main_package_of(const FileOfProject& file) {
  const bool is_main =
      file.shown.ends_with(".go") && RE2::PartialMatch(file.text, R"((?m)^package main\b)");
  return is_main ? file.absolute.substr(0, file.absolute.rfind('/')) : "";
}

// The command and the variables can have a setting too, and have no line to show.
std::vector<ProjectText> texts_of(const Program& program, const CodeLeads& leads,
                                  const SourceFinder& sources) {
  std::string given = fmt::format("{}\n{}", fmt::join(program.command, "\n"),
                                  fmt::join(program.pass_environment, "\n"));
  for (const auto& [name, value] : program.environment) given += "\n" + name + "=" + value.text;
  for (const auto& [name, value] : program.passed_values) given += "\n" + value;
  std::vector<ProjectText> texts{{"", given + inherited_variables(), false}};

  const std::vector<FileOfProject> files = sources.read_all(leads.opened_files);
  std::set<std::string> main_packages;
  for (const FileOfProject& file : files) {
    if (is_part_of_program(file, leads)) main_packages.insert(main_package_of(file));
  }
  main_packages.erase("");

  const std::string& executable = program.command.front();
  const std::string name = "/" + executable.substr(executable.rfind('/') + 1);
  for (const FileOfProject& file : files) {
    const std::string package = main_package_of(file);
    const bool is_other = main_packages.size() > 1 && !package.empty() && !package.ends_with(name);
    const bool is_compiled = file.text.find("\n//# sourceMappingURL=") != std::string::npos;
    const bool is_used = is_part_of_program(file, leads) && !is_other && !is_compiled;
    if (is_used || !file.is_test) texts.push_back({file.shown, file.text, is_used});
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
      if (is_awaited && kind_with_probe(request.probe) == &request_kinds::subscribe)
        explanation.stack->heading =
            fmt::format("The program subscribes here, with {}.", request.text);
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
