#include "cli/testing/hunted_library.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "harness/hunt/profiles.h"
#include "sim/process/filter_command.h"

namespace faultline::cli {

Result<std::vector<std::string>> profiles_of_library(const harness::System& system,
                                                     const std::string& library) {
  constexpr Duration listing_time = 2min;
  const auto refusal = [&](Errc code, const std::string& why) {
    return Error(code, fmt::format("--library {}: {}", library, why));
  };

  const std::string prefix = "library-" + library + "-";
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
