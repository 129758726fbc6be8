// DescribeConfigs: the effective settings, each with its source. Settings in the cluster's metadata
// override those that this broker was started with.
#include <algorithm>
#include <set>

#include "base/text.h"
#include "broker/config/config_sources.h"
#include "broker/config/group_config.h"
#include "broker/config/kafka_keys.h"
#include "broker/config/stored_keys.h"
#include "broker/metadata/topic_name.h"
#include "broker/server/handlers/handler.h"
#include "broker/server/handlers/settings/own_resources.h"

namespace faultline {
namespace {

// The protocol defines these numbers (see org.apache.kafka.common.config.ConfigResource and
// ConfigEntry).
constexpr auto topic_resource = static_cast<std::int8_t>(metadata::ConfigScope::topic);
constexpr auto broker_resource = static_cast<std::int8_t>(metadata::ConfigScope::broker);
constexpr auto group_resource = static_cast<std::int8_t>(metadata::ConfigScope::group);

using protocol::DescribeConfigsRequest;
using Description = protocol::DescribeConfigsResponse::Resource::Config;
using Values = std::vector<ConfigSources::Value>;

/// Describes the settings that a request asks for.
class Describer {
 public:
  Describer(const DescribeConfigsRequest& request, const DescribeConfigsRequest::Resource& resource)
      : request_(request), resource_(resource) {}

  /// For a topic default, `name` differs from the key's name, because brokers have their own names
  /// for topic defaults.
  template <class Config>
  void add(const ConfigKey<Config>& key, std::string_view name, const Values& values,
           bool read_only) {
    if (!is_wanted(name)) return;
    Description& description = descriptions_.emplace_back();
    description.name = std::string(name);
    description.value = values.front().text;
    description.read_only = read_only;
    description.config_source = static_cast<std::int8_t>(values.front().source);
    description.config_type = static_cast<std::int8_t>(key.type());

    if (request_.include_documentation)
      description.documentation =
          (key.has_effect ? "" : "No effect here. ") + std::string(key.documentation);
    if (!request_.include_synonyms) return;
    for (const ConfigSources::Value& value : values)
      description.synonyms.push_back(
          {value.key, value.text, static_cast<std::int8_t>(value.source)});
  }

  /// Adds a TLS or SASL setting that the broker was started with.
  void add_security(const std::string& name, const Secret& value) {
    if (!is_wanted(name)) return;
    const ConfigKey<SecuritySettings>& key = *find_security_key(name);
    const std::string shown = key.is_secret() ? "" : value.reveal();
    add(key, name, {{name, shown, ConfigSource::started_with}}, /*read_only=*/true);
    if (key.is_secret()) hide(name);
  }

  /// Hides the values of a setting that was added.
  void hide(std::string_view name) {
    const auto description = std::ranges::find(descriptions_, name, &Description::name);
    if (description == descriptions_.end()) return;
    description->is_sensitive = true;
    description->value.reset();
    for (auto& synonym : description->synonyms) synonym.value.reset();
  }

  /// Kafbat UI and its relatives read a broker's release from this key of Kafka 3. Without it, they
  /// assume Kafka 1.0, or take our metadata.version for one of Kafka's.
  void add_release() {
    const std::string name = "inter.broker.protocol.version";
    const ConfigKey<BrokerConfig> key{name, static_cast<std::string BrokerConfig::*>(nullptr),
                                      "The newest release of Kafka whose requests are all served."};
    add(key, name, {{name, "4.0", ConfigSource::built_in}}, /*read_only=*/true);
  }

  /// Adds a stored setting that is not in the broker's own table. Requires: is_known_key(name).
  void add_stored(const std::string& name, const std::string& value, ConfigSource source) {
    if (!is_wanted(name)) return;
    Description& description = descriptions_.emplace_back();
    description.name = name;
    description.is_sensitive =
        !listener_of_key(name).empty() || !class_of_broker_key(name)->is_dynamic;
    if (!description.is_sensitive) description.value = value;
    description.config_source = static_cast<std::int8_t>(source);
    const bool has_effect = source == ConfigSource::this_broker && is_store_of_listener(name);
    if (request_.include_documentation)
      description.documentation =
          has_effect ? find_security_key(name)->documentation : "No effect here.";
    if (request_.include_synonyms)
      description.synonyms.push_back({name, description.value, description.config_source});
  }

  void add_logger(const std::string& name, const std::string& level) {
    if (!is_wanted(name)) return;
    Description& description = descriptions_.emplace_back();
    description.name = name;
    description.value = level;
    description.config_source = static_cast<std::int8_t>(ConfigSource::logger);
  }

  std::vector<Description> take() { return std::move(descriptions_); }

 private:
  bool is_wanted(std::string_view name) const {
    const auto& wanted = resource_.configuration_keys;
    return !wanted || wanted->empty() || std::ranges::find(*wanted, name) != wanted->end();
  }

