#include "harness/report/replay.h"

#include <algorithm>
#include <filesystem>

#include "base/shell_quote.h"
#include "harness/system.h"
#include "reports/html/markup.h"

namespace faultline::harness {

std::string path_word(const std::string& path) {
  return shell_quote(path.starts_with('-') ? "./" + path : path);
}

std::string installed_name(const std::string& program) {
  return std::filesystem::path(program).filename().string();
}

std::string replay_command(const std::string& program, const std::string& file) {
  return shell_quote(installed_name(program)) + " run " + path_word(file);
}

std::string command_for_page_at(std::string command, const std::string& path) {
  for (const std::string verb : {" run ", " check "}) {
    const std::string usual = verb + std::string(report_file_name);
    if (const std::size_t at = (command + " ").find(usual + " "); at != std::string::npos)
      return command.replace(at, usual.size(), verb + path_word(path));
  }
  return command;
}

std::vector<std::string> needs_of_replay(const Scenario& scenario) {
  constexpr std::size_t shown_bytes = 120;
  std::vector<std::string> needs;
  for (const ExternalProgram& program : external_programs_of(scenario)) {
    for (const std::string& need : program.needs) {
      const std::string text =
          "needs " + reports::shortened(need, std::min(need.find('\n'), shown_bytes));
      if (!std::ranges::contains(needs, text)) needs.push_back(text);
    }
  }
  return needs;
}

}  // namespace faultline::harness
