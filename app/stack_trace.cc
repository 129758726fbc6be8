#include "app/stack_trace.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include <re2/re2.h>
#include "app/deployment.h"
#include "app/dump_replays.h"
#include "app/explain/requests.h"
#include "app/explain/settings.h"
#include "app/explain/thread_dump.h"
#include "app/model/applications.h"
#include "app/plan/planned_run.h"
#include "app/prepare.h"
#include "app/records/text.h"
#include "harness/campaign/project_files.h"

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

// The result of a replay begins with one of these. See ThreadDumper::has_sent_another().
constexpr char sent_once = '1';
constexpr char sent_again = '+';

void replay_with(ThreadDumper& dumper, const Scenario& sampled, std::uint64_t seed,
                 const OnRunEnd& on_end) {
  RunSetting setting = prepare_applications(sampled)->setting();
  setting.dumper = &dumper;
  setting.hooks = {std::bind_front(&ThreadDumper::prepare, &dumper),
                   std::bind_front(&ThreadDumper::take_line, &dumper)};
  run_applications(sample(sampled, seed), setting, {}, on_end);
}

/// Returns a mark and the lines of the dump, or an empty string if the request was not sent.
std::string replay_with_dump(const TracedRequest& request, const Scenario& sampled,
                             std::uint64_t seed, ThreadDumper::Options options) {
  ThreadDumper dumper(request, options);
  bool is_same_request = false;
  replay_with(dumper, sampled, seed, [&](Run&, const RunEnd& end) {
    is_same_request =
        !request.id.empty() || std::ranges::any_of(end.applications, [&](const TracedApp& one) {
          return has_sent(one.trace, request);
        });
  });
  if (!is_same_request || !dumper.has_held_request()) return {};
  return fmt::format("{}{}", dumper.has_sent_another() ? sent_again : sent_once,
                     fmt::join(dumper.lines(), "\n"));
}

/// The extra replays for one cause.
class DumpReplays {
 public:
  struct Dumps {
    ThreadDump held;
    ThreadDump released;
    bool has_sent_another = false;
  };

  DumpReplays(const CodeLeads& leads, const Scenario& sampled, std::uint64_t seed, ReplayPool pool,
              const SourceFinder& sources)
      : leads_(leads), sampled_(sampled), seed_(seed), pool_(std::move(pool)), sources_(sources) {}

  /// Returns nothing if the request was not sent again.
  std::optional<Dumps> dumps_at(const TracedRequest& request) const {
    std::optional<Dumps> dumps = take_dumps(request, /*stops_others=*/false);
    const bool is_ambiguous = dumps && dumps->has_sent_another && !dumps->held.threads.empty() &&
                              waiting_stack(dumps->held, dumps->released, "").frames.empty();
    return is_ambiguous ? take_dumps(request, /*stops_others=*/true) : dumps;
  }

  /// With the dumper's code, the faults may hit another record. Returns the request that shows the
  /// same mistake in that run, if there is one.
  std::optional<TracedRequest> counterpart_of(TracedRequest decisive) const {
    std::string found;
    const OnRunEnd diagnose = [&](Run& run, const RunEnd& end) {
      report_run(run, end);
      for (const auto& [rule, evidence] : run.result.program.of_rule) {
        for (const CodeLeads& other : evidence.leads) {
          if (other.mistake != leads_.mistake || other.application != leads_.application ||
              other.requests.empty())
            continue;
          const TracedRequest& first = other.requests.front();
          if (first.role == decisive.role && first.probe == decisive.probe)
            found = fmt::format("{} {} {}", first.node, first.occurrence, first.text);
        }
      }
    };
    const auto replay = [&](std::uint64_t) {
      ThreadDumper only_code({}, {});
      replay_with(only_code, sampled_, seed_, diagnose);
      return found;
    };

    std::istringstream words(pool_.run(1, replay).front());
    words >> decisive.node >> decisive.occurrence >> std::ws;
    return std::getline(words, decisive.text) ? std::optional(decisive) : std::nullopt;
  }

