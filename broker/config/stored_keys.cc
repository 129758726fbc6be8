#include "broker/config/stored_keys.h"

#include "broker/config/group_config.h"
#include "broker/config/kafka_keys.h"
#include "broker/config/listeners.h"

namespace faultline {
namespace {

constexpr std::string_view no_such_key = "there is no such key";

template <class Config>
std::string why_idle_in(const ConfigTable<Config>& table, std::string_view name) {
  const ConfigKey<Config>* key = table.find(name);
  if (key == nullptr) return std::string(no_such_key);
  return key->has_effect ? "" : std::string(key->documentation);
}

/// Returns why the applied `key` cannot be changed by a request, or an empty text if it can.
std::string why_not_stored(std::string_view broker, std::string_view key, const KeyClass& known) {
  const std::string name(key);
  const bool is_store =
      is_store_of_listener(key) || is_store_of_listener("listener.name.a." + name);
  if (is_store && (broker.empty() || !known.is_dynamic))
    return name + " can be changed only for one broker, and with listener.name.NAME. in front";
  if (known.is_dynamic) return {};
  return name +
         " cannot be changed while the broker runs: set it in the broker's file, and restart it";
}

}  // namespace

Result<> check_stored_key(std::string_view broker, std::string_view key, std::string_view value) {
  constexpr std::size_t key_bytes_max = 256;
  if (key.size() > key_bytes_max)
    return Error(Errc::invalid_argument, "the key of a setting is too long");
  const std::string why = why_not_stored(broker, key, TRY(accepted_class(key, value)));
  if (why.empty()) return {};
  return Error(Errc::invalid_argument, why);
}

Result<> check_listener_of_store(const BrokerConfig& config, std::string_view key) {
  if (!is_store_of_listener(key)) return {};
  std::vector<std::string> names;
  if (!config.is_alone()) names.push_back(controller_listener_name(config));
  if (config.has_broker_role()) {
    for (const ListenerConfig& listener : TRY(client_listeners(config)))
      names.push_back(listener.name);
  }
  for (const std::string& name : names) {
    const bool has_tls = protocol::uses_tls(TRY(security_protocol_of(config, name)));
    if (has_tls && in_lower_case(name) == listener_of_key(key)) return {};
  }
  return Error(Errc::invalid_argument,
               std::string(key) +
                   ": this broker has no such listener with TLS. Write the name of a "
                   "listener in lower case");
}

bool is_stored_in_vain(const BrokerConfig& config, std::string_view broker, std::string_view key,
                       std::string_view value) {
  const std::optional<KeyClass> known = class_of_broker_key(key);
  if (!known) return true;
  if (known->effect == KeyEffect::harmless) return false;
  if (known->effect == KeyEffect::refused) return !known->foreign->is_usual(value);
  return !why_not_stored(broker, key, *known).empty() || !check_listener_of_store(config, key);
}

std::string why_without_effect(metadata::ConfigScope scope, std::string_view resource,
                               std::string_view key) {
  if (scope == metadata::ConfigScope::topic) return why_idle_in(topic_config_table(), key);
  if (scope == metadata::ConfigScope::group) return why_idle_in(group_config_table(), key);
  const std::optional<KeyClass> known = class_of_broker_key(key);
  if (!known) return std::string(no_such_key);
  if (known->effect != KeyEffect::applied) return std::string(known->reason);
  return why_not_stored(resource, key, *known);
}

}  // namespace faultline
