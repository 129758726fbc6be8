// Defines the options and the help of `reference` and `complete`.
#include <fmt/core.h>

#include <CLI/CLI.hpp>

#include "base/text.h"
#include "cli/commands.h"
#include "cli/reference/completion.h"
#include "cli/reference/manual.h"
#include "cli/reference/settings.h"
#include "cli/reference/tables.h"
#include "sim/process/machine.h"

namespace faultline::cli {
namespace {

OptionDescription description_of(const CLI::Option& option) {
  OptionDescription described;
  for (const std::string& name : option.get_snames()) described.names.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) described.names.push_back("--" + name);

  // The parser appends its validators to the type name, as in "TEXT:{topic,broker}" or
  // "INT:POSITIVE". But a colon can also be part of the name itself, as in "HOST:PORT".
  std::string type = option.get_type_name();
  if (const std::size_t set = type.find(":{"); set != std::string::npos) {
    const std::string members = type.substr(set + 2, type.find('}', set) - set - 2);
    for (const std::string_view choice : list_items(members))
      described.choices.emplace_back(choice);
  }
  for (const char* check :
       {":{", ":INT in ", ":UINT in ", ":FLOAT in ", ":POSITIVE", ":NONNEGATIVE", ":SIZE "})
    type = type.substr(0, type.find(check));
  if (type == "TEXT:DIR" || type == "TEXT:FILE") type.erase(0, type.find(':') + 1);

  if (described.names.empty()) {
    described.value = option.get_name(/*positional=*/true);
  } else if (option.get_items_expected_max() > 0) {
    described.value = type;
  }

  described.help = option.get_description();
  if (!described.value.empty()) described.default_value = option.get_default_str();
  described.environment_variable = option.get_envname();
  described.is_required = option.get_required();
  described.takes_many = option.get_expected_max() > 1;
  return described;
}

/// Omits the commands and options that have no group, because --help hides them too.
CommandDescription description_of(const CLI::App& app) {
  CommandDescription described;
  described.name = app.get_name();
  described.summary = app.get_description();
  described.needs_subcommand = app.get_require_subcommand_min() > 0;
  // A subcommand inherits its parent's footer.
  if (app.get_parent() == nullptr || app.get_footer() != app.get_parent()->get_footer())
    described.notes = app.get_footer();

  for (const CLI::Option* option : app.get_options()) {
    if (!option->get_group().empty()) described.options.push_back(description_of(*option));
  }

  for (const CLI::App* sub : app.get_subcommands({})) {
    if (sub->get_group().empty()) continue;
    CommandDescription child = description_of(*sub);
    if (child.name.empty()) {  // A subcommand without a name is an option group.
      std::erase_if(child.options, [](const OptionDescription& option) {
        return std::ranges::count(option.names, "--help");
      });
      described.options.insert(described.options.end(), child.options.begin(), child.options.end());
    } else {
      described.subcommands.push_back(std::move(child));
    }
  }
  return described;
}

}  // namespace

void add_reference_commands(CLI::App& app, CommandLine& line,
                            const std::vector<const harness::System*>& systems,
                            std::string (*project_file_schema)()) {
  auto& argument = line.keep<std::string>();
  CLI::App* sub =
      app.add_subcommand("reference", "Print the reference's tables, or write the man pages");
  sub->require_subcommand(1);
  sub->footer("Exit status: 0 done, 1 a file could not be written, 2 bad usage.");

  sub->add_subcommand("settings", "Print every setting of brokers, topics and groups, as Markdown")
      ->callback([&] {
        line.command = [] {
          fmt::print("{}", settings_as_markdown());
          return ExitCode::ok;
        };
      });

  sub->add_subcommand("system-calls",
                      "Print how each system call of a tested program is handled, as Markdown")
      ->callback([&] {
        line.command = [] {
          fmt::print("{}", sim::process::system_calls_as_markdown());
          return ExitCode::ok;
        };
      });

  sub->add_subcommand("tables",
                      "Print the commands, scenario keys, faults, findings, known bugs and ids of "
                      "`health`, as JSON")
      ->callback([&, systems] {
        line.command = [&, systems] {
          fmt::print("{}\n", reference_tables(description_of(app), systems));
          return ExitCode::ok;
        };
      });

  const std::string schema = "Print the JSON Schema of faultline.toml, for an editor";
  if (project_file_schema == nullptr) {
    add_absent_command(*sub, line, "schema", schema);
  } else {
    sub->add_subcommand("schema", schema)->callback([&line, project_file_schema] {
      line.command = [project_file_schema] {
        fmt::print("{}\n", project_file_schema());
        return ExitCode::ok;
      };
    });
  }

  CLI::App* manual = sub->add_subcommand(
      "manual", "Write a manual page for each command, and one for the settings");
  manual->add_option("DIR", argument, "Where the pages go")
      ->required()
      ->check(CLI::ExistingDirectory);
  manual->callback(
      [&] { line.command = [&] { return write_manual(description_of(app), argument); }; });

  // The scripts in packaging/completion call this command.
  CLI::App* complete =
      app.add_subcommand("complete", "Print the words that can complete a command line")->group("");
  complete->add_option("LINE", argument, "From the program's name up to the cursor")->required();
  complete->callback([&] {
    line.command = [&] {
      for (const Completion& found : completions(description_of(app), argument))
        fmt::print("{}\t{}\n", found.word, found.help);
      return ExitCode::ok;
    };
  });
}

}  // namespace faultline::cli
