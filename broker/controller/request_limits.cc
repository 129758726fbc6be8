// Limits the work that one client request may cause in the controller. A request is decided in one
// step, and becomes one entry of the metadata log.
#include <fmt/format.h>

#include "broker/controller/controller.h"

namespace faultline::controller {
namespace {

// The unit of effort is the creation of one partition. Kafka has the same limit.
constexpr std::size_t effort_max = 10'000;
// An invalid setting is expensive, because the controller searches for the key that the client may
// have meant.
constexpr std::size_t effort_of_bad_setting = 100;
constexpr std::size_t value_bytes_per_effort = 128;
// The last step of a request may write each partition once more, which is at most half of
// MetadataLimits::weight.
constexpr std::int64_t decided_bytes_max = 4 << 20;

/// Returns whether `edit` needs a higher metadata.version than the cluster has.
bool needs_upgrade(const metadata::ClusterImage& image, metadata::ConfigScope scope,
                   const ConfigEdit& edit) {
  if (level_of(image, metadata::metadata_version) >= metadata::metadata_version_of_coordinators)
    return false;
  return scope == metadata::ConfigScope::group ||
         (edit.key.ends_with("cleanup.policy") && edit.value && edit.value != "delete");
}

}  // namespace

/// Charges `effort` to the current request, or fails if the request would exceed its limits.
Outcome<> Controller::spend(std::size_t effort) {
  if (effort_ + effort > effort_max || decided_bytes_ > decided_bytes_max) {
    return ApiError(
        ErrorCode::policy_violation,
        fmt::format(
            "one request makes at most {} partitions or changes: ask for the others in another one",
            effort_max));
  }
  effort_ += effort;
  return {};
}

Outcome<> Controller::check_settings(metadata::ConfigScope scope,
                                     const std::vector<ConfigEdit>& edits,
                                     const metadata::ConfigValues& before,
                                     const metadata::ConfigValues& wanted) {
  const auto check = [&]() -> Outcome<> {
    for (const ConfigEdit& edit : edits) {
      // MirrorMaker 2 deletes each key that has its default at the source, which may know other
      // keys. But a broker's key may be set in its file, where a deletion would leave it in force.
      if (scope == metadata::ConfigScope::broker && !edit.value && !before.contains(edit.key))
        TRY(config_.check_config_key(scope, edit.key));
      if (needs_upgrade(image_, scope, edit))
        return ApiError(
            ErrorCode::invalid_config,
            "groups, transactions and compaction begin when all registered brokers are upgraded");
      if (!edit.value || edit.value->size() <= config_.limits.config_value_bytes) continue;
      return ApiError(ErrorCode::invalid_config,
                      fmt::format("{}: a value of {} bytes; max.config.value.bytes is {}", edit.key,
                                  edit.value->size(), config_.limits.config_value_bytes));
    }
    return config_.check_config(scope, wanted);
  };

  Outcome<> legal = check();
  for (const auto& [key, value] : wanted) effort_ += value.size() / value_bytes_per_effort;
  if (!legal) effort_ += effort_of_bad_setting;
  return legal;
}

}  // namespace faultline::controller
