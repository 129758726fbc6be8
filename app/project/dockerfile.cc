#include "app/project/dockerfile.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>
#include <re2/re2.h>

#include <algorithm>
#include <ranges>

#include "app/records/json.h"
#include "base/shell_quote.h"
#include "base/text.h"
#include "harness/campaign/project_files.h"

namespace faultline::harness {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t instructions_max = 200;
constexpr std::size_t instruction_bytes_max = 4096;

struct Stage {
  std::string name{};
  fs::path directory = "/";
  std::vector<std::string> entrypoint{};
  std::vector<std::string> command{};
  Variables environment{};
  std::vector<std::pair<fs::path, fs::path>> copies{};  // A path of the image, and its origin.

  fs::path absolute(const std::string& path) const {
    return (directory / path / "").lexically_normal().parent_path();
  }

  /// Of several copies into one folder, that one counts which has the file.
  std::optional<fs::path> origin_of(const std::string& path) const {
    std::optional<fs::path> last;
    for (const auto& [target, origin] : std::views::reverse(copies)) {
      const fs::path below = absolute(path).lexically_relative(target);
      if (below.string().starts_with("..")) continue;
      fs::path found = below == "." ? origin : (origin / below).lexically_normal();
      if (std::error_code ignored; fs::exists(found, ignored)) return found;
      if (!last && (target != "/" || !below.has_parent_path())) last = found;
    }
    return last;
  }
};

/// Returns the largest match, because a build also makes a jar without the dependencies.
fs::path without_wildcard(const fs::path& pattern) {
  std::vector<fs::path> matches;
  if (pattern.filename().string().find('*') != std::string::npos)
    matches = entries_of(pattern.has_parent_path() ? pattern.parent_path() : ".");
  std::erase_if(matches, [&](const fs::path& one) {
    return ::fnmatch(pattern.filename().c_str(), one.filename().c_str(), 0) != 0;
  });
  std::error_code ignored;
  return matches.empty() ? pattern
                         : *std::ranges::max_element(matches, {}, [&](const fs::path& one) {
                             return fs::file_size(one, ignored);
                           });
}

std::vector<std::string> words_of_instruction(const std::string& text, bool may_need_shell) {
  const JsonValue list = parse_json(text);
  if (!list.is_array())
    return may_need_shell && RE2::PartialMatch(text, R"([$&|;<>*]|^(exec |\w+=))")
               ? std::vector<std::string>{"sh", "-c", text}
               : shell_words(text);
  std::vector<std::string> words;
  for (const JsonValue& word : list) words.push_back(plain_text_of(word));
  return words;
}

/// Rewrites a path of the image. Only a command may name one that is not built yet.
std::string localised(const std::string& word, bool may_be_missing, const Stage& stage,
                      const fs::path& directory) {
  if (word.find_first_of("/.") == std::string::npos || word == "/") return word;
  const std::optional<fs::path> origin =
      word == stage.directory ? directory : stage.origin_of(word);
  if (!origin || *origin == (directory / word).lexically_normal()) return word;
  std::error_code ignored;
  const bool is_path = fs::exists(*origin, ignored) || (may_be_missing && word.starts_with('/'));
  return is_path ? "./" + origin->lexically_relative(directory).string() : word;
}

/// `first` is the first word that comes from the Compose file.
void leave_variables_to_shell(BuiltCommand& built, std::size_t first) {
  std::string line = "exec";
  for (std::size_t index = 0; index < built.words.size(); ++index) {
    std::string& word = built.words[index];
    if (index < first || !has_variable(word)) {
      if (index >= first) RE2::GlobalReplace(&word, R"(\$\$)", "$");
      line += " " + shell_quote(word);
      continue;
    }
    re2::StringPiece rest(word);
    for (std::string name; RE2::FindAndConsume(&rest, R"(\$(?:\$|\{?(\w+)))", &name);) {
      if (!name.empty()) built.variables.insert(name);
    }
    RE2::GlobalReplace(&word, R"(\$(\$)|(["`\\]))", R"(\\\1\2)");
    line += " \"" + word + '"';
  }
  if (!built.variables.empty()) built.words = {"sh", "-c", line};
}

class DockerfileReader {
 public:
  explicit DockerfileReader(fs::path context) : context_(std::move(context)) {}

  void read(const std::string& name, const std::string& text) {
    Variables known = stages.back().environment;
    known.insert(arguments_.begin(), arguments_.end());
    const Result<std::string> filled = interpolate(text, known);
    const std::vector<std::string> words = words_of_instruction(filled ? *filled : text, false);
    if (words.empty() || (filled ? *filled : text).size() > instruction_bytes_max) return;

    Stage& stage = stages.back();
    if (name == "WORKDIR") stage.directory = stage.absolute(words.front());
    if (name == "ENTRYPOINT") stage.entrypoint = words_of_instruction(text, true);
    if (name == "CMD") stage.command = words_of_instruction(text, true);
    if (name == "ENV" || name == "ARG")
      assign(words, name == "ENV" ? stage.environment : arguments_);
    if (name == "COPY" || name == "ADD") copy(words);
    if (name == "RUN") build_steps.push_back(text);
    if (name == "FROM") begin_stage(words);
  }

  std::vector<Stage> stages{Stage()};  // The first has what precedes all FROM.
  std::vector<std::string> build_steps;

 private:
  const Stage* stage_named(const std::string& name) const {
    for (std::size_t index = 1; index < stages.size(); ++index) {
      if (stages[index].name == name || std::to_string(index - 1) == name) return &stages[index];
    }
    return nullptr;
  }

  void begin_stage(const std::vector<std::string>& words) {
    const bool has_name = words.size() > 2 && in_capitals(words.end()[-2]) == "AS";
    const Stage* base = stage_named(words.end()[has_name ? -3 : -1]);
    stages.push_back(base != nullptr ? *base : Stage());
    stages.back().name = has_name ? words.back() : "";
  }

  static void assign(const std::vector<std::string>& words, Variables& variables) {
    if (words.front().find('=') == std::string::npos)
      variables[words.front()] = fmt::format("{}", fmt::join(words.begin() + 1, words.end(), " "));
    for (const std::string& word : words) {
      const std::size_t equals = word.find('=');
      if (equals == std::string::npos) break;
      variables[word.substr(0, equals)] = word.substr(equals + 1);
    }
  }

  void copy(const std::vector<std::string>& words) {
    Stage& stage = stages.back();
    std::string from;
    for (const std::string& word : words | std::views::take(words.size() - 1)) {
      if (RE2::FullMatch(word, "--from=(.*)", &from) || word.starts_with("--")) continue;
      std::optional<fs::path> origin =
          (context_ / fs::path(word).relative_path()).lexically_normal();
      if (!from.empty())
        origin =
            stage_named(from) != nullptr ? stage_named(from)->origin_of("/" + word) : std::nullopt;
      // A build outside of a container usually leaves its result in the project's folder.
      if (!origin) origin = (context_ / fs::path(word).filename()).lexically_normal();
      origin = without_wildcard(*origin);

      std::error_code ignored;
      const fs::path target = stage.absolute(words.back());
      const bool is_into_folder = (words.back().ends_with('/') || target == stage.directory) &&
                                  origin->has_filename() && !fs::is_directory(*origin, ignored);
      stage.copies.emplace_back(is_into_folder ? target / origin->filename() : target, *origin);
    }
  }

  const fs::path context_;
  Variables arguments_;
};

}  // namespace

std::vector<std::string> shell_words(std::string_view line) {
  std::vector<std::string> words;
  char quote = 0;
  bool is_in_word = false;
  for (std::size_t index = 0; index < line.size(); ++index) {
    const char letter = line[index];
    const bool was_in_word = std::exchange(
        is_in_word, quote != 0 || std::isspace(static_cast<unsigned char>(letter)) == 0);
    if (!is_in_word) continue;
    if (!was_in_word) words.emplace_back();

    if (letter == '\\' && quote != '\'' && index + 1 < line.size()) {
      if (line[++index] != '\n') words.back() += line[index];
    } else if (quote == 0 ? letter == '"' || letter == '\'' : letter == quote) {
      quote = quote == 0 ? letter : '\0';
    } else {
      words.back() += letter;
    }
  }
  return words;
}

BuiltCommand built_command(const ComposeService& service, const std::string& dockerfile) {
  std::string text = dockerfile;
  RE2::GlobalReplace(&text, R"((?m)^[ \t]*#.*\n)", "");
  RE2::GlobalReplace(&text, R"([ \t]*\\\s*\n\s*)", " ");
  DockerfileReader reader(service.context);
  const std::vector<std::string_view> lines = list_items(text, "\n");
  for (const std::string_view line : lines | std::views::take(instructions_max)) {
    std::string name;
    std::string rest;
    if (RE2::FullMatch(std::string(line), R"((\w+)\s+(.*))", &name, &rest))
      reader.read(in_capitals(name), rest);
  }

  const auto named = std::ranges::find(reader.stages, service.stage, &Stage::name);
  Stage stage =
      service.stage.empty() || named == reader.stages.end() ? reader.stages.back() : *named;
  for (const auto& [target, source] : service.mounts) stage.copies.emplace_back(target, source);
  if (!service.working_directory.empty())
    stage.directory = stage.absolute(service.working_directory);
  if (!service.entrypoint.empty()) stage.entrypoint = shell_words(service.raw_entrypoint);
  if (!service.entrypoint.empty() || !service.command.empty())
    stage.command = shell_words(service.raw_command);

  std::error_code ignored;
  BuiltCommand built{stage.entrypoint, stage.origin_of(".").value_or(""), stage.environment,
                     reader.build_steps};
  if (!fs::is_directory(built.directory, ignored)) built.directory = service.context;
  built.words.insert(built.words.end(), stage.command.begin(), stage.command.end());

  built.environment.erase("PATH");
  for (auto& [name, value] : built.environment) {
    if (stage.directory != "/") value = localised(value, false, stage, built.directory);
  }
  // A word may be a script for a shell.
  for (std::string& word : built.words) {
    const std::string script = std::exchange(word, {});
    re2::StringPiece rest(script);
    for (std::string blanks, part; RE2::Consume(&rest, R"((\s*)(\S+))", &blanks, &part);)
      word += blanks + localised(part, true, stage, built.directory);
  }
  if (!service.entrypoint.empty() || !service.command.empty())
    leave_variables_to_shell(built, service.entrypoint.empty() ? stage.entrypoint.size() : 0);
  return built;
}

}  // namespace faultline::harness
