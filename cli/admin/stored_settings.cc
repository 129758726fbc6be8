#include "cli/admin/stored_settings.h"

#include <string>

#include "broker/config/stored_keys.h"
#include "cli/common/print_line.h"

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
      print_line(stdout, "stored {}, which has no effect on Faultline's brokers: {}", change.name,
                 why);
    } else {
      print_line(stdout, "unset {}, which has no effect on Faultline's brokers", change.name);
    }
  }
  if (takes_effect) print_line(stdout, "changed {} {}", options.kind, options.name);
}

}  // namespace faultline::cli
