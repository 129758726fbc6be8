#include "broker/server/handlers/settings/idle_settings.h"

#include "broker/config/stored_keys.h"

namespace faultline {
namespace {

constexpr TracePoint setting_without_effect{"node.setting_without_effect", TraceLevel::warning};

}  // namespace

void tell_if_idle(Trace& trace, metadata::ConfigScope scope, std::string_view resource,
                  std::string_view key) {
  using metadata::ConfigScope;
  std::string_view kind;
  if (scope == ConfigScope::topic) kind = "topic";
  if (scope == ConfigScope::group) kind = "group";
  if (scope == ConfigScope::broker) kind = "broker";
  if (kind.empty()) return;
  const std::string why = why_without_effect(scope, resource, key);
  if (why.empty()) return;
  trace.emit(setting_without_effect,
             {{kind, resource.empty() ? "all" : resource}, {"key", key}, {"why", why}});
}

}  // namespace faultline
