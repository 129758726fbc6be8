#include "harness/shrink/needs.h"

#include <fmt/format.h>

#include <string_view>

#include "harness/faults/targets.h"
#include "harness/faults/words.h"
#include "harness/scenario/enum_names.h"

namespace faultline::harness {
namespace {

constexpr std::string_view allows_unclean_election = "unclean.leader.election.enable";

using harness::in_seconds;
using harness::spoken;

std::string node_text(const std::string& node) {
  const std::optional<harness::Target> target = harness::parse_target(node);
  return target && !target->many() ? "the " + node : node;
}

template <class Client>
void add_clients(std::vector<std::string>& needs, std::string_view kind, const std::vector<Client>& clients) {
  for (const Client& client : clients) {
    needs.push_back(client.count == 1 ? fmt::format("{} {}", kind, client.name)
                                      : fmt::format("{}s {}-0 to {}-{}", kind, client.name, client.name, client.count - 1));
  }
}

}  // namespace

std::string fault_text(const harness::FaultSpec& fault) {
  const harness::FaultInfo& info = harness::info_of(fault.kind);
  const bool is_cut = fault.kind == harness::FaultKind::partition;  // a partition alone is one of a topic
  std::string text = is_cut ? "network partition" : spoken(info.name);
  const bool of_all = fault.kind == harness::FaultKind::split || fault.kind == harness::FaultKind::swizzle;
  if (info.takes_peer) {
    text += fmt::format(" between {} and {}", node_text(fault.node), harness::peer_text(fault.peer));
  } else if (!of_all) {
    text += " of " + node_text(fault.node);
  }
  text += fault.when.empty() ? " at " : fmt::format(" at the first {} after ", fault.when);
  text += in_seconds(fault.at.low);
  return fault.lasts ? text + " for " + in_seconds(fault.lasts->low) : text;
}

std::string setting_text(const Setting& setting) {
  if (setting.key == allows_unclean_election && setting.value == "true") return "unclean election";
  if (setting.key == "bug") return "bug " + setting.value;
  if (setting.value == "true") return spoken(setting.key);
  const std::string text = setting.key + "=" + setting.value;
  const bool is_known_by_its_key = setting.owner.empty() || setting.owner.ends_with("config");
  return is_known_by_its_key ? text : text + " of " + setting.owner;
}

std::vector<std::string> needs_of(const harness::Scenario& scenario) {
  std::vector<std::string> needs;
  for (const harness::FaultSpec& fault : scenario.faults) needs.push_back(fault_text(fault));
  for (const Setting& setting : settings_of(scenario)) needs.push_back(setting_text(setting));
  add_clients(needs, "producer", scenario.producers);
  add_clients(needs, "consumer", scenario.consumers);
  add_clients(needs, "admin", scenario.admins);
  add_clients(needs, "group member", scenario.groups);
  add_clients(needs, "pipeline member", scenario.pipelines);
  for (const harness::Topic& topic : scenario.topics) {
    if (topic.partitions.low > 1) {
      needs.push_back(fmt::format("{} partitions of {}", topic.partitions.low, topic.name));
    } else if (scenario.topics.size() > 1) {
      needs.push_back("topic " + topic.name);
    }
  }
  if (scenario.cluster.brokers.low > 1) needs.push_back(fmt::format("{} brokers", scenario.cluster.brokers.low));
  if (scenario.cluster.dedicated_controllers.high && harness::voter_names(scenario).size() > 1) {
    needs.push_back(fmt::format("{} controllers", harness::voter_names(scenario).size()));
  }
  return needs;
}

}  // namespace faultline::harness
