#include "cli/reference/manual.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

#include "cli/reference/man_page.h"
#include "cli/reference/settings.h"

namespace faultline::cli {
namespace {

constexpr std::string_view where_the_guides_are =
    "Paths that begin with docs/ are below /usr/share/doc/faultline.";

std::string value_in_manual(const OptionDescription& option) {
  if (!option.choices.empty()) return fmt::format("{}", fmt::join(option.choices, "|"));
  return option.value + (option.takes_many && option.names.empty() ? "..." : "");
}

/// Returns a synopsis such as "faultline key install [OPTIONS] --data DIR FILE". `path` is the
/// command's full name.
std::string synopsis_of(const CommandDescription& command, const std::string& path) {
  std::string options;
  std::string positionals;
  for (const OptionDescription& option : command.options) {
    if (option.names.empty()) {
      positionals +=
          option.is_required ? " " + value_in_manual(option) : " [" + value_in_manual(option) + "]";
    } else if (option.is_required) {
      options += " " + option.names.back() + " " + value_in_manual(option);
    }
  }
  return path + " [OPTIONS]" + options + positionals;
}

void add_synopses(ManPage& page, const CommandDescription& command, const std::string& path) {
  if (!command.needs_subcommand || command.subcommands.empty())
    page.paragraph(synopsis_of(command, path));
  for (const CommandDescription& sub : command.subcommands)
    add_synopses(page, sub, path + " " + sub.name);
}

void add_option_items(ManPage& page, const CommandDescription& command) {
  for (const OptionDescription& option : command.options) {
    if (std::ranges::count(option.names, "--help") > 0) continue;
    std::string text = option.help;
    const auto add_line = [&](const std::string& line) {
      text += (text.empty() ? "" : "\n") + line;
    };
    if (option.takes_many && !option.names.empty()) add_line("It can be repeated.");
    if (!option.default_value.empty()) add_line("Default: " + option.default_value);
    if (!option.environment_variable.empty())
      add_line("Environment: " + option.environment_variable);
    page.item(fmt::format("{}", fmt::join(option.names, ", ")), value_in_manual(option), text);
  }
}

void add_command_text(ManPage& page, const CommandDescription& command, const std::string& path) {
  page.paragraph(command.summary);
  add_option_items(page, command);
  page.paragraph(command.notes);
  for (const CommandDescription& sub : command.subcommands) {
    page.subheading(path + " " + sub.name);
    add_command_text(page, sub, path + " " + sub.name);
  }
}

ManPage command_page(const CommandDescription& command) {
  ManPage page("faultline-" + command.name, 1, command.summary);
  page.heading("SYNOPSIS");
  add_synopses(page, command, "faultline " + command.name);
  page.heading("DESCRIPTION");
  add_command_text(page, command, "faultline " + command.name);
  page.heading("SEE ALSO");
  page.paragraph("faultline(1), faultline-settings(5)");
  page.paragraph(where_the_guides_are);
  return page;
}

ManPage program_page(const CommandDescription& program) {
  ManPage page("faultline", 1, program.summary);
  page.heading("SYNOPSIS");
  page.paragraph("faultline COMMAND [ARGUMENTS]");

  page.heading("OPTIONS");
  add_option_items(page, program);
  page.item("-h, --help", "",
            "Print the options of the program, or of the command that it follows");

  page.heading("COMMANDS");
  for (const CommandDescription& command : program.subcommands)
    page.item("faultline-" + command.name + "(1)", "", command.summary);

  page.heading("SEE ALSO");
  page.paragraph("faultline-settings(5), docs/README.md");
  page.paragraph(where_the_guides_are);
  return page;
}

}  // namespace

ExitCode write_manual(const CommandDescription& program, const std::string& directory) {
  std::vector<ManPage> pages{program_page(program), settings_as_man_page()};
  for (const CommandDescription& command : program.subcommands)
    pages.push_back(command_page(command));

  for (const ManPage& page : pages) {
    const std::string path = directory + "/" + page.file_name();
    std::ofstream file(path);
    if (file << page.source() << std::flush) continue;
    fmt::print(stderr, "faultline reference manual: cannot write {}\n", path);
    return ExitCode::failed;
  }
  return ExitCode::ok;
}

}  // namespace faultline::cli
