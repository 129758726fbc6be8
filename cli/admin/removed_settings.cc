#include "cli/admin/removed_settings.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/suggest.h"

namespace faultline::cli {

client::ClientResult<> check_removed_settings(const Administration& cluster,
                                              const client::ConfigResource& resource,
                                              const std::vector<client::ConfigChange>& changes) {
  const auto removes = [](const client::ConfigChange& change) {
    return change.operation == client::ConfigChange::Operation::remove;
  };
  if (resource.type == client::ResourceType::broker || std::ranges::none_of(changes, removes))
    return {};

  const auto entries = TRY(cluster.admin.describe_configs(resource, cluster.deadline()));
  std::vector<std::string_view> names;
  for (const client::ConfigEntry& entry : entries) names.emplace_back(entry.name);
  for (const client::ConfigChange& change : changes) {
    if (!removes(change) || std::ranges::find(names, change.name) != names.end()) continue;
    const std::string_view meant = closest_word(change.name, names);
    return Error(Errc::invalid_argument,
                 fmt::format("{} has no setting '{}'{}", resource.name, change.name,
                             meant.empty() ? "" : fmt::format("; did you mean '{}'?", meant)));
  }
  return {};
}

}  // namespace faultline::cli
