#include "harness/systems/kafka/spec/topic_settings.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "broker/metadata/topic_name.h"
#include "checkers/rules.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/spec/tolerance.h"

namespace faultline::harness {

namespace {

// The settings of one topic. It finds the topic's table once, for any number of keys.
class StatedTopic {
 public:
  StatedTopic(const Scenario& scenario, std::string_view name, const MadeSettings* made = nullptr)
      : scenario_(scenario), spec_(spec_of(scenario)), name_(name), made_(made) {
    const auto own = std::ranges::find(spec_.topics, name, &Topic::name);
    if (own != spec_.topics.end()) own_ = &*own;
  }

  std::string_view at_creation(std::string_view key, std::string_view broker_key,
                               std::string_view standard) const {
    if (own_ != nullptr) {
      if (const auto own = own_->config.find(key); own != own_->config.end())
        return own->second.text;
    }
    const auto common = spec_.cluster.config.find(broker_key);
    if (common != spec_.cluster.config.end()) return common->second.text;
    for (const auto& [name, value] : server_defaults(scenario_)) {
      if (name == broker_key) return value;
    }
    return standard;
  }

  std::vector<std::string_view> values(std::string_view key, std::string_view broker_key,
                                       std::string_view standard) const {
    if (made_ != nullptr) {
      if (const auto own = made_->find(std::string(key)); own != made_->end()) return {own->second};
    }

    std::vector<std::string_view> all{at_creation(key, broker_key, standard)};
    const auto add = [&](const ConfigMap& settings, std::string_view name) {
      if (const auto found = settings.find(name); found != settings.end())
        all.push_back(found->second.text);
    };
    const bool follows_brokers = own_ == nullptr || !own_->config.contains(key);
    if (follows_brokers) add(spec_.cluster.first_config, broker_key);
    for (const TimedAction& action : spec_.actions) {
      if (action.topic == name_) add(action.config, key);
      if (action.topic.empty() && follows_brokers) add(action.config, broker_key);
    }
    return all;
  }

  std::int64_t batch_limit() const {
    return std::min(lowest("max.message.bytes", "message.max.bytes", ""),
                    lowest("segment.bytes", "log.segment.bytes", ""));
  }

  std::int64_t message_limit() const {
    return lowest("max.message.bytes", "message.max.bytes", "1048588");
  }

  // A test's topic may have had a different flush.messages value earlier.
  bool syncs() const {
    return (made_ == nullptr || !made_->contains("flush.messages")) &&
           std::ranges::all_of(values("flush.messages", "log.flush.interval.messages", "1"),
                               [](std::string_view value) { return value == "1"; });
  }

  std::int32_t min_insync_replicas() const {
    if (name_ == metadata::transactions_topic) {
      constexpr std::string_view key = "transaction.state.log.min.isr";
      const auto minimum = static_cast<std::int32_t>(server_range(scenario_, key).low);
      if (spec_.cluster.config.contains(key)) return minimum;
      return std::min(minimum, static_cast<std::int32_t>(replication_of(scenario_, Topic())));
    }

    std::int32_t least = INT32_MAX;
    for (const std::string_view value : values("min.insync.replicas", "min.insync.replicas", "1"))
      least = std::min(least, integer_value<std::int32_t>(value).value_or(1));
    return least;
  }

  bool compacts() const {
    if (name_ == metadata::offsets_topic || name_ == metadata::transactions_topic) return true;
    return std::ranges::any_of(values("cleanup.policy", "log.cleanup.policy", "delete"),
                               [](std::string_view value) { return value.contains("compact"); });
  }

  ResolvedTopic resolve() const {
    constexpr std::string_view stamps = "message.timestamp.type";
    constexpr std::string_view broker_stamps = "log.message.timestamp.type";
    const bool deletes =
        !std::ranges::all_of(values("cleanup.policy", "log.cleanup.policy", "delete"),
                             [](std::string_view policy) { return policy == "compact"; });
    return {.partitions = own_ == nullptr ? 0 : static_cast<std::int32_t>(own_->partitions.high),
            .first_partitions =
                own_ == nullptr ? 0 : static_cast<std::int32_t>(first_partitions_of(*own_)),
            .grows_at = own_ == nullptr ? std::nullopt : own_->grows_at,
            .syncs = syncs(),
            .min_insync_replicas = min_insync_replicas(),
            .allows_unclean_election = allows_unclean_election(),
            .may_lose_committed = may_lose_committed(),
            .compacts = compacts(),
            .has_transactions = has_transactions(scenario_, name_),
            .has_append_time =
                std::ranges::contains(values(stamps, broker_stamps, "CreateTime"), "LogAppendTime"),
            .has_create_time =
                std::ranges::contains(values(stamps, broker_stamps, "CreateTime"), "CreateTime"),
            .batch_limit = batch_limit(),
            .message_limit = message_limit(),
            .retention_age = deletes ? retention_age() : std::nullopt,
            .retention_bytes = deletes ? retention_bytes() : std::nullopt};
  }

