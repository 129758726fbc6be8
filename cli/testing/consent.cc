#include "cli/testing/consent.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iostream>

#include "base/text.h"
#include "harness/campaign/files.h"
#include "harness/report/replay.h"
#include "harness/system.h"

namespace faultline::cli {
namespace {

bool user_agrees() {
  if (::isatty(STDIN_FILENO) == 0 || ::isatty(STDERR_FILENO) == 0) return false;
  fmt::print(stderr, "The program can read your files and your environment. Run it? [y/N] ");

  std::string line;
  std::getline(std::cin, line);
  const std::string word = in_lower_case(without_blanks(line));
  return word == "y" || word == "yes";
}

}  // namespace

// Control characters could move the cursor, and so hide a part of the command from the reader.
std::string indented_and_printable(std::string_view text) {
  std::string shown = "  ";
  for (const char letter : text) {
    const auto code = static_cast<unsigned char>(letter);
    if (letter == '\n') {
      shown += "\n  ";
    } else if (code < ' ' || code > '~') {
      shown += fmt::format("\\x{:02x}", code);
    } else {
      shown += letter;
    }
  }
  return shown;
}

bool is_part_of_report(const std::string& file) {
  std::error_code ignored;
  if (harness::is_stream(file)) return true;
  if (!std::filesystem::exists(file, ignored)) return false;
  const std::filesystem::path path(file);
  if (path.extension() != ".toml") return true;

  const auto has_neighbor = [&](const char* name) {
    return std::filesystem::exists(path.parent_path() / name, ignored);
  };
  const bool is_in_assessment = has_neighbor("index.html") && has_neighbor("no-fault.toml");
  const bool is_of_campaign =
      file.ends_with(harness::campaign_scenario_suffix) && has_neighbor("index.html");
  // A hunt stores its scenarios one or two directories below hunt.json.
  return is_in_assessment || is_of_campaign || has_neighbor("report.html") ||
         has_neighbor("report.json") || has_neighbor("../hunt.json") ||
         has_neighbor("../../hunt.json");
}

Result<> get_consent(const std::string& file, const harness::Scenario& scenario, bool is_given) {
  const std::vector<harness::ExternalProgram> programs = external_programs_of(scenario);
  if (programs.empty()) return {};

  fmt::print(stderr, "{} names {} to run on this machine:\n", file,
             programs.size() == 1 ? "a command" : "commands");
  for (const harness::ExternalProgram& program : programs)
    fmt::print(stderr, "{}\n", indented_and_printable(program.description));

  if (!std::ranges::all_of(programs, &harness::ExternalProgram::is_isolated))
    return Error(
        Errc::invalid_argument,
        "Nothing was run: real_time = true switches the isolation off, which a report may never "
        "do. If you trust the scenario, read it, and copy it into a .toml file of your own.");
  if (is_given || user_agrees()) return {};
  return Error(Errc::invalid_argument,
               fmt::format("Nothing was run. Such a command can read your files and your "
                           "environment. If you trust it, add {}.",
                           consent_option));
}

std::string consent_suffix(const std::string& file, const harness::Scenario& scenario) {
  const bool is_needed = is_part_of_report(file) && !external_programs_of(scenario).empty();
  return is_needed ? std::string(" ") + consent_option : "";
}

}  // namespace faultline::cli
