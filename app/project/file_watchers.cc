#include "app/project/file_watchers.h"

#include <re2/re2.h>

#include "app/project/dockerfile.h"
#include "app/records/json.h"
#include "base/shell_quote.h"

namespace faultline::harness {
namespace {

// This group matches up to the name of a program, anywhere in a line for a shell.
constexpr const char* before_program =
    R"(((?:^|[;&] *| -- |\bexec |\brun |-m )(?:cross-env |\w+=\S* )*)(?:npx |\S*/)?)";

// Each rule is applied until it no longer matches. Source: the manual of each tool.
constexpr std::pair<const char*, const char*> watcher_rules[] = {
    {R"((nodemon[^;&]*?) (?:-[weid]|--(?:watch|ext|ignore|delay|signal))[ =]\S+)", R"(\1\2)"},
    {R"((nodemon[^;&]*?) (?:-[LqV]|--(?:legacy-watch|quiet|verbose|inspect\S*))( |$))",
     R"(\1\2\3)"},
    {R"(nodemon([^;&]*?) (?:--exec|-x)[ =]["']?([^"']+)["']?)", R"(\1\3\2)"},
    {R"(nodemon ([^;&]*\.ts\b))", R"(\1ts-node \2)"},
    {R"((?:nodemon|node-dev) ((?:-r \S+ )*[\w./]))", R"(\1node \2)"},
    {R"(((?:ts-node-dev|tsnd)[^;&]*?) --(?:respawn|poll|clear|no-notify|)"
     R"(exit-child|inspect\S*|(?:ignore-)?watch \S+))",
     R"(\1\2)"},
    {R"((?:ts-node-dev|tsnd) )", R"(\1ts-node )"},
    {R"(tsx watch )", R"(\1tsx )"},
    {R"(((?:node|tsx|bun|deno run|nest start)(?: -\S+)*?) --(?:watch|hot)(?:-path[ =]\S+)?( |$))",
     R"(\1\2\3)"},
    {R"(((?:uvicorn|gunicorn|hypercorn|flask)[^;&]*?) --reload(?:-[\w-]+[ =]\S+)?)", R"(\1\2)"},
    {R"((?:watchmedo auto-restart|watchexec|reflex)[^;&]*? -- )", R"(\1)"},
    {R"(watchfiles [^;&"']*["']([^"']+ [^"']+)["'][^;&]*)", R"(\1\2)"},
    {R"(CompileDaemon .*-command[ =](?:["']([^"']+)|([^\s"']+)).*)", R"(\1\2\3)"}};

constexpr const char* watcher_programs =
    R"((?:air|nodemon|reflex|fresh|modd|gow|wgo|CompileDaemon|watchmedo|watchfiles|)"
    R"(watchexec|tsc-watch|(?:cargo|dotnet) watch)(?: |$))";

std::string with_package_script(const std::string& line, const std::string& package) {
  std::string before;
  std::string name;
  if (!RE2::FullMatch(line,
                      R"((.*[;&] *|.* -- |)(?:exec )?(?:npm|yarn|pnpm|bun) (?:run )?([\w:.-]+))",
                      &before, &name))
    return line;
  const JsonValue json = parse_json(package);
  if (!json.contains("scripts") || !json["scripts"].contains(name)) return line;
  return before + plain_text_of(json["scripts"][name]);
}

}  // namespace

std::optional<std::vector<std::string>> without_file_watcher(const std::vector<std::string>& words,
                                                             const std::string& package) {
  const bool is_script = words.size() == 3 && words[0].ends_with("sh") && words[1] == "-c";
  std::string stated;
  for (const std::string& word : words) stated += (stated.empty() ? "" : " ") + shell_quote(word);
  if (is_script) stated = words.back();

  const std::string watched = with_package_script(stated, package);
  std::string line = watched;
  for (const auto& [pattern, replacement] : watcher_rules) {
    const RE2 rule(before_program + std::string(pattern));
    while (RE2::Replace(&line, rule, replacement)) continue;
  }
  if (RE2::PartialMatch(line, before_program + std::string(watcher_programs)))
    return std::vector<std::string>();
  if (line == watched) return std::nullopt;

  if (!RE2::PartialMatch(line, R"([$&|;<>*]|^(exec |cross-env |\w+=))")) return shell_words(line);
  if (!package.empty()) line.insert(0, "PATH=node_modules/.bin:$PATH; ");
  return std::vector<std::string>{is_script ? words[0] : "sh", "-c", line};
}

}  // namespace faultline::harness
