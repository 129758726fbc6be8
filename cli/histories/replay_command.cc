#include "cli/histories/replay_command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <string_view>
#include <vector>

#include "base/names/printable.h"

namespace faultline::cli {

std::vector<std::string> portable_names(const std::vector<std::string>& paths) {
  const std::size_t distinct = std::set(paths.begin(), paths.end()).size();
  for (std::size_t depth = 1;; ++depth) {
    std::vector<std::string> names;
    for (const std::string& path : paths) {
      const std::filesystem::path whole(path);
      const std::vector<std::filesystem::path> parts(whole.begin(), whole.end());
      std::filesystem::path name;
      for (std::size_t i = parts.size() - std::min(depth, parts.size()); i < parts.size(); ++i)
        name /= parts[i];
      names.push_back(name.string());
    }
    const auto is_whole = [&](const std::string& path) { return path.size() <= depth; };
    if (std::set(names.begin(), names.end()).size() == distinct ||
        std::ranges::all_of(paths, is_whole))
      return names;
  }
}

namespace {

std::string workload_option(const formats::Workload& workload) {
  using formats::WorkloadKind;
  if (workload == formats::linearizable_set) return "--model linearizable-set";
  const bool is_model =
      workload.kind == WorkloadKind::model || workload.kind == WorkloadKind::messaging;
  return fmt::format("--{}{}", is_model ? "model " : "", to_string(workload));
}

}  // namespace

std::string replay_options(const FileTask& task, const CheckOptions& options) {
  std::vector<std::string> words{""};
  const auto add = [&](std::string_view option, std::string_view value) {
    words.push_back(fmt::format("{} {}", option, shell_word(value)));
  };

  if (task.format) add("--format", to_string(*task.format));
  if (task.workload) words.push_back(workload_option(*task.workload));
  if (task.is_level_given || task.level != FileTask().level)
    add("--consistency", to_string(task.level));
  if (task.initial) add("--initial", *task.initial);
  for (const std::string& anomaly : task.tolerated) add("--tolerate", anomaly);
  for (const std::string& guarantee : task.promises.texts) add("--guarantee", guarantee);
  for (const std::string& requirement : options.required) add("--require", requirement);
  if (options.memory_bytes > 0) add("--memory", std::to_string(options.memory_bytes));
  if (options.timeout_ms > 0) add("--timeout", fmt::format("{}ms", options.timeout_ms));
  return fmt::format("{}", fmt::join(words, " "));
}

std::string replay_command(const FileTask& task, const std::vector<std::string>& files) {
  std::string command = "faultline check";
  for (const std::string& name : files)
    command += " " + shell_word(name.size() > 1 && name.starts_with('-') ? "./" + name : name);
  return command + (files.size() > 1 ? " --merge" : "") + task.options;
}

}  // namespace faultline::cli