 private:
  std::optional<Dumps> take_dumps(const TracedRequest& request, bool stops_others) const {
    const bool is_usual = request.role == TracedRequest::Role::usual_write;
    const Scenario scenario = is_usual ? as_baseline_replay(sampled_) : sampled_;
    const std::uint64_t seed = is_usual ? baseline_seed : seed_;

    std::vector<std::string> texts =
        pool_.run(request.is_one_way ? 1 : 2, [&](std::uint64_t index) {
          return replay_with_dump(request, scenario, seed, {index == 1, stops_others});
        });
    texts.resize(2);
    if (texts[0].empty()) return std::nullopt;
    return Dumps{dump_in(texts[0]), dump_in(texts[1]), texts[1].starts_with(sent_again)};
  }

  ThreadDump dump_in(const std::string& text) const {
    if (text.empty()) return {};
    std::vector<std::string> lines;
    std::istringstream stream(text.substr(1));
    for (std::string line; std::getline(stream, line);) lines.push_back(line);
    return read_with_sources(lines, sources_, leads_.opened_files);
  }

  const CodeLeads& leads_;
  const Scenario& sampled_;
  const std::uint64_t seed_;
  const ReplayPool pool_;
  const SourceFinder& sources_;
};

/// Returns nothing if no replay has come to such a request.
std::optional<reports::StackTrace> stack_at_decisive(const TracedRequest& request,
                                                     const DumpReplays& replays) {
  std::string text = request.text;
  std::optional<DumpReplays::Dumps> dumps = replays.dumps_at(request);
  if (const auto other = dumps ? std::nullopt : replays.counterpart_of(request)) {
    dumps = replays.dumps_at(*other);
    if (other->text != text) text = other->text + ", which shows the same mistake in a replay";
  }
  if (!dumps) return std::nullopt;

  reports::StackTrace stack = waiting_stack(dumps->held, dumps->released, text);
  if (!stack.frames.empty() && kind_with_probe(request.probe) == &request_kinds::subscribe)
    stack.heading = fmt::format("The program subscribes here, with {}.", text);
  return stack;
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
  for (const auto& [name, value] : program.passed_values) given += "\n" + value.reveal();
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
    const bool is_unrelated =
        file.is_test || (is_script(file.shown) && !has_opened(leads.opened_files, file.absolute));
    if (is_used || !is_unrelated) texts.push_back({file.shown, file.text, is_used});
  }
  return texts;
}

}  // namespace

void find_code(const CodeLeads& leads, const Scenario& sampled, std::uint64_t seed, unsigned jobs,
               const std::function<bool()>& is_interrupted, reports::CauseGroup& group) {
  const Program& program = *program_named(sampled, leads.application);
  const SourceFinder sources(program.directory, program.command);
  const DumpReplays replays(leads, sampled, seed, {jobs, is_interrupted}, sources);
  bool is_awaited = false;
  for (const TracedRequest& request : leads.requests) {
    if (request.role == TracedRequest::Role::decisive) {
      const std::optional<reports::StackTrace> stack = stack_at_decisive(request, replays);
      group.stack = stack.value_or(reports::StackTrace{
          fmt::format("There is none, because the program did not repeat {} in the extra replay.",
                      request.text)});
      is_awaited = !group.stack->frames.empty();
      // The write stands in only if a replay has shown that no thread waits for this request.
      if (is_awaited || !stack) break;
    } else if (const auto dumps = replays.dumps_at(request)) {
      if (const auto stack = handling_stack(dumps->held, dumps->released, request))
        group.stack = stack;
    }
  }
  // A replay that was cut off has shown nothing about the program.
  if (is_interrupted()) return group.stack.reset();

  const ClientSetting* setting = setting_behind(leads.mistake);
  if (setting != nullptr && !(is_awaited && setting->acts_in_background))
    group.setting = find_setting(*setting, leads, texts_of(program, leads, sources));
}

}  // namespace faultline::harness
