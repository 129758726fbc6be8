#include "harness/systems/kafka/spec/targets.h"

#include <algorithm>

#include "harness/faults/topology.h"

namespace faultline::harness {
namespace {

// Returns whether no fault of the scenario endangers data. Fault kinds before `mildest` are
// ignored, and a wipe counts only for a single broker.
bool none_breaks_promises(const Scenario& scenario, FaultKind mildest) {
  return std::none_of(scenario.faults.begin(), scenario.faults.end(), [&](const FaultSpec& fault) {
    const bool counts =
        fault.kind == FaultKind::wipe ? !is_cluster(scenario) : fault.kind >= mildest;
    return counts && endangers_data(scenario, fault.kind, fault);
  });
}

}  // namespace

std::optional<Target> parse_target(std::string_view text) {
  text = role_in(text);
  for (const auto& [word, kind] : target_words) {
    if (word.ends_with(' ') ? !text.starts_with(word) : text != word) continue;
    const std::string name(text.substr(word.size()));
    const bool is_replica = kind == Target::Kind::leader || kind == Target::Kind::follower ||
                            kind == Target::Kind::followers;
    return is_replica ? Target{.kind = kind, .partition = name} : Target{.kind = kind, .key = name};
  }
  return std::nullopt;
}

bool endangers_data(const Scenario& scenario, FaultKind kind, const FaultParameters& fault) {
  if (kind != FaultKind::wipe)
    return destroys_data(kind) &&
           (kind == FaultKind::lying_flush || !spec_of(scenario).spare_last_copy);
  const std::optional<Target> target = parse_target(fault.node);
  return !target || target->kind != Target::Kind::replaceable_broker;
}

bool may_lose_unsynced(FaultKind kind) {
  const bool is_of_disk = kind >= FaultKind::sync_error && kind <= FaultKind::lying_flush;
  const bool only_delays = kind == FaultKind::slow_disk || kind == FaultKind::disk_stall;
  return kind == FaultKind::power_loss || destroys_data(kind) || (is_of_disk && !only_delays);
}

bool may_lose_unsynced(const Scenario& scenario) {
  return std::ranges::any_of(scenario.faults,
                             [](const FaultSpec& fault) { return may_lose_unsynced(fault.kind); });
}

bool disks_keep_promises(const Scenario& scenario) {
  return none_breaks_promises(scenario, FaultKind::bit_rot);
}

bool has_wrong_clocks(const Scenario& scenario) {
  return std::ranges::any_of(scenario.faults, [](const FaultSpec& fault) {
    return fault.kind == FaultKind::clock_step || fault.kind == FaultKind::clock_drift ||
           fault.kind == FaultKind::clock_freeze;
  });
}

std::int32_t shortest_timer_percent(const Scenario& scenario) {
  std::int64_t ppm = 100'000;
  for (const FaultSpec& fault : scenario.faults) {
    if (fault.kind == FaultKind::clock_drift) ppm = std::max(ppm, fault.ppm->high);
  }
  return static_cast<std::int32_t>(100'000'000 / (1'000'000 + ppm));
}

bool metadata_keep_promises(const Scenario& scenario) {
  return none_breaks_promises(scenario, FaultKind::latent_sector_error);
}

}  // namespace faultline::harness
