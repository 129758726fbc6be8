#include "cli/reference/settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/sort.h"
#include "broker/config/broker_config.h"
#include "broker/config/group_config.h"
#include "broker/config/kafka_keys.h"
#include "broker/config/unapplied_keys.h"
#include "zookeeper/server/unapplied_keys.h"

namespace faultline::cli {
namespace {

struct SettingEntry {
  std::string name;
  std::string default_value;
  std::string values;
  bool is_dynamic = false;
  bool has_effect = true;
  std::string meaning;
};

struct SettingsSection {
  std::string title;
  std::string introduction;  // The text includes the line breaks for Markdown.
  std::vector<SettingEntry> entries;
};

constexpr std::string_view settings_introduction =
    "Where Apache Kafka has the same setting, the name is Kafka's. A dynamic setting can be "
    "changed while the cluster runs,\n"
    "with `faultline config set` or Kafka's tools. A node reads any other setting from its "
    "properties file when it starts.\n"
    "The unit of a number is in the name of its setting. 9223372036854775807 means never, or no "
    "limit.";
constexpr std::string_view without_effect_introduction =
    "Kafka's tools send these settings, so the broker checks and keeps them. They change nothing.";

template <class Config>
std::string accepted_values(const ConfigKey<Config>& key) {
  if (key.form != nullptr) return std::string(key.form->expected);
  if (!key.allowed.empty()) return fmt::format("'{}'", fmt::join(key.allowed, "', '"));
  if (key.type() == ConfigType::boolean) return "true, false";
  if (key.type() != ConfigType::int32 && key.type() != ConfigType::int64) return "text";

  const bool is_narrow = key.type() == ConfigType::int32;
  const std::int64_t min = is_narrow ? std::max<std::int64_t>(key.min, INT32_MIN) : key.min;
  const std::int64_t max = is_narrow ? std::min<std::int64_t>(key.max, INT32_MAX) : key.max;
  if (max != INT64_MAX) return fmt::format("{} to {}", min, max);
  return key.min == INT64_MIN ? "an integer" : fmt::format("{} or more", key.min);
}

template <class Config>
std::vector<SettingEntry> setting_entries(const ConfigTable<Config>& table, const Config& defaults,
                                          bool all_are_dynamic) {
  std::vector<SettingEntry> entries;
  for (const ConfigKey<Config>& key : table.keys()) {
    entries.push_back({std::string(key.name), table.get(defaults, key), accepted_values(key),
                       all_are_dynamic || key.is_dynamic, key.has_effect,
                       std::string(key.documentation)});
  }
  return entries;
}

std::vector<SettingEntry> topic_default_entries(const std::vector<SettingEntry>& topic_entries) {
  std::vector<SettingEntry> entries;
  for (const TopicDefaultKey& alias : topic_default_keys()) {
    SettingEntry entry = *std::ranges::find(topic_entries, alias.topic_key, &SettingEntry::name);
    entry.name = alias.broker_key;
    entry.meaning = fmt::format("The default of {}.", alias.topic_key);
    if (alias.scale != 1) {
      entry.default_value.clear();
      entry.values = "an integer";
      entry.meaning =
          fmt::format("The default of {}, in units of {} ms.", alias.topic_key, alias.scale);
    }
    entries.push_back(std::move(entry));
  }
  return entries;
}

std::vector<SettingEntry> group_setting_entries() {
  std::vector<SettingEntry> entries =
      setting_entries(group_config_table(), *group_config_of(BrokerConfig{}, {}), true);
  for (SettingEntry& entry : entries) {
    // Settings without effect share struct members, so those members hold no meaningful default.
    if (!entry.has_effect) entry.default_value.clear();
  }
  return entries;
}

/// Each kind of setting has a main section, and a second section for the settings that have no
/// effect.
std::vector<SettingsSection> settings_sections() {
  std::vector<SettingsSection> sections;
  const auto add = [&](const std::string& title, const std::string& introduction,
                       std::vector<SettingEntry> entries) {
    sort_range(entries, {}, &SettingEntry::name);
    SettingsSection effective{title, introduction, {}};
    SettingsSection ineffective{
        title + " without effect", std::string(without_effect_introduction), {}};
    for (SettingEntry& entry : entries)
      (entry.has_effect ? effective : ineffective).entries.push_back(std::move(entry));
    sections.push_back(std::move(effective));
    if (!ineffective.entries.empty()) sections.push_back(std::move(ineffective));
  };

  const std::vector<SettingEntry> topic_entries =
      setting_entries(topic_config_table(), TopicConfig{}, true);
  add("Broker settings",
      "A node takes these from the file of `faultline broker --config`, and from --set.",
      setting_entries(broker_config_table(), BrokerConfig{}, false));

  std::vector<SettingEntry> security_entries =
      setting_entries(security_settings_table(), SecuritySettings{}, false);
  for (SettingEntry& entry : security_entries)
    entry.is_dynamic = is_store_of_listener("listener.name.any." + entry.name);
  add("TLS and SASL",
      "These settings of a broker apply to all listeners. With listener.name.NAME. in front, a "
      "setting applies to the listener of\n"
      "that name, in lower case; the dynamic ones can be changed only in this form.",
      std::move(security_entries));

  add("Topic settings",
      "A topic gets these from `faultline topic create --set` and `faultline config set topic`.",
      topic_entries);
  add("Topic defaults",
      "These settings of a broker apply to each topic that has no value of its own. If a file "
      "gives one default in several\n"
      "units, the finest unit counts.",
      topic_default_entries(topic_entries));
  add("Group settings",
      "A consumer group of KIP-848 gets these from `kafka-configs.sh --entity-type groups`. The "
      "broker's setting with group. in\n"
      "front of the name is the default.",
      group_setting_entries());
  return sections;
}

/// Keys that have no entry of their own, because they are not applied or only by way of others.
struct KeyGroup {
  std::vector<std::string_view> keys;
  std::string text;
};

struct KeyGroupSection {
  std::string_view title;
  std::string_view introduction;
  std::vector<KeyGroup> groups;
};

std::vector<KeyGroup> key_groups(std::span<const ForeignKeys> rows, KeyEffect effect) {
  std::vector<KeyGroup> groups;
  for (const ForeignKeys& row : rows) {
    if (row.effect != effect) continue;
    std::string text(row.reason);
    if (effect == KeyEffect::refused && !row.usual_values.empty())
      text += fmt::format(". Accepted: {}", row.usual_values);
    if (groups.empty() || groups.back().text != text) groups.push_back({{}, text});
    for (const std::string_view key : list_items(row.keys)) groups.back().keys.push_back(key);
  }
  return groups;
}

std::vector<KeyGroupSection> key_group_sections() {
  std::vector<KeyGroup> adopted;
  for (const AdoptedKey& key : adopted_keys())
    adopted.push_back({{key.name}, std::string(key.documentation)});
  return {
      {"Further broker keys that are applied", "These keys of Kafka act through other settings.",
       adopted},
      {"Refused broker keys",
       "These keys ask for a protection or a promise that the broker lacks. A file, a variable, a "
       "request or a\n"
       "scenario that has one is refused, also with the prefix of a listener, unless its value is "
       "empty or accepted.",
       key_groups(unapplied_broker_keys(), KeyEffect::refused)},
      {"Refused listener keys", "These keys are refused with the prefix of a listener.",
       key_groups({&unapplied_listener_keys(), 1}, KeyEffect::refused)},
      {"Refused topic keys", "Apache Kafka 4 does not take these keys either.",
       key_groups(unapplied_topic_keys(), KeyEffect::refused)},
      {"Harmless broker keys",
       "The broker accepts these keys, and names them when it starts. They have no effect. A key "
       "that is\n"
       "nowhere on this page is an error, and so is each setting of client metrics.",
       key_groups(unapplied_broker_keys(), KeyEffect::harmless)},
      {"Refused ZooKeeper keys",
       "`faultline zookeeper` does not start with one of these keys, unless its value is empty or "
       "accepted.",
       key_groups(zookeeper::unapplied_keys(), KeyEffect::refused)},
      {"Harmless ZooKeeper keys",
       "`faultline zookeeper` accepts these keys, and names them when it starts. They have no "
       "effect. A key\n"
       "that is neither here nor in its reference is an error.",
       key_groups(zookeeper::unapplied_keys(), KeyEffect::harmless)},
  };
}

std::string markdown_cell(std::string_view text) {
  std::string escaped;
  for (const char character : text) {
    if (std::string_view("|*_<[\\").find(character) != std::string_view::npos) escaped += '\\';
    escaped += character;
  }
  return escaped;
}

std::string on_one_line(std::string text) {
  std::ranges::replace(text, '\n', ' ');
  return text;
}

}  // namespace

std::string settings_as_markdown() {
  std::string page = fmt::format(
      "# Settings\n\n`faultline reference settings` prints this page from the tables in "
      "`broker/config`.\n\n{}\n",
      settings_introduction);

  for (const SettingsSection& section : settings_sections()) {
    page += fmt::format(
        "\n## {}\n\n{}\n\n| setting | default | values | dynamic | meaning "
        "|\n|---|---|---|---|---|\n",
        section.title, section.introduction);
    for (const SettingEntry& entry : section.entries) {
      page += fmt::format("| `{}` | {} | {} | {} | {} |\n", entry.name,
                          markdown_cell(entry.default_value), markdown_cell(entry.values),
                          entry.is_dynamic ? "yes" : "no", markdown_cell(entry.meaning));
    }
  }

  for (const KeyGroupSection& section : key_group_sections()) {
    page += fmt::format("\n## {}\n\n{}\n\n| keys | remark |\n|---|---|\n", section.title,
                        section.introduction);
    for (const KeyGroup& group : section.groups)
      page +=
          fmt::format("| `{}` | {} |\n", fmt::join(group.keys, "`, `"), markdown_cell(group.text));
  }
  return page;
}

ManPage settings_as_man_page() {
  ManPage page("faultline-settings", 5, "the settings of Faultline's brokers, topics and groups");
  page.heading("DESCRIPTION");
  page.paragraph(on_one_line(std::string(settings_introduction)));

  for (const SettingsSection& section : settings_sections()) {
    page.subheading(section.title);
    page.paragraph(on_one_line(section.introduction));
    for (const SettingEntry& entry : section.entries) {
      const std::string default_value =
          entry.default_value.empty() ? "" : " Default: " + entry.default_value + ".";
      page.item(entry.name, "",
                fmt::format("{}\nValues: {}.{}{}", entry.meaning, entry.values, default_value,
                            entry.is_dynamic ? " Dynamic." : ""));
    }
  }

  for (const KeyGroupSection& section : key_group_sections()) {
    page.subheading(std::string(section.title));
    page.paragraph(on_one_line(std::string(section.introduction)));
    for (const KeyGroup& group : section.groups)
      page.item(fmt::format("{}", fmt::join(group.keys, ", ")), "", group.text);
  }

  page.heading("FILES");
  page.paragraph("/etc/faultline/server.properties");
  page.heading("SEE ALSO");
  page.paragraph("faultline(1), faultline-broker(1), faultline-config(1)");
  return page;
}

}  // namespace faultline::cli
