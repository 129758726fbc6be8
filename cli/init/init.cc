#include "cli/init/init.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>
#include <unistd.h>

#include <iostream>

#include "base/shell_quote.h"
#include "base/text.h"
#include "cli/app/app_scenario.h"
#include "cli/app/project.h"
#include "harness/app/project/compose_draft.h"
#include "harness/app/project/repository.h"
#include "harness/app/project/watcher.h"
#include "harness/campaign/files.h"
#include "harness/campaign/masked_output.h"
#include "harness/programs/presets.h"

namespace faultline::cli {
namespace {

bool agrees_to_overwrite() {
  if (::isatty(STDIN_FILENO) == 0 || ::isatty(STDERR_FILENO) == 0) return false;
  fmt::print(stderr, "{} exists. Overwrite it? [y/N] ", harness::project_file_name);
  std::string line;
  std::getline(std::cin, line);
  const std::string word = in_lower_case(without_blanks(line));
  return word == "y" || word == "yes";
}

std::optional<int> installed_major(const harness::Program& server) {
  const std::string command =
      fmt::format("export {}; exec 2>/dev/null; {}",
                  shell_quote(*harness::path_with(server.package)), server.package.version);
  // NOLINTNEXTLINE(cert-env33-c): the command is that of a built-in server file.
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> output(::popen(command.c_str(), "r"),
                                                               ::pclose);
  std::string text(256, '\0');
  text.resize(output != nullptr ? std::fread(text.data(), 1, text.size(), output.get()) : 0);
  int major = 0;
  return RE2::PartialMatch(text, R"((\d+)\.\d)", &major) ? std::optional(major) : std::nullopt;
}

/// Adds a note if there is no file, or if it is not clear which one is meant.
std::vector<std::string> find_compose_files(harness::Draft& draft) {
  if (shell_variables().contains("COMPOSE_FILE")) {
    const std::vector<std::string_view> files =
        list_items(shell_variables().at("COMPOSE_FILE"), ":");
    return {files.begin(), files.end()};
  }
  std::vector<std::string> own = harness::compose_files_in(".", harness::read_if_there);
  if (!own.empty()) return own;

  std::vector<std::string> others;
  std::set<std::filesystem::path> folders;
  for (const std::filesystem::path& file : harness::repository_files()) {
    if (!RE2::PartialMatch(file.filename().string(), R"(compose.*\.ya?ml$)")) continue;
    others.push_back(file);
    if (std::distance(file.begin(), file.end()) == 2 &&
        !harness::compose_files_in(file.parent_path(), harness::read_if_there).empty())
      folders.insert(file.parent_path());
  }
  if (folders.size() == 1)
    return harness::compose_files_in(*folders.begin(), harness::read_if_there);
  if (others.size() == 1) return others;

  constexpr std::size_t listed_max = 8;
  others.resize(std::min(others.size(), listed_max));
  draft.notes.push_back(
      others.empty() ? "There is no Compose file."
                     : fmt::format("No Compose file was read. --compose names one, such as {}.",
                                   fmt::join(others, ", ")));
  return {};
}

Result<> add_compose_files(const InitOptions& options, harness::Draft& draft) {
  const std::vector<std::string> files =
      options.compose_files.empty() ? find_compose_files(draft) : options.compose_files;
  if (files.empty() && !options.service.empty())
    return Error(Errc::invalid_argument, "--service: name the Compose file with --compose");
  if (files.empty()) return {};

  const harness::ComposeProject project =
      TRY(harness::read_compose(files, shell_variables(), harness::read_if_there));
  harness::ComposeChoices choices{
      options.service, {options.profiles.begin(), options.profiles.end()}, installed_major};
  if (choices.profiles.empty() && project.variables.contains("COMPOSE_PROFILES")) {
    for (const std::string_view name : list_items(project.variables.at("COMPOSE_PROFILES")))
      choices.profiles.emplace(name);
  }
  return add_compose_project(project, choices, draft);
}

Result<harness::Draft> make_draft(const InitOptions& options) {
  harness::Draft draft{options.name, options.command};
  if (draft.name.empty()) draft.name = std::filesystem::current_path().filename();
  RE2::GlobalReplace(&draft.name, R"([^\w-]+)", "-");
  if (!RE2::PartialMatch(draft.name, R"(^\w)")) draft.name.insert(0, "app");
  if (!options.no_compose) TRY(add_compose_files(options, draft));

  for (const std::string& server : options.with) {
    if (const Result<harness::Program> known = harness::preset_for(server);
        !known && !server.ends_with(".toml"))
      return Error(Errc::invalid_argument, "--with: " + known.error().detail);
    draft.add("with", {server});
  }
  for (const std::string& assignment : options.variables) {
    const std::size_t equals = assignment.find('=');
    const std::string name = assignment.substr(0, equals);
    if (name.empty()) return Error(Errc::invalid_argument, "--env: expected NAME=VALUE");
    std::string value = equals == std::string::npos ? "" : assignment.substr(equals + 1);
    RE2::GlobalReplace(&value, R"(\$)", "$$");
    std::erase_if(draft.environment, [&](const auto& one) { return one.first == name; });
    draft.environment.push_back({name, {equals == std::string::npos ? "${" + name + "}" : value}});
  }

  const auto scenario_of = [](const harness::Draft& watched) -> Result<harness::Scenario> {
    return fault_free_scenario(TRY(options_in_draft(draft_text(watched))));
  };
  if (!options.no_watch) TRY(watch_program(options.sample, scenario_of, draft));
  if (draft.lists["reads"].empty() && draft.active("writes").empty())
    draft.add("reads", {"TOPIC",
                        "Fill in what the program reads: a topic, a queue such as rabbitmq:orders, "
                        "or http://localhost:8080/orders.",
                        false});
  if (draft.lists["writes"].empty())
    draft.add("writes", {"TOPIC",
                         "Fill in what it writes: a topic, \"postgres:select * from invoices\", "
                         "s3:BUCKET/PREFIX, or - for its standard output.",
                         false});
  draft.texts["guarantee"] = {"exactly-once",
                              "The default is at-least-once, which allows duplicates.", false};
  return draft;
}

void print_summary(const InitOptions& options, const harness::Draft& draft) {
  std::FILE* out = options.print ? stderr : stdout;
  for (const std::string& note : options.print ? std::vector<std::string>() : draft.notes)
    fmt::print(out, "{}\n", note);
  if (!options.print) fmt::print(out, "\nWrote {}:\n", harness::project_file_name);
  for (const char* key : {"reads", "writes", "dead_letter", "with", "setup"}) {
    if (const std::vector<std::string> values = draft.active(key);
        !values.empty() && !options.print)
      fmt::print(out, "  {:<12} {}\n", key, fmt::join(values, "\n               "));
  }

  const bool is_complete = !draft.active("writes").empty();
  fmt::print(out, "\n{}\n{} app\n",
             is_complete ? "Next:"
                         : "Fill in the lines that the comments in the file ask for, and then run:",
             options.program);
}

}  // namespace

ExitCode init_project(const InitOptions& options) {
  const auto refuse = [&](const std::string& message) {
    fmt::print(stderr, "{} init: {}\n", std::filesystem::path(options.program).filename().string(),
               message);
    return ExitCode::usage;
  };
  const auto exists = [] {
    std::error_code ignored;
    return std::filesystem::exists(
        std::filesystem::symlink_status(harness::project_file_name, ignored));
  };
  const std::string taken =
      fmt::format("{} exists. Add --force to overwrite it, or --print to see the new one",
                  harness::project_file_name);
  const bool has_existed = exists();
  if (has_existed && !options.print && !options.force && !agrees_to_overwrite())
    return refuse(taken);

  const Result<harness::Draft> draft = make_draft(options);
  if (!draft) return refuse(draft.error().detail);
  // A table or a topic may have its name from a variable. Only the notes quote the program.
  harness::Draft without_notes = *draft;
  without_notes.notes.clear();
  harness::keep_public(harness::draft_text(without_notes));
  const std::string text = harness::draft_text(*draft);
  if (options.print) {
    fmt::print("{}", text);
  } else if (exists() && !has_existed && !options.force) {
    return refuse(taken);
  } else if (const Result<> saved = harness::save_text(harness::project_file_name, text); !saved) {
    return refuse(saved.error().detail);
  }
  print_summary(options, *draft);
  return ExitCode::ok;
}

}  // namespace faultline::cli
