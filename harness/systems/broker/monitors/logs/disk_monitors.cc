#include "harness/systems/broker/monitors/logs/disk_monitors.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

namespace faultline::harness {
namespace {

constexpr Duration time_to_free_space = 5s;

}  // namespace

void DiskClaims::added(const BrokerHost& host) {
  DurabilityMonitor& disk = disks_.emplace_back(
      state_.run, host.node(), [this](checkers::Finding finding) { report({std::move(finding)}); });
  disk.is_unplugged = [&host](std::string_view path) { return host.is_unplugged(path); };
}

void DiskErasures::added(const BrokerHost& host) {
  if (state_.has_invariants) erasures_.watch(host.node());
}

// A removal that has failed waits for the next start, so this check has to follow one. A disk that
// damages files may have destroyed the evidence of a deletion, and the broker then has to keep the
// log.
void DiskErasures::after_power_loss() {
  const auto damages = [](const FaultSpec& fault) { return destroys_data(fault.kind); };
  if (!std::ranges::all_of(cluster_.hosts(), &BrokerHost::serves) ||
      std::ranges::any_of(state_.scenario.faults, damages))
    return;
  std::vector<LogErasureMonitor::Disks> brokers;
  for (const auto& host : cluster_.hosts()) {
    if (!host->lacks_directory()) brokers.push_back({host->node(), {"", host->second_root()}});
  }
  logs_.check_freed(brokers, after(state_.now(), time_to_free_space));
}

}  // namespace faultline::harness
