#include "app/project/compose_jobs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "app/project/dockerfile.h"
#include "app/project/images.h"
#include "app/project/repository.h"
#include "base/shell_quote.h"
#include "sim/process/command.h"

namespace faultline::harness {
namespace {

std::string shell_in(const std::filesystem::path& folder) {
  return folder == "." ? "sh:" : "sh:cd " + shell_quote(folder) + " && ";
}

BuiltCommand command_of_job(const ComposeService& job) {
  return built_command(job, read_if_there(job.dockerfile).value_or(""));
}

}  // namespace

bool is_migration_job(const ComposeService& service, const ComposeProject& project) {
  // A service may also migrate first, and then serve.
  static const RE2 tools(
      R"((^|[ /:])(alembic|migrat(e|ions?)|flyway|liquibase|goose|dbmate|psql|mysql -\w+)\b[^&;]*$)");
  const auto awaits_it = [&](const ComposeService& other) {
    return other.awaited_jobs.contains(service.name);
  };
  if (!service.dockerfile.empty() && std::ranges::any_of(project.services, awaits_it)) return true;
  const Image image = image_named(service.image);
  const std::string command =
      fmt::format("{} {}", image.role == Image::Role::unknown ? image.name : "",
                  fmt::join(command_of_job(service).words, " "));
  return service.ports.empty() && RE2::PartialMatch(command, tools) &&
         (image.role == Image::Role::unknown || !service.dependencies.empty());
}

std::vector<DraftLine> steps_of_job(const ComposeService& job, const std::string& database,
                                    const Draft& draft) {
  std::vector<DraftLine> steps;
  BuiltCommand built = command_of_job(job);
  if (job.dockerfile.empty() || built.words.empty()) {
    const bool has_mariadb = std::ranges::any_of(
        draft.active("with"), [](const std::string& one) { return one.starts_with("mariadb:"); });
    for (const auto& [target, source] : job.mounts) {
      for (const std::filesystem::path& file : sql_files_at(source))
        steps.push_back(
            {step_for_sql(database.empty() && has_mariadb ? "mariadb" : database, file)});
    }
    return steps;
  }

  built.words.front() = tool_of_project(built.words.front(), built.directory, draft);
  std::string line = shell_in(built.directory);
  for (const auto& [name, value] : built.environment) {
    if (!job.values.contains(name) && RE2::FullMatch(name, R"(\w+)"))
      line += name + "=" + shell_quote(value) + " ";
  }
  // A value with a variable may be a secret, so the test's environment has it.
  for (const ComposeVariable& variable : job.environment) {
    if (variable.text && !has_variable(*variable.text) && RE2::FullMatch(variable.name, R"(\w+)"))
      line += variable.name + "=" + shell_quote(variable.value) + " ";
  }
  for (const std::string& word : built.words) line += shell_quote(word) + " ";
  line.pop_back();
  const bool can_run =
      sim::process::find_executable({built.words, {}, built.directory}).has_value();
  return {{line,
           can_run ? "" : "Build or install " + built.words.front() + ", and enable this line.",
           can_run}};
}

std::vector<std::string> steps_of_migration_tool(const std::vector<std::filesystem::path>& files,
                                                 const Draft& draft) {
  struct Tool {
    const char* configuration;
    const char* mark;  // The file has this text.

    const char* name;
    const char* arguments;
  };
  static constexpr Tool tools[] = {{"alembic.ini", "[alembic]", "alembic", "upgrade head"},
                                   {"manage.py", "django", "python", "manage.py migrate"},
                                   {"knexfile.js", "", "knex", "migrate:latest"}};
  for (const std::filesystem::path& file : files) {
    for (const Tool& tool : tools) {
      if (file.filename() != tool.configuration ||
          read_if_there(file).value_or("").find(tool.mark) == std::string::npos)
        continue;
      const std::filesystem::path folder = file.has_parent_path() ? file.parent_path() : ".";
      const std::string path = tool_of_project(tool.name, folder, draft);
      if (sim::process::find_executable({{path}, {}, folder}))
        return {fmt::format("{}{} {}", shell_in(folder), shell_quote(path), tool.arguments)};
    }
  }
  return {};
}

// The files of goose, sql-migrate and dbmate also have the statements that undo them.
std::string step_for_sql(const std::string& server, const std::filesystem::path& file) {
  std::string mark;
  if (RE2::PartialMatch(read_if_there(file).value_or(""),
                        R"((?im)^(-- *(?:\+goose |\+migrate |migrate:)down))", &mark))
    return fmt::format("sh:sed '/^{}/,$d' {} | {}", mark, shell_quote(file),
                       server == "mariadb" ? "mariadb" : "psql -v ON_ERROR_STOP=1");
  return (server.empty() ? "" : server + ":") + file.string();
}

std::string tool_of_project(const std::string& name, const std::filesystem::path& directory,
                            const Draft& draft) {
  namespace fs = std::filesystem;
  if (name.find('/') != std::string::npos) return name;
  std::vector<fs::path> folders{directory / ".venv/bin", directory / "venv/bin",
                                directory / "node_modules/.bin", ".venv/bin", "venv/bin"};
  if (!draft.command.empty())
    folders.insert(folders.begin(), fs::path(draft.command.front()).parent_path());
  for (const fs::path& folder : folders) {
    const fs::path tool = (folder / name).lexically_normal();
    if (std::error_code ignored; !tool.has_parent_path() || !fs::is_regular_file(tool, ignored))
      continue;
    return tool.is_absolute() ? tool
                              : fs::absolute(tool).lexically_normal().lexically_relative(
                                    fs::absolute(directory).lexically_normal());
  }
  return name == "python" && !sim::process::find_executable({{name}}) ? "python3" : name;
}

}  // namespace faultline::harness
