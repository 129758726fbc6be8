#include "broker/server/handlers/settings/changed_settings.h"

#include <set>

#include "broker/controller/service/config_resources.h"
#include "runtime/env.h"

namespace faultline {
namespace {

using SettingChange = ChangedSettings::value_type::Config;

constexpr auto set_setting = static_cast<std::int8_t>(protocol::ConfigOperation::set);
constexpr auto delete_setting = static_cast<std::int8_t>(protocol::ConfigOperation::remove);

/// Returns nullptr for a resource whose settings are not in the metadata, such as the loggers.
const metadata::ConfigValues* stored_settings(const metadata::ClusterImage& image, std::int8_t type,
                                              const std::string& name) {
  const Outcome<metadata::ConfigScope> scope = control::scope_of(type);
  return scope ? &image.config(*scope, name) : nullptr;
}

bool differs_from(const metadata::ConfigValues& stored, const SettingChange& change) {
  const auto found = stored.find(change.name);
  if (change.config_operation == delete_setting) return found != stored.end();
  return change.config_operation != set_setting || found == stored.end() ||
         found->second != change.value;
}

void add_changes(ChangedSettings& changed, const metadata::ClusterImage& image,
                 ChangedSettings::value_type resource) {
  if (const auto* stored = stored_settings(image, resource.resource_type, resource.resource_name))
    std::erase_if(resource.configs,
                  [&](const SettingChange& one) { return !differs_from(*stored, one); });
  for (SettingChange& change : resource.configs) {
    if (change.config_operation == delete_setting) change.value.reset();
  }
  if (!resource.configs.empty()) changed.push_back(std::move(resource));
}

}  // namespace

ChangedSettings changed_settings(const metadata::ClusterImage& image,
                                 const protocol::IncrementalAlterConfigsRequest& request) {
  ChangedSettings changed;
  for (const auto& resource : request.resources) {
    maybe_yield();
    add_changes(changed, image, resource);
  }
  return changed;
}

ChangedSettings changed_settings(const metadata::ClusterImage& image,
                                 const protocol::AlterConfigsRequest& request) {
  ChangedSettings changed;
  std::set<std::pair<std::int8_t, std::string_view>> seen;
  for (const auto& resource : request.resources) {
    maybe_yield();
    // The controller refuses a repeated resource, and each repetition would list all stored keys.
    if (!seen.emplace(resource.resource_type, resource.resource_name).second) continue;

    std::vector<SettingChange> changes;
    std::set<std::string_view> named;
    for (const auto& config : resource.configs) {
      if (!config.value) continue;
      changes.push_back({config.name, set_setting, config.value});
      named.insert(config.name);
    }
    if (const auto* stored =
            stored_settings(image, resource.resource_type, resource.resource_name)) {
      for (const auto& [key, value] : *stored) {
        if (!named.contains(key)) changes.push_back({key, delete_setting, std::nullopt});
      }
    }
    add_changes(changed, image,
                {resource.resource_type, resource.resource_name, std::move(changes)});
  }
  return changed;
}

}  // namespace faultline
