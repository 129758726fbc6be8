#include "cli/admin/stored_settings.h"

#include <fmt/format.h>

#include <string>

#include "broker/config/stored_keys.h"

namespace faultline::cli {

void print_stored_settings(const ConfigOptions& options, const client::ConfigResource& resource,
                           const std::vector<client::ConfigChange>& changes) {
  const auto scope = static_cast<metadata::ConfigScope>(resource.type);
  bool takes_effect = false;
  for (const client::ConfigChange& change : changes) {
    const std::string why = why_without_effect(scope, resource.name, change.name);
    takes_effect = takes_effect || why.empty();
    if (why.empty()) continue;
    if (change.value) {
      fmt::print("stored {}, which has no effect on Faultline's brokers: {}\n", change.name, why);
    } else {
      fmt::print("unset {}, which has no effect on Faultline's brokers\n", change.name);
    }
  }
  if (takes_effect) fmt::print("changed {} {}\n", options.kind, options.name);
}

}  // namespace faultline::cli
