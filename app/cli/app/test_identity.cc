#include "app/cli/app/test_identity.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "app/project/accept_tables.h"
#include "base/random.h"
#include "base/text.h"
#include "harness/campaign/files.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/spec/spec.h"
#include "reports/html/assets.h"

namespace faultline::cli {
namespace {

/// Rewrites the paths that depend on where the project is checked out.
class Checkout {
 public:
  Checkout() {
    std::error_code ignored;
    const std::filesystem::path here = std::filesystem::current_path(ignored);
    add_with_repository(here);
    // The shell's spelling of the folder may go through a symbolic link.
    const char* typed = std::getenv("PWD");
    if (typed != nullptr && std::filesystem::equivalent(typed, here, ignored))
      add_with_repository(typed);
    if (const char* home = std::getenv("HOME")) names_.emplace(home, "~");
  }

  /// Replaces only whole paths, so a checkout in /app changes neither /apps nor /usr/app.
  std::string portable(std::string text) const {
    for (const auto& [folder, name] : names_) {
      if (folder.size() <= 1) continue;
      const RE2 path(R"((^|[^\w./~-]|file://))" + RE2::QuoteMeta(folder) + R"(($|[^\w.-]))");
      // One separator may end a path and begin the next, and then a pass finds only the first.
      for (int pass = 0; pass < 2; ++pass) RE2::GlobalReplace(&text, path, "\\1" + name + "\\2");
    }
    return text;
  }

 private:
  void add_with_repository(const std::filesystem::path& here) {
    names_.emplace(here.string(), ".");
    std::error_code ignored;
    for (std::filesystem::path up = here; up != up.parent_path(); up = up.parent_path()) {
      if (!std::filesystem::exists(up / ".git", ignored)) continue;
      names_.emplace(up.string(), up.lexically_relative(here).string());
      return;
    }
  }

  // In this order, a folder comes before those that contain it.
  std::map<std::string, std::string, std::greater<>> names_;
};

std::string hash_in_hex(std::string_view text) { return fmt::format("{:016x}", hash_text(text)); }

/// The values may be passwords. So the hash has only 16 bits, too few to single one out by a
/// search.
std::string hash_of_variables(const AppOptions& options, const harness::Scenario& fault_free,
                              const Checkout& checkout) {
  std::map<std::string, std::string> values;
  for (const harness::Program& program : spec_of(fault_free).programs) {
    for (const std::string& name : program.pass_environment) {
      const char* value = std::getenv(name.c_str());
      values[name] = value == nullptr ? "" : value;
    }
  }
  for (const std::string& argument : options.environment) {
    if (const std::size_t equals = argument.find('='); equals != std::string::npos)
      values[argument.substr(0, equals)] = argument.substr(equals + 1);
  }

  std::uint64_t hash = hash_text(options.login);
  for (const auto& [name, value] : values)
    hash = hash_text(name + "=" + checkout.portable(value), hash);
  for (const std::string& server : options.with) hash = hash_text(checkout.portable(server), hash);
  return fmt::format("{:04x}", hash & 0xffffu);
}

/// Hashes the input, and each text file of the checkout that a command or a step of the set-up
/// names. A compiled file is left out, because two builds of the same source often differ.
std::string hash_of_files(const harness::Scenario& fault_free, const Checkout& checkout) {
  std::uint64_t hash = 0;
  const auto add = [&](const std::filesystem::path& file, bool may_be_built) {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(file, ignored)) return;
    const Result<std::string> text = harness::load_text(file);
    if (text && !(may_be_built && text->find('\0') != std::string::npos))
      hash = hash_text(checkout.portable(*text), hash);
  };

  for (const harness::Program& program : spec_of(fault_free).programs) {
    const std::filesystem::path folder = program.directory;
    add(std::filesystem::path(program.test_folder()) / program.input, /*may_be_built=*/false);

    std::vector<std::string> words = program.command;
    words.insert(words.end(), program.setup.begin(), program.setup.end());
    words.push_back(program.enqueue);
    std::ranges::move(commands_in(program.system), std::back_inserter(words));
    for (const std::string& word : words) {
      // A file may also be a part of a word, as in --config=app.ini or in the script of `sh -c`.
      const std::string text = checkout.portable(word);
      std::vector<std::string_view> names = list_items(text, " =:;'\"");
      if (names.size() > 1) names.emplace_back(text);
      for (const std::string_view name : names) {
        if (name.starts_with('/')) continue;
        add(folder / name, /*may_be_built=*/true);
        if (!program.test_directory.empty())
          add(std::filesystem::path(program.test_directory) / name, /*may_be_built=*/true);
      }
    }
  }
  return fmt::format("{:016x}", hash);
}

}  // namespace

TestIdentity identity_of(const AppOptions& options, const harness::Scenario& fault_free,
                         const std::vector<harness::FaultCategory>& categories) {
  harness::Scenario sorted = fault_free;
  for (harness::Program& program : spec_of(sorted).programs)
    std::ranges::sort(program.pass_environment);

  const Checkout checkout;
  std::string text = checkout.portable(harness::write_scenario(sorted));
  text += fmt::format("{} {}", options.fatal_faults, options.thorough);
  if (options.keep_going) text += " keep-going";
  for (const harness::AcceptedFailure& one : options.accepted)
    text += checkout.portable(harness::accept_tables_for(one.ids, ""));
  for (const harness::FaultCategory category : categories)
    text += fmt::format(" {}", info_of(category).name);

  // The compiler follows the comma. It does not change a run.
  const std::string_view build = reports::assets::build;
  return {{"version", std::string(build.substr(0, build.find(','))) + ")"},
          {"options", hash_in_hex(text)},
          {"variables", hash_of_variables(options, fault_free, checkout)},
          {"files", hash_of_files(fault_free, checkout)}};
}

void add_plan(TestIdentity& identity, const harness::FaultPlan& plan) {
  std::string text = fmt::format("{} {}", plan.required, plan.storms);
  for (const harness::PlannedRun& run : plan.runs) {
    for (const harness::FaultSpec& fault : run.faults)
      text += fmt::format(" {} {} {}", info_of(fault.kind).name, fault.when, fault.at.low.count());
  }
  identity["plan"] = hash_in_hex(text);
}

std::string report_key_of(const AppOptions& options, const harness::Scenario& fault_free) {
  std::string text = options.shard;
  if (!options.is_out_own) {
    const Checkout checkout;
    text += hash_of_variables(options, fault_free, checkout);
    for (const harness::Program& program : spec_of(fault_free).programs)
      text += checkout.portable(
          fmt::format("{} {} {} {} {} {} {} {} {} {}", program.name, program.command,
                      channels_text(program.reads), channels_text(program.writes), program.input,
                      program.input_template, program.enqueue, program.setup,
                      channels_text(program.dead_letter), harness::name_of(program.guarantee)));
    for (const std::string& rule : options.responses) text += checkout.portable(rule);
    for (const auto& [name, value] : options.tested.environment)
      text += checkout.portable(fmt::format(" {}={}", name, value.text));
  }
  return hash_in_hex(text).substr(0, 8);
}

}  // namespace faultline::cli
