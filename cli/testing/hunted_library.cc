#include "cli/testing/hunted_library.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <sstream>

#include "harness/hunt/profiles.h"
#include "sim/process/filter_command.h"

namespace faultline::cli {
namespace {

Error library_refusal(const std::string& library, Errc code, const std::string& why) {
  return {code, fmt::format("--library {}: {}", library, why)};
}

std::string profile_prefix_of(const std::string& library) { return "library-" + library + "-"; }

Result<std::vector<std::string>> profile_names_of(const harness::System& system,
                                                  const std::string& library) {
  const auto refusal = std::bind_front(library_refusal, library);
  const std::string prefix = profile_prefix_of(library);
  const std::vector<harness::Scenario> profiles = harness::library_profiles(system);
  if (profiles.empty())
    return refusal(Errc::unsupported, "this needs the system kafka, in a build with `app`");
  std::vector<std::string> names;
  for (const harness::Scenario& profile : profiles) {
    if (profile.name.starts_with(prefix)) names.push_back(profile.name);
  }
  if (names.empty())
    return refusal(Errc::invalid_argument,
                   "no profile has this library; see `faultline hunt list profiles`. Only `./dev "
                   "hunt` takes a release after the name");
  return names;
}

}  // namespace

Result<> check_focus_of_library(const harness::System& system, const std::string& library,
                                std::span<const harness::Scenario> chosen) {
  const std::vector<std::string> names = TRY(profile_names_of(system, library));
  const std::vector<harness::Scenario> built_in = harness::library_profiles(system);
  for (const harness::Scenario& profile : chosen) {
    const bool is_of_other =
        std::ranges::contains(built_in, profile.name, &harness::Scenario::name) &&
        !std::ranges::contains(names, profile.name);
    if (is_of_other || !harness::has_suspect_library(profile))
      return library_refusal(
          library, Errc::invalid_argument,
          fmt::format("{} does not test this library; give --focus a profile such as {}, or a "
                      "file with suspect = \"library\"",
                      profile.name, names.front()));
  }
  return {};
}

Result<std::vector<std::string>> profiles_of_library(const harness::System& system,
                                                     const std::string& library) {
  constexpr Duration listing_time = 2min;
  const auto refusal = std::bind_front(library_refusal, library);
  const std::string prefix = profile_prefix_of(library);
  const std::vector<std::string> names = TRY(profile_names_of(system, library));

  const std::string command = "faultline-client-" + library;
  const Result<sim::process::Filtered> listed =
      sim::process::run_filter({{command, "list"}}, "", listing_time);
  if (!listed)
    return refusal(listed.error().code, fmt::format("{}; `./dev hunt --library {}` installs it",
                                                    listed.error().detail, library));
  if (!listed->exit.succeeded())
    return refusal(Errc::unsupported,
                   fmt::format("`{} list` has failed: {}", command, listed->errors));

  std::vector<std::string> runnable;
  std::istringstream lines(listed->output);
  for (std::string workload; std::getline(lines, workload);) {
    if (std::ranges::contains(names, prefix + workload)) runnable.push_back(prefix + workload);
  }
  if (runnable.empty())
    return refusal(Errc::unsupported, fmt::format("`{} list` names no known workload", command));
  return runnable;
}

}  // namespace faultline::cli
