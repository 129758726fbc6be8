#include "cli/common/command_line.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <span>
#include <string_view>
#include <system_error>

#include "base/shell_quote.h"
#include "base/suggest.h"

namespace faultline::cli {
namespace {

const CLI::App& innermost_command(const CLI::App& app) {
  const CLI::App* asked = &app;
  while (!asked->get_subcommands().empty()) asked = asked->get_subcommands().front();
  return *asked;
}

/// Returns the full name of a command, such as "faultline topic create".
std::string whole_name(const CLI::App& command) {
  return command.get_parent() == nullptr
             ? command.get_name()
             : whole_name(*command.get_parent()) + " " + command.get_name();
}

/// Reports that `word` is an unknown option or subcommand, and suggests the closest match in
/// `names`.
ExitCode report_unknown_word(const CLI::App& command, const char* kind, const std::string& word,
                             const std::vector<std::string>& names) {
  const std::vector<std::string_view> known(names.begin(), names.end());
  const std::string_view closest = closest_word(word, known);
  const std::string hint = closest.empty() ? "" : "; did you mean '" + std::string(closest) + "'?";
  const std::string whole = whole_name(command);
  std::fprintf(stderr, "%s: there is no %s '%s'%s\nRun %s --help for a list.\n", whole.c_str(),
               kind, word.c_str(), hint.c_str(), whole.c_str());
  return ExitCode::usage;
}

std::vector<std::string> subcommand_names(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::App* sub : command.get_subcommands({})) {
    if (!sub->get_group().empty() && !sub->get_name().empty()) names.push_back(sub->get_name());
  }
  return names;
}

void add_option_names(const CLI::App& command, std::vector<std::string>& names) {
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_group().empty()) continue;
    for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
  }
  for (const CLI::App* sub : command.get_subcommands({})) {
    // A subcommand without a name is a group of options.
    if (sub->get_name().empty()) add_option_names(*sub, names);
  }
}

/// Reports an unknown option, and returns whether there was one. The parser itself mistakes the
/// value of such an option for an argument, and then complains about a later word.
bool explain_unknown_option(const CLI::App& app, std::span<char*> arguments) {
  const std::vector<std::string> unknown = app.remaining(true);
  for (const std::string argument : arguments) {
    if (argument == "--") break;
    if (!argument.starts_with('-') || std::ranges::count(unknown, argument) == 0) continue;

    std::vector<std::string> names;
    add_option_names(innermost_command(app), names);
    report_unknown_word(innermost_command(app), "option", argument.substr(0, argument.find('=')),
                        names);
    return true;
  }
  return false;
}

/// Reports an unknown subcommand, and returns whether there was one. The parser itself only says
/// that a subcommand is missing.
bool explain_unknown_subcommand(const CLI::App& app) {
  const CLI::App& asked = innermost_command(app);
  const std::vector<std::string> unknown = app.remaining(true);
  const std::vector<std::string> names = subcommand_names(asked);
  if (names.empty() || unknown.empty() || unknown.front().starts_with('-')) return false;

  report_unknown_word(asked, "subcommand", unknown.front(), names);
  return true;
}

ExitCode print_help(const CLI::App& app, const std::vector<std::string>& words) {
  const CLI::App* asked = &app;
  for (const std::string& word : words) {
    const std::vector<std::string> names = subcommand_names(*asked);
    if (std::ranges::count(names, word) == 0)
      return report_unknown_word(*asked, "subcommand", word, names);
    asked = asked->get_subcommand(word);
  }

  const std::string help =
      asked->get_formatter()->make_help(asked, whole_name(*asked), CLI::AppFormatMode::Normal);
  std::fputs(help.c_str(), stdout);
  return ExitCode::ok;
}

void add_help_command(CLI::App& app, CommandLine& line) {
  auto& words = line.keep<std::vector<std::string>>();
  CLI::App* sub = app.add_subcommand("help", "Print the help of a command")->group("Reference");
  sub->add_option("COMMAND", words, "Its name, such as app, or topic create")->type_name("");
  sub->callback([&] { line.command = [&] { return print_help(app, words); }; });
}

// Runs the command. If stdout goes to a full disk, the error is detected at the latest by the final
// flush.
ExitCode carry_out(const Command& command, const std::string& name) {
  try {
    const ExitCode code = command();
    if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return code;
    std::fprintf(stderr, "%s: stdout: not all output could be written\n", name.c_str());
  } catch (const std::system_error& error) {  // fmt throws this error when it cannot write.
    std::fprintf(stderr, "%s: %s\n", name.c_str(), error.what());
  }
  return ExitCode::internal;
}

}  // namespace

int run_program(int argc, char** argv,
                const std::function<void(CLI::App&, CommandLine&)>& add_commands) {
  CommandLine line;
  line.program = argv[0];
  for (int i = 0; i < argc; ++i) line.text += (i == 0 ? "" : " ") + shell_quote(argv[i]);
  CLI::App app("", std::filesystem::path(line.program).filename().string());
  app.require_subcommand(1);
  app.footer(app.get_name() + " help SUBCOMMAND shows a command's options and exit statuses.");
  add_commands(app, line);
  add_help_command(app, line);

  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& request) {  // The user asked for the help or the version.
    return app.exit(request);
  } catch (const CLI::ParseError& error) {
    const bool lacks_word =
        error.get_exit_code() == static_cast<int>(CLI::ExitCodes::RequiredError);
    const bool is_explained = (lacks_word && explain_unknown_subcommand(app)) ||
                              explain_unknown_option(app, std::span(argv + 1, argv + argc));
    if (!is_explained) app.exit(error);
    return static_cast<int>(ExitCode::usage);
  }
  return static_cast<int>(carry_out(line.command, app.get_name()));
}

}  // namespace faultline::cli
