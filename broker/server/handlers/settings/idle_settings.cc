#include "broker/server/handlers/settings/idle_settings.h"

#include "broker/config/group_config.h"
#include "broker/config/topic_config.h"

namespace faultline {
namespace {

constexpr TracePoint setting_without_effect{"node.setting_without_effect", TraceLevel::warning};

template <class Config>
bool has_no_effect_in(const ConfigTable<Config>& table, std::string_view name) {
  const ConfigKey<Config>* key = table.find(name);
  return key != nullptr && !key->has_effect;
}

}  // namespace

void tell_if_idle(Trace& trace, metadata::ConfigScope scope, std::string_view resource,
                  std::string_view key) {
  using metadata::ConfigScope;
  const auto tell = [&](std::string_view kind) {
    trace.emit(setting_without_effect, {{kind, resource.empty() ? "all" : resource},
                                        {"key", key},
                                        {"why", "it is accepted, and has no effect here"}});
  };
  if (scope == ConfigScope::topic && has_no_effect_in(topic_config_table(), key)) tell("topic");
  if (scope == ConfigScope::group && has_no_effect_in(group_config_table(), key)) tell("group");
  if (scope == ConfigScope::broker && !resource.empty() && is_store_of_listener(key)) return;
  if (scope == ConfigScope::broker && !broker_key_has_effect(key).value_or(false)) tell("broker");
}

}  // namespace faultline
