#include "cli/doctor/doctor.h"

#include <fmt/format.h>

#include <cstring>
#include <nlohmann/json.hpp>

#include "cli/common/colour.h"
#include "reports/json_text.h"
#include "sim/process/container/facilities.h"

namespace faultline::cli {

ExitCode doctor(bool as_json) {
  const bool is_ready = sim::process::check_facilities().has_value();
  const std::string verdict = is_ready ? "ready" : "not ready";
  std::FILE* const to = as_json ? stderr : stdout;
  fmt::print(to, "{}: this machine {} what `app` and scenarios with programs need\n\n",
             coloured(to, is_ready ? Colour::green : Colour::red, verdict),
             is_ready ? "allows" : "refuses some of");

  nlohmann::ordered_json json{{"verdict", verdict}};
  for (const sim::process::Facility& facility : sim::process::facilities()) {
    const std::string result = facility.error == 0 ? "allowed" : std::strerror(facility.error);
    fmt::print(to, "  {:<64}{}\n", facility.action, result);
    json["checks"][std::string(facility.action)] = result;
  }

  if (is_ready && !sim::process::has_private_proc()) {
    const std::string warning =
        "Parts of /proc are hidden, so a program finds another process or none in /proc/PID.\n"
        "If yours reads that, give Docker --security-opt systempaths=unconfined.";
    fmt::print(to, "\nWarning: {}\n", warning);
    json["warning"] = warning;
  }

  if (!is_ready) fmt::print(to, "\nTo allow all of them:\n{}", sim::process::facility_fixes());
  if (as_json) fmt::print("{}\n", reports::json_text(json, 2));
  return is_ready ? ExitCode::ok : ExitCode::failed;
}

}  // namespace faultline::cli
