#include "harness/scenario/rolls.h"

#include <algorithm>
#include <string_view>

#include "harness/faults/topology.h"

namespace faultline::harness {
namespace {

constexpr std::string_view roll_step_mark = "@each-server-";

}  // namespace

std::string id_of_roll_step(const std::string& family, std::int64_t turn) {
  return family + std::string(roll_step_mark) + std::to_string(turn);
}

std::optional<std::string> roll_of(const FaultSpec& fault) {
  const std::size_t mark = fault.id.rfind(roll_step_mark);
  if (mark == std::string::npos) return std::nullopt;
  return fault.id.substr(0, mark);
}

std::map<std::string, std::size_t> unfinished_rolls(
    const Scenario& sampled, const std::vector<std::string>& effective_faults) {
  std::map<std::string, std::size_t> hits;
  for (const FaultSpec& fault : sampled.faults) {
    if (const std::optional<std::string> family = roll_of(fault))
      hits[*family] += std::ranges::count(effective_faults, fault.id) > 0 ? 1U : 0U;
  }
  if (hits.empty()) return hits;
  const std::size_t servers = topology_of(sampled).servers.size();
  std::erase_if(hits, [&](const auto& roll) { return roll.second >= servers; });
  return hits;
}

}  // namespace faultline::harness
