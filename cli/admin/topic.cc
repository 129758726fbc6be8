#include "cli/admin/topic.h"

#include <fmt/core.h>
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "broker/client/admin/visibility.h"
#include "cli/admin/admin_command.h"
#include "cli/admin/removed_settings.h"
#include "cli/admin/topic_compaction.h"
#include "cli/common/json_with_names.h"
#include "cli/common/print_line.h"

namespace faultline::cli {
namespace {

using namespace client;
using nlohmann::ordered_json;

class TopicCommand {
 public:
  TopicCommand(const Administration& cluster, const TopicOptions& options)
      : cluster_(cluster), options_(options), admin_(cluster.admin) {}

  ClientResult<> run() {
    switch (options_.action) {
      case TopicOptions::Action::create: return create();
      case TopicOptions::Action::list: return list();
      case TopicOptions::Action::describe: return describe();
      case TopicOptions::Action::remove: return remove();
      case TopicOptions::Action::alter: return alter();
      case TopicOptions::Action::grow: return grow();
      case TopicOptions::Action::compaction:
        return print_compaction(cluster_, options_.topic, options_.json);
    }
    return {};
  }

 private:
  Time deadline() const { return cluster_.deadline(); }

  ClientResult<> create() {
    NewTopic topic{options_.topic, options_.partitions, options_.replication_factor, {}};
    for (const std::string& text : options_.configs) topic.configs.insert(TRY(parse_setting(text)));
    TRY(admin_.create_topic(topic, deadline()));
    fmt::print("created {}\n", options_.topic);
    return {};
  }

  ClientResult<> list() {
    ordered_json json = ordered_json::array();
    const TopicListing listing = TRY(list_visible_topics(admin_.cluster(), deadline()));
    for (const auto& [name, topic] : listing.topics) {
      if (!options_.json) fmt::print("{}\t{}\n", name, topic.partitions.size());
      json.push_back(
          {{"topic", name}, {"id", to_string(topic.id)}, {"partitions", topic.partitions.size()}});
    }
    if (options_.json) fmt::print("{}\n", json_with_names(json, 2));
    note_if_incomplete(listing.completeness);
    return {};
  }

  ClientResult<> describe() {
    const TopicState state = TRY(admin_.topic_state(options_.topic, deadline()));
    const std::vector<client::ConfigEntry> configs =
        TRY(admin_.describe_configs({ResourceType::topic, options_.topic}, deadline()));
    if (options_.json) {
      print_json(state, configs);
    } else {
      print(state, configs);
    }
    return {};
  }

  void print(const TopicState& state, const std::vector<client::ConfigEntry>& configs) {
    const TopicMetadata& topic = state.metadata;
    fmt::print("topic {} id {} partitions {}\n", options_.topic, to_string(topic.id),
               topic.partitions.size());
    for (const auto& [index, partition] : topic.partitions) {
      const auto offsets = state.offsets.find(index);
      fmt::print("  partition {} leader {} epoch {} replicas {} isr {} offsets {}\n", index,
                 partition.leader, partition.leader_epoch, fmt::join(partition.replicas, ","),
                 fmt::join(partition.isr, ","),
                 offsets == state.offsets.end()
                     ? "?..?"
                     : fmt::format("{}..{}", offsets->second.start, offsets->second.end));
    }

    for (const client::ConfigEntry& entry : configs) {
      print_line(stdout, "  {}={}{}", entry.name,
                 entry.sensitive ? "(hidden)" : entry.value.value_or("(none)"),
                 entry.is_default ? "" : " *");
    }
  }

  void print_json(const TopicState& state, const std::vector<client::ConfigEntry>& configs) {
    const TopicMetadata& topic = state.metadata;
    ordered_json json{
        {"topic", options_.topic}, {"id", to_string(topic.id)}, {"internal", topic.is_internal}};
    for (const auto& [index, partition] : topic.partitions) {
      const auto offsets = state.offsets.find(index);
      const bool known = offsets != state.offsets.end();
      json["partitions"].push_back(
          {{"partition", index},
           {"leader", partition.leader},
           {"epoch", partition.leader_epoch},
           {"replicas", partition.replicas},
           {"isr", partition.isr},
           {"offline", partition.offline},
           {"start", known ? ordered_json(offsets->second.start) : ordered_json()},
           {"end", known ? ordered_json(offsets->second.end) : ordered_json()}});
    }

    for (const client::ConfigEntry& entry : configs) {
      if (!entry.is_default && entry.value.has_value())
        json["overrides"][entry.name] = *entry.value;
    }

    fmt::print("{}\n", json_with_names(json, 2));
  }

  ClientResult<> remove() {
    TRY(admin_.delete_topic(options_.topic, deadline()));
    fmt::print("deleted {}\n", options_.topic);
    return {};
  }

  ClientResult<> alter() {
    std::vector<ConfigChange> changes;
    for (const std::string& text : options_.configs) {
      auto [name, value] = TRY(parse_setting(text));
      changes.push_back({ConfigChange::Operation::set, std::move(name), std::move(value)});
    }
    for (const std::string& name : options_.removed)
      changes.push_back({ConfigChange::Operation::remove, name, std::nullopt});
    if (changes.empty() && options_.partitions < 0) {
      return Error(Errc::invalid_argument,
                   "nothing to change: give --set, --unset or --partitions");
    }

    const ConfigResource resource{ResourceType::topic, options_.topic};
    TRY(check_removed_settings(cluster_, resource, changes));
    if (!changes.empty()) TRY(admin_.change_configs(resource, changes, deadline()));
    if (options_.partitions >= 0)
      TRY(admin_.create_partitions(options_.topic, options_.partitions, deadline()));
    fmt::print("altered {}\n", options_.topic);
    return {};
  }

  ClientResult<> grow() {
    TRY(admin_.create_partitions(options_.topic, options_.partitions, deadline()));
    fmt::print("{} has {} partitions\n", options_.topic, options_.partitions);
    return {};
  }

  const Administration& cluster_;
  const TopicOptions& options_;
  Admin& admin_;
};

}  // namespace

ExitCode topic(const TopicOptions& options) {
  return administer("topic", options.client,
                    [&](const Administration& cluster) -> ClientResult<ExitCode> {
                      TRY(TopicCommand(cluster, options).run());
                      return ExitCode::ok;
                    });
}

}  // namespace faultline::cli
