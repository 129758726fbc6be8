#include "cli/testing/scenario_input.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <memory>

#include "base/suggest.h"
#include "broker/catalog/catalog.h"
#include "harness/scenario/own_system.h"
#include "harness/scenario/scenario_file.h"

namespace faultline::cli {
namespace {

// An artifact of a long run holds some thousand faults: a few hundred kilobytes.
constexpr std::size_t max_file_bytes = 16 << 20;

struct CloseFile {
  void operator()(std::FILE* file) const { std::fclose(file); }
};

}  // namespace

Result<std::string> read_text_file(const std::string& file) {
  const std::unique_ptr<std::FILE, CloseFile> input(std::fopen(file.c_str(), "rb"));
  if (!input) return Error(errno == ENOENT ? Errc::not_found : Errc::io_error, file + ": " + std::strerror(errno));
  std::string text;
  char block[16 * 1024];
  while (const std::size_t count = std::fread(block, 1, sizeof(block), input.get())) {
    text.append(block, count);
    if (text.size() > max_file_bytes) return Error(Errc::too_large, file + ": more than 16 MiB are no scenario");
  }
  if (std::ferror(input.get()) != 0) return Error(Errc::io_error, file + ": " + std::strerror(errno));
  return text;
}

Result<harness::Scenario> load_scenario(const std::string& file, std::span<const std::string> settings) {
  const std::string text = TRY(read_text_file(file));
  return parse_scenario(text, file, settings);
}

Result<harness::Scenario> parse_scenario(const std::string& text, const std::string& file,
                                         std::span<const std::string> settings) {
  harness::ReadScenario read = harness::read_scenario(text, std::filesystem::path(file).stem().string(), settings);
  if (harness::is_own_system(read.scenario))
    return Error(Errc::invalid_argument,
                 file + ": a [system] is run by its own test, with check_property() (docs/testing/your-own-system.md)");
  if (read.problems.empty()) return std::move(read.scenario);
  std::string all;
  for (const harness::Problem& problem : read.problems) all += (all.empty() ? "" : "\n") + to_string(problem, file);
  return Error(Errc::invalid_argument, all);
}

Result<> add_bugs(harness::Scenario& scenario, std::span<const std::string> names) {
  for (const std::string& name : names) {
    if (find_bug(broker_bugs(), name) == nullptr) {
      std::vector<std::string_view> known;
      for (const Bug* one : broker_bugs()) known.push_back(one->name);
      const std::string closest(closest_word(name, known));
      const std::string hint =
          closest.empty() ? "`faultline known-bugs --list` has their names" : "did you mean '" + closest + "'?";
      return Error(Errc::invalid_argument, "there is no known bug '" + name + "'; " + hint);
    }
    if (std::ranges::count(scenario.bugs, name) == 0) scenario.bugs.push_back(name);
  }
  return {};
}

}  // namespace faultline::cli