  const DescribeConfigsRequest& request_;
  const DescribeConfigsRequest::Resource& resource_;
  std::vector<Description> descriptions_;
};

Outcome<> describe_topic(Broker& broker, const std::string& name, Describer& describer) {
  if (broker.image().topic(name) == nullptr) {
    TRY(metadata::check_topic_name(name));
    return ApiError(ErrorCode::unknown_topic_or_partition, "no topic '" + name + "'");
  }
  const ConfigSources sources(broker.config(), broker.image());
  const metadata::ConfigValues& overrides =
      broker.image().config(metadata::ConfigScope::topic, name);
  for (const auto& key : topic_config_table().keys())
    describer.add(key, key.name, sources.of_topic_key(key, overrides), /*read_only=*/false);
  return {};
}

/// Returns the topic setting whose default is set by `alias`. Returns nullptr if the alias uses a
/// different unit, as log.retention.hours does. In that case, another alias of the same setting is
/// described.
const ConfigKey<TopicConfig>* key_of(const TopicDefaultKey& alias) {
  return alias.scale == 1 ? topic_config_table().find(alias.topic_key) : nullptr;
}

/// Describes the stored settings that are not in the broker's own table, and returns their keys. It
/// leaves out those that only seem to be in force. An empty `id` selects the cluster-wide defaults.
std::set<std::string> describe_stored(Broker& broker, const std::string& id, Describer& describer) {
  std::set<std::string> described;
  for (const std::string& resource : {id, std::string()}) {
    for (const auto& [key, value] :
         broker.image().config(metadata::ConfigScope::broker, resource)) {
      if (broker_key_has_effect(key).has_value() ||
          is_stored_in_vain(broker.config(), resource, key, value))
        continue;
      if (described.insert(key).second)
        describer.add_stored(
            key, value, resource.empty() ? ConfigSource::all_brokers : ConfigSource::this_broker);
    }
  }
  return described;
}

Outcome<> describe_broker(Broker& broker, const std::string& name, Describer& describer) {
  const ConfigSources sources(broker.config(), broker.image());
  const bool all_brokers = name.empty();
  if (!all_brokers) TRY(check_is_this_broker(broker, name));

  for (const TopicDefaultKey& alias : topic_default_keys()) {
    const ConfigKey<TopicConfig>* key = key_of(alias);
    if (key == nullptr) continue;
    if (!all_brokers) {
      describer.add(*key, alias.broker_key, sources.of_default(*key), /*read_only=*/false);
    } else if (const auto value = sources.of_all_brokers(*key)) {
      describer.add(*key, alias.broker_key, {*value}, /*read_only=*/false);
    }
  }

  for (const auto& key : broker_config_table().keys()) {
    if (!all_brokers) {
      describer.add(key, key.name, sources.of_broker_key(key), /*read_only=*/!key.is_dynamic);
    } else if (const auto value = sources.of_all_brokers(key)) {
      describer.add(key, key.name, {*value}, /*read_only=*/false);
    }
  }

  const std::set<std::string> stored = describe_stored(broker, name, describer);
  for (const auto& [key, value] : broker.config().security.values()) {
    if (!all_brokers && !stored.contains(key)) describer.add_security(key, value);
  }

  if (!all_brokers) {
    if (!stored.contains("inter.broker.protocol.version")) describer.add_release();
    for (const std::string& key : broker.config().provided_keys) describer.hide(in_lower_case(key));
  }
  return {};
}

Outcome<> describe_group(Broker& broker, const std::string& name, Describer& describer) {
  if (name.empty()) return ApiError(ErrorCode::invalid_request, "the group id is empty");
  const ConfigSources sources(broker.config(), broker.image());
  const metadata::ConfigValues& overrides =
      broker.image().config(metadata::ConfigScope::group, name);
  for (const auto& key : group_config_table().keys()) {
    Values values;  // A setting that has no effect has no default.
    const std::string key_name(key.name);
    if (const auto* preset = broker_config_table().find("group." + key_name)) {
      values = sources.of_broker_key(*preset);
    } else if (key.has_effect) {
      values.push_back({key_name, group_config_table().get({}, key), ConfigSource::built_in});
    }
    if (const auto own = overrides.find(key.name); own != overrides.end())
      values.insert(values.begin(), {own->first, own->second, ConfigSource::group});
    if (!values.empty()) describer.add(key, key.name, values, /*read_only=*/false);
  }
  return {};
}

Outcome<> describe_loggers(Broker& broker, const std::string& name, Describer& describer) {
  TRY(check_is_this_broker(broker, name));
  for (const auto& [logger, level] : broker.loggers().levels()) describer.add_logger(logger, level);
  return {};
}

Outcome<> describe(Broker& broker, const DescribeConfigsRequest::Resource& resource,
                   Describer& describer) {
  if (resource.resource_type == topic_resource)
    return describe_topic(broker, resource.resource_name, describer);
  if (resource.resource_type == broker_resource)
    return describe_broker(broker, resource.resource_name, describer);
  if (resource.resource_type == group_resource)
    return describe_group(broker, resource.resource_name, describer);
  if (resource.resource_type == logger_resource)
    return describe_loggers(broker, resource.resource_name, describer);
  return ApiError(ErrorCode::invalid_request, "unknown kind of resource");
}

}  // namespace

protocol::DescribeConfigsResponse handle(HandlerContext context,
                                         const DescribeConfigsRequest& request) {
  protocol::DescribeConfigsResponse response;
  // A resource that is named twice is described once, because a description is far larger than a
  // name.
  std::set<std::pair<std::int8_t, std::string_view>> responded;
  for (const auto& resource : request.resources) {
    maybe_yield();
    if (!responded.emplace(resource.resource_type, resource.resource_name).second) continue;

    auto& result_entry = response.results.emplace_back();
    result_entry.resource_type = resource.resource_type;
    result_entry.resource_name = resource.resource_name;
    Describer describer(request, resource);
    if (const Outcome<> described = describe(context.broker, resource, describer)) {
      result_entry.configs = describer.take();
    } else {
      result_entry.error_code = described.error().code;
      result_entry.error_message = described.error().message;
    }
  }
  return response;
}

}  // namespace faultline
