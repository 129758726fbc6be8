// Manages the cluster's feature levels. A level may be raised once every registered broker supports
// it, and is lowered only on request.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "broker/controller/controller.h"
#include "broker/metadata/topic_name.h"

namespace faultline::controller {

using metadata::FeatureRange;

namespace {

const FeatureRange* find(const std::vector<FeatureRange>& ranges, std::string_view name) {
  const auto found = std::find_if(ranges.begin(), ranges.end(),
                                  [&](const FeatureRange& range) { return range.name == name; });
  return found == ranges.end() ? nullptr : &*found;
}

// A broker that does not know a feature supports only level 0 (disabled).
bool knows(const std::vector<FeatureRange>& ranges, const FeatureUpdate& update) {
  const FeatureRange* range = find(ranges, update.name);
  return range == nullptr ? update.level == 0 : range->contains(update.level);
}

}  // namespace

void Controller::begin_features() {
  for (const FeatureRange& feature : config_.features) {
    if (feature.max > 0) decide(metadata::FeatureRecord{feature.name, feature.max});
  }
  if (level_of(image_, metadata::metadata_version) < metadata::metadata_version_of_security) return;
  for (const metadata::ScramRecord& user : config_.first_users) decide(user);
}

// Upgrades a cluster from an older release to the highest metadata.version that all registered
// brokers know. Each other feature is enabled together with the level that brings it. Later
// upgrades do not change that feature, because an operator may have lowered its level since.
void Controller::finish_upgrade() {
  const FeatureRange* own = find(config_.features, metadata::metadata_version);
  const std::int16_t before = level_of(image_, metadata::metadata_version);
  if (own == nullptr || before >= own->max || image_.brokers().empty()) return;

  std::int16_t known = own->max;
  for (const auto& [id, broker] : image_.brokers()) {
    const FeatureRange* range = find(broker.features, own->name);
    known = std::min(known, range == nullptr ? before : range->max);
  }
  if (known <= before) return;

  const bool coordinators_begin = before < metadata::metadata_version_of_coordinators;
  std::vector<FeatureUpdate> updates{{own->name, known, LevelChange::up}};
  for (const FeatureRange& feature : config_.features) {
    const std::int16_t since = feature.name == metadata::share_version
                                   ? metadata::metadata_version_of_shares
                                   : metadata::metadata_version_of_coordinators;
    if (before < since && since <= known && &feature != own)
      updates.push_back({feature.name, feature.max, LevelChange::up});
  }
  if (!update_features(updates, false) || !coordinators_begin) return;

  for (const std::string_view topic : {metadata::offsets_topic, metadata::transactions_topic}) {
    if (image_.topic(topic) != nullptr)
      decide(metadata::ConfigRecord{metadata::ConfigScope::topic, std::string(topic),
                                    "cleanup.policy", "compact"});
  }
}

Outcome<> Controller::check_level(const FeatureUpdate& update) const {
  const FeatureRange* known = find(config_.features, update.name);
  if (known == nullptr) {
    return ApiError(ErrorCode::invalid_update_version,
                    fmt::format("there is no feature '{}'", update.name));
  }
  if (!known->contains(update.level)) {
    return ApiError(ErrorCode::invalid_update_version,
                    fmt::format("{} has levels {} to {}, not {}", update.name, known->min,
                                known->max, update.level));
  }

  for (const auto& [id, broker] : image_.brokers()) {
    if (!knows(broker.features, update)) {
      return ApiError(
          ErrorCode::invalid_update_version,
          fmt::format("broker {} does not know level {} of {}", id, update.level, update.name));
    }
  }

  const std::int16_t level = level_of(image_, update.name);
  const bool other_way =
      update.allowed == LevelChange::up ? update.level < level : update.level > level;
  if (other_way) {
    return ApiError(ErrorCode::invalid_update_version,
                    fmt::format("{} is at level {}: level {} lies the other way", update.name,
                                level, update.level));
  }
  if (update.name == metadata::metadata_version && update.level < level) {
    return ApiError(
        ErrorCode::invalid_update_version,
        "metadata.version cannot be lowered: logs may hold what older programs cannot read");
  }
  return {};
}

Outcome<> Controller::update_features(const std::vector<FeatureUpdate>& updates,
                                      bool validate_only) {
  std::set<std::string_view> named;
  for (const FeatureUpdate& update : updates) {
    if (!named.insert(update.name).second) {
      return ApiError(ErrorCode::invalid_request,
                      fmt::format("the request names {} more than once", update.name));
    }
    TRY(check_level(update));
  }

  if (validate_only) return {};
  for (const FeatureUpdate& update : updates) {
    const std::int16_t level = level_of(image_, update.name);
    if (level != update.level) decide(metadata::FeatureRecord{update.name, update.level});
  }
  return {};
}

}  // namespace faultline::controller
