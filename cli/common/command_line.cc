#include "cli/common/command_line.h"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <string_view>
#include <system_error>

#include "base/shell_quote.h"
#include "base/suggest.h"
#include "harness/scenario/text_values.h"

namespace faultline::cli {
namespace {

/// Says that a word is no subcommand, where one was expected: the parser itself only says that one is missing.
/// Returns: whether that is what was wrong.
bool explain_unknown_subcommand(const CLI::App& app) {
  const CLI::App* asked = &app;
  while (!asked->get_subcommands().empty()) asked = asked->get_subcommands().front();
  const std::vector<std::string> unknown = app.remaining(true);
  std::vector<std::string> names;
  for (const CLI::App* sub : asked->get_subcommands({})) {
    if (!sub->get_group().empty()) names.push_back(sub->get_name());
  }
  if (names.empty() || unknown.empty() || unknown.front().starts_with('-')) return false;
  if (asked == &app && unknown.front() == "museum") {
    std::fputs("faultline: the subcommand 'museum' is now called 'known-bugs'\n", stderr);
    return true;
  }
  const std::vector<std::string_view> known(names.begin(), names.end());
  const std::string_view closest = closest_word(unknown.front(), known);
  const std::string whole = asked == &app ? app.get_name() : app.get_name() + " " + asked->get_name();
  const std::string hint = closest.empty() ? "" : "; did you mean '" + std::string(closest) + "'?";
  std::fprintf(stderr, "%s: there is no subcommand '%s'%s\nRun %s --help for those that there are.\n", whole.c_str(),
               unknown.front().c_str(), hint.c_str(), whole.c_str());
  return true;
}

// A full disk behind stdout is noticed at the latest when the last of it is written.
ExitCode carry_out(const Command& command, const std::string& name) {
  try {
    const ExitCode code = command();
    if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return code;
    std::fprintf(stderr, "%s: stdout: not all could be written\n", name.c_str());
  } catch (const std::system_error& error) {  // fmt's, when it cannot write
    std::fprintf(stderr, "%s: %s\n", name.c_str(), error.what());
  }
  return ExitCode::internal;
}

}  // namespace

int run_program(int argc, char** argv, const std::function<void(CLI::App&, CommandLine&)>& add_commands) {
  CommandLine line;
  line.program = argv[0];
  for (int i = 0; i < argc; ++i) line.text += (i == 0 ? "" : " ") + shell_quote(argv[i]);
  CLI::App app("", std::filesystem::path(line.program).filename().string());
  app.require_subcommand(1);
  app.footer(app.get_name() + " SUBCOMMAND --help says more, and what each exit status means.");
  add_commands(app, line);
  try {
    app.parse(argc, argv);
  } catch (const CLI::RequiredError& error) {
    if (!explain_unknown_subcommand(app)) app.exit(error);
    return static_cast<int>(ExitCode::usage);
  } catch (const CLI::ParseError& error) {
    return static_cast<int>(app.exit(error) == 0 ? ExitCode::ok : ExitCode::usage);
  }
  return static_cast<int>(carry_out(line.command, app.get_name()));
}

void add_removed_command(CLI::App& app, CommandLine& line, const std::string& name, const std::string& advice) {
  CLI::App* sub = app.add_subcommand(name)->group("")->prefix_command();
  sub->set_help_flag();
  sub->callback([&line, message = app.get_name() + " " + name + ": " + advice] {
    line.command = [message] {
      std::fprintf(stderr, "%s\n", message.c_str());
      return ExitCode::usage;
    };
  });
}

void add_ci_options(CLI::App& sub, CiOptions& options) {
  sub.add_option("--junit", options.junit, "Write the verdicts as JUnit XML (docs/testing/ci.md)")->type_name("FILE");
  sub.add_flag("--github,!--no-github", options.github, "Annotations for GitHub Actions, on stderr")->envname("GITHUB_ACTIONS");
}

CLI::Validator as_nanoseconds() {
  const auto convert = [](std::string& text) -> std::string {
    const std::optional<Duration> time = harness::parse_duration(text);
    if (!time || *time < Duration{} || *time > std::chrono::years(1))
      return "'" + text + "' is not a time such as 500ms, 90s or 10m";
    text = std::to_string(time->count());
    return {};
  };
  return {convert, ""};
}

}  // namespace faultline::cli
