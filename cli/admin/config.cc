#include "cli/admin/config.h"

#include <fmt/core.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "cli/admin/admin_command.h"
#include "cli/admin/removed_settings.h"
#include "cli/admin/stored_settings.h"
#include "cli/common/json_with_names.h"
#include "cli/common/print_line.h"

namespace faultline::cli {
namespace {

using namespace client;
using client::ConfigEntry;
using nlohmann::ordered_json;

Result<ConfigResource> parse_resource(const ConfigOptions& options) {
  if (options.kind == "topic") return ConfigResource{ResourceType::topic, options.name};
  if (options.kind == "group") return ConfigResource{ResourceType::group, options.name};
  if (options.name == "default") return ConfigResource{ResourceType::broker, ""};
  TRY(parse_number("a broker's number or 'default'", options.name));
  return ConfigResource{ResourceType::broker, options.name};
}

Result<std::vector<ConfigChange>> parse_changes(const ConfigOptions& options) {
  std::vector<ConfigChange> changes;
  for (const std::string& text : options.settings) {
    if (options.action == ConfigOptions::Action::unset) {
      changes.push_back({ConfigChange::Operation::remove, text, std::nullopt});
      continue;
    }
    auto [name, value] = TRY(parse_setting(text));
    changes.push_back({ConfigChange::Operation::set, std::move(name), std::move(value)});
  }
  return changes;
}

/// Returns the requested settings. Errors: invalid_argument if a requested setting does not exist.
Result<std::vector<ConfigEntry>> choose(std::vector<ConfigEntry> entries,
                                        const std::vector<std::string>& wanted) {
  for (const std::string& name : wanted) {
    if (std::ranges::none_of(entries, [&](const ConfigEntry& entry) { return entry.name == name; }))
      return Error(Errc::invalid_argument, "there is no setting '" + name + "'");
  }
  if (!wanted.empty())
    std::erase_if(entries, [&](const ConfigEntry& entry) {
      return std::ranges::find(wanted, entry.name) == wanted.end();
    });
  return entries;
}

void print(const std::vector<ConfigEntry>& entries, bool json) {
  ordered_json list = ordered_json::array();
  for (const ConfigEntry& entry : entries) {
    if (!json) {
      print_line(stdout, "{}={}{}", entry.name,
                 entry.sensitive ? "(hidden)" : entry.value.value_or("(none)"),
                 entry.is_default ? "" : " *");
      continue;
    }
    list.push_back(
        {{"name", entry.name},
         {"value", entry.value.has_value() ? ordered_json(*entry.value) : ordered_json()},
         {"default", entry.is_default},
         {"read_only", entry.read_only},
         {"sensitive", entry.sensitive}});
  }
  if (json) fmt::print("{}\n", json_with_names(list, 2));
  if (!json && entries.empty()) fmt::print(stderr, "nothing is set there\n");
}

/// The brokers accept any name, and a partition stops when its dead letters cannot be written.
void warn_of_dead_letter_topic(const Administration& cluster, const std::string& topic) {
  const auto entries =
      cluster.admin.describe_configs({ResourceType::topic, topic}, cluster.deadline());
  const auto enables = [](const ConfigEntry& entry) {
    return entry.name == "errors.deadletterqueue.group.enable" && entry.value == "true";
  };
  const bool is_missing =
      !entries && entries.error().code == protocol::ErrorCode::unknown_topic_or_partition;
  if (!is_missing && (!entries || std::ranges::any_of(*entries, enables))) return;
  print_line(stderr,
             "warning: {} {}. Rejected records wait, and can stop the group, until that topic has "
             "errors.deadletterqueue.group.enable=true{}",
             topic, is_missing ? "does not exist" : "takes no dead letters",
             is_missing ? ", unless the brokers are set to create it" : "");
}

}  // namespace

ExitCode config(const ConfigOptions& options) {
  return administer(
      "config", options.client, [&](const Administration& cluster) -> ClientResult<ExitCode> {
        const ConfigResource resource = TRY(parse_resource(options));
        if (options.action == ConfigOptions::Action::get) {
          print(TRY(choose(TRY(cluster.admin.describe_configs(resource, cluster.deadline())),
                           options.settings)),
                options.json);
          return ExitCode::ok;
        }
        const std::vector<ConfigChange> changes = TRY(parse_changes(options));
        TRY(check_removed_settings(cluster, resource, changes));
        TRY(cluster.admin.change_configs(resource, changes, cluster.deadline()));
        print_stored_settings(options, resource, changes);
        for (const ConfigChange& change : changes) {
          if (change.name == "errors.deadletterqueue.topic.name" &&
              !change.value.value_or("").empty())
            warn_of_dead_letter_topic(cluster, *change.value);
        }
        return ExitCode::ok;
      });
}

}  // namespace faultline::cli
