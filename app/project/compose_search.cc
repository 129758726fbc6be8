#include "app/project/compose_search.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "app/project/images.h"
#include "app/project/repository.h"
#include "app/records/json.h"
#include "base/text.h"
#include "harness/campaign/project_files.h"

namespace faultline::harness {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> files_of_variable(Variables variables) {
  if (Result<Variables> own = parse_env_file(".env", read_if_there(".env").value_or(""), variables))
    variables.merge(*own);
  variables.try_emplace("COMPOSE_PATH_SEPARATOR", ":");
  const std::vector<std::string_view> files =
      list_items(variables["COMPOSE_FILE"], variables["COMPOSE_PATH_SEPARATOR"]);
  return {files.begin(), files.end()};
}

// That file may have comments and trailing commas, so only its one value is parsed.
std::vector<std::string> files_of_dev_container() {
  std::vector<std::string> files;
  for (const fs::path file : {".devcontainer/devcontainer.json", ".devcontainer.json"}) {
    std::string value;
    if (!RE2::PartialMatch(read_if_there(file).value_or(""),
                           R"re((?m)^[^/\n]*"dockerComposeFile"\s*:\s*("[^"]*"|\[[^\]]*\]))re",
                           &value))
      continue;
    RE2::GlobalReplace(&value, R"(\s//.*)", "");
    RE2::Replace(&value, R"(,\s*\])", "]");
    for (const JsonValue& name : parse_json(value)) {
      if (name.is_string())
        files.push_back((file.parent_path() / plain_text_of(name)).lexically_normal());
    }
  }
  return files;
}

/// A service of a larger repository shares the file of a folder above it.
std::vector<std::string> files_above() {
  std::vector<std::string> nearest;
  for (const fs::path& folder : folders_above()) {
    if (nearest.empty()) nearest = compose_files_in(folder, read_if_there);
  }
  return nearest;
}

std::size_t kinds_of_server_in(const std::string& file, const Variables& shell) {
  std::set<std::string> kinds{""};
  const Result<ComposeProject> project = read_compose({file}, shell, read_if_there);
  for (const ComposeService& service : project ? project->services : std::vector<ComposeService>())
    kinds.insert(image_named(service.image).scheme);
  return kinds.size() - 1;
}

}  // namespace

FoundComposeFiles find_compose_files(const Variables& shell) {
  for (const std::vector<std::string>& files :
       {files_of_variable(shell), compose_files_in(".", read_if_there), files_of_dev_container()}) {
    if (!files.empty()) return {files};
  }

  std::vector<std::string> others;
  constexpr std::size_t others_max = 8;
  for (const char* folder : {".", ".devcontainer", ".docker"}) {
    for (const fs::path& file : repository_files(folder)) {
      if (others.size() < others_max && RE2::PartialMatch(file.string(), R"(compose.*\.ya?ml$)"))
        others.push_back(file);
    }
  }
  if (others.empty())
    return {files_above(), files_above().empty() ? "There is no Compose file." : ""};

  const std::string best = *std::ranges::max_element(
      others, {}, [&](const std::string& file) { return kinds_of_server_in(file, shell); });
  std::vector<std::string> files = compose_files_in(fs::path(best).parent_path(), read_if_there);
  if (std::ranges::count(files, best) == 0) files = {best};
  for (const std::string& file : files) std::erase(others, file);
  if (others.empty()) return {files};
  return {files, fmt::format("No other Compose file has more kinds of server than {}. --compose "
                             "names another, such as {}.",
                             best, fmt::join(others, ", "))};
}

}  // namespace faultline::harness