 private:
  std::int64_t lowest(std::string_view key, std::string_view broker_key,
                      std::string_view standard) const {
    std::int64_t limit = INT64_MAX;
    for (const std::string_view text : values(key, broker_key, standard))
      limit = std::min(limit, integer_value<std::int64_t>(text).value_or(limit));
    return limit;
  }

  bool allows_unclean_election() const {
    constexpr std::string_view key = "unclean.leader.election.enable";
    const auto forces_it = [&](const TimedAction& action) {
      return action.kind == ActionKind::unclean_leader && partition_of(action).topic == name_;
    };
    return std::ranges::contains(values(key, key, "false"), "true") ||
           std::ranges::any_of(spec_.actions, forces_it);
  }

  bool may_lose_committed() const {
    if (allows_unclean_election() || tolerates(scenario_, checkers::anomaly::lost_write))
      return true;
    // A topic that is made again begins at offset 0, and ListOffsets does not say which it means.
    if (any_admin_does(scenario_, AdminAction::recreate_topic) &&
        !metadata::is_internal_topic(name_))
      return true;
    if (!syncs() && may_lose_unsynced(scenario_)) return true;
    return std::ranges::any_of(scenario_.faults, [&](const FaultSpec& fault) {
      return endangers_data(scenario_, fault.kind, fault);
    });
  }

  // Returns the strictest limit that the key has during the run, or -1 if it only has none.
  std::optional<std::int64_t> strictest(std::string_view key, std::string_view broker_key) const {
    std::optional<std::int64_t> limit;
    for (const std::string_view text : values(key, broker_key, "")) {
      const std::optional<std::int64_t> value = integer_value<std::int64_t>(text);
      if (value && (limit.value_or(-1) < 0 || (*value >= 0 && *value < *limit))) limit = value;
    }
    return limit;
  }

  std::optional<std::int64_t> retention_bytes() const {
    const std::optional<std::int64_t> bytes = strictest("retention.bytes", "log.retention.bytes");
    return bytes >= 0 ? bytes : std::nullopt;
  }

  std::optional<Duration> retention_age() const {
    const std::pair<std::string_view, Duration> keys[] = {
        {"log.retention.ms", 1ms}, {"log.retention.minutes", 1min}, {"log.retention.hours", 1h}};
    std::optional<Duration> age;
    for (const auto& [key, unit] : keys) {
      const std::optional<std::int64_t> count = strictest("retention.ms", key);
      if (!count) continue;
      if (*count >= 0 && *count <= Duration::max() / unit)
        age = std::min<Duration>(*count * unit, age.value_or(Duration::max()));
      // A key overrides the coarser ones only if it is in force from the start.
      if (!at_creation("retention.ms", key, "").empty()) break;
    }
    return age;
  }

  const Scenario& scenario_;
  const KafkaSpec& spec_;
  const std::string_view name_;
  const MadeSettings* const made_;
  const Topic* own_ = nullptr;
};

}  // namespace

std::string_view topic_setting(const Scenario& scenario, std::string_view topic,
                               std::string_view key, std::string_view broker_key,
                               std::string_view standard) {
  return StatedTopic(scenario, topic).at_creation(key, broker_key, standard);
}

std::vector<std::string_view> topic_values(const Scenario& scenario, std::string_view topic,
                                           std::string_view key, std::string_view broker_key,
                                           std::string_view standard, const MadeSettings* made) {
  return StatedTopic(scenario, topic, made).values(key, broker_key, standard);
}

std::int64_t batch_limit(const Scenario& scenario, std::string_view topic) {
  return StatedTopic(scenario, topic).batch_limit();
}

std::int64_t message_limit(const Scenario& scenario, std::string_view topic) {
  return StatedTopic(scenario, topic).message_limit();
}

bool syncs(const Scenario& scenario, std::string_view topic) {
  return StatedTopic(scenario, topic).syncs();
}

std::int32_t min_insync_replicas(const Scenario& scenario, std::string_view topic) {
  return StatedTopic(scenario, topic).min_insync_replicas();
}

bool minimum_may_change(const Scenario& scenario) {
  const auto alters = [](const Admin& admin) {
    return std::ranges::count(admin.actions, AdminAction::alter_config) > 0;
  };
  const auto sets_it = [](const TimedAction& action) {
    return action.config.contains("min.insync.replicas");
  };
  return std::ranges::any_of(spec_of(scenario).admins, alters) ||
         std::ranges::any_of(spec_of(scenario).actions, sets_it);
}

bool compacts(const Scenario& scenario, std::string_view topic) {
  return StatedTopic(scenario, topic).compacts();
}

ResolvedTopic resolve_topic(const Scenario& scenario, std::string_view topic,
                            const MadeSettings* made) {
  return StatedTopic(scenario, topic, made).resolve();
}

}  // namespace faultline::harness
