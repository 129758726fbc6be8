#include "checkers/invariants/observed/metadata_agreement.h"

#include <array>
#include <string_view>

#include "base/check.h"
#include "checkers/rules.h"

namespace faultline::checkers {
namespace {

using ToldKind = MetadataAgreement::Kind;
using ToldItems = std::map<MetadataAgreement::Item, MetadataAgreement::NodesByValue>;

template <class Ids>
std::string told_ids(const Ids& ids) {
  std::string text;
  for (const std::int32_t id : ids) text += (text.empty() ? "" : ", ") + std::to_string(id);
  return "[" + text + "]";
}

std::string told_text(const ToldMetadata::Partition& partition) {
  return "leader " + std::to_string(partition.leader) + " in epoch " +
         std::to_string(partition.leader_epoch) + ", replicas " + told_ids(partition.replicas) +
         ", ISR " + told_ids(partition.isr);
}

// Calls `visit` with each key that any of the holders has, each holder's node, and its value for
// that key or null.
template <class Holder, class Map, class Visit>
void visit_told(const std::vector<std::pair<std::string, const Holder*>>& holders,
                Map Holder::* member, Visit visit) {
  std::set<typename Map::key_type> keys;
  for (const auto& [node, holder] : holders) {
    for (const auto& [key, value] : holder->*member) keys.insert(key);
  }
  for (const auto& key : keys) {
    for (const auto& [node, holder] : holders) {
      const auto found = (holder->*member).find(key);
      visit(key, node, found == (holder->*member).end() ? nullptr : &found->second);
    }
  }
}

// The contents of a topic are compared only among the nodes that have it.
ToldItems told_items(std::span<const ToldMetadata> round) {
  ToldItems items;
  std::vector<std::pair<std::string, const ToldMetadata*>> nodes;
  for (const ToldMetadata& told : round) {
    nodes.emplace_back(told.node, &told);
    items[{ToldKind::brokers, "the list of brokers"}][told_ids(told.brokers)].push_back(told.node);
  }
  visit_told(nodes, &ToldMetadata::features, [&](auto& name, auto& node, const auto* level) {
    items[{ToldKind::feature, "the feature " + name}]
         ["at level " + std::to_string(level == nullptr ? 0 : *level)]
             .push_back(node);
  });

  std::map<std::string, std::vector<std::pair<std::string, const ToldMetadata::Topic*>>> topics;
  visit_told(nodes, &ToldMetadata::topics, [&](auto& key, auto& node, const auto* topic) {
    const std::string name = "the topic " + key.first + " (id " + key.second + ")";
    items[{ToldKind::topic, name}][topic == nullptr ? "absent" : "present"].push_back(node);
    if (topic != nullptr) topics[name].emplace_back(node, topic);
  });
  for (const auto& [name, holders] : topics) {
    visit_told(holders, &ToldMetadata::Topic::partitions, [&](auto index, auto& node, auto* one) {
      items[{ToldKind::partition, "partition " + std::to_string(index) + " of " + name}]
           [one == nullptr ? "absent" : told_text(*one)]
               .push_back(node);
    });
    visit_told(holders, &ToldMetadata::Topic::settings, [&](auto& key, auto& node, auto* value) {
      items[{ToldKind::setting, key + " of " + name}]
           [value == nullptr ? "not set" : "'" + *value + "'"]
               .push_back(node);
    });
  }
  return items;
}

}  // namespace

void MetadataAgreement::observe(std::span<const ToldMetadata> round) {
  ToldItems items = told_items(round);
  std::erase_if(items, [this](const auto& item) {
    return item.second.size() == 1 || (rounds_ > 0 && !differences_.contains(item.first));
  });
  differences_ = std::move(items);
  ++rounds_;
}

Finding MetadataAgreement::finding(const std::string& lasted) const {
  ENSURE(!differences_.empty());
  constexpr auto variants =
      std::to_array<std::string_view>({"topic", "feature", "brokers", "partition", "setting"});
  const auto& [item, values] = *differences_.begin();

  std::string sides;
  for (const auto& [value, nodes] : values) {
    sides += (sides.empty() ? "" : ", but ") + value + " on ";
    for (const std::string& node : nodes) sides += (&node == nodes.data() ? "" : " and ") + node;
  }
  if (differences_.size() > 1)
    sides += "; " + std::to_string(differences_.size()) + " items differ in all";
  return {.anomaly = std::string(anomaly::metadata_differ),
          .sentence = say("{}, {} is {}", lasted, item.second, sides),
          .variant = std::string(variants.at(static_cast<std::size_t>(item.first)))};
}

}  // namespace faultline::checkers
