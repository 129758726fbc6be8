#include "broker/config/startup/setting_list.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/check.h"
#include "base/properties.h"
#include "base/text.h"
#include "broker/config/kafka_keys.h"

namespace faultline::startup {

void SettingList::set(Setting setting) {
  take(setting.key);
  settings_.push_back(std::move(setting));
}

void SettingList::set_default(std::string_view key, std::string value) {
  if (!has(key) && !value.empty()) settings_.push_back({std::string(key), std::move(value)});
}

std::string SettingList::take(std::string_view key) {
  std::string taken = value(key);
  if (const Setting* found = find(key))
    settings_.erase(settings_.begin() + (found - settings_.data()));
  return taken;
}

const Setting* SettingList::find(std::string_view key) const {
  for (const Setting& setting : settings_) {
    if (usual_key(setting.key) == usual_key(key)) return &setting;
  }
  return nullptr;
}

std::string SettingList::value(std::string_view key, std::string_view otherwise) const {
  return has(key) ? find(key)->value : std::string(otherwise);
}

std::string SettingList::origin(std::string_view key) const {
  return has(key) ? find(key)->origin : "";
}

Result<SettingList> settings_in_file(std::string_view name, std::string_view text) {
  SettingList settings;
  TRY(parse_numbered_properties(
      name, text,
      [&](std::string_view key, std::string_view value, std::size_t line) {
        // Kafka ignores log.dir then, but the list would take the later of the two keys.
        const Setting* earlier = key == "log.dir" ? settings.find(key) : nullptr;
        if (earlier != nullptr && earlier->key == "log.dirs" && earlier->value != value) {
          return Result<>(Error(Errc::invalid_argument,
                                "log.dir differs from log.dirs; keep the line whose directory has "
                                "the data, and remove the other"));
        }
        settings.set({std::string(key), std::string(value), fmt::format("{}:{}", name, line)});
        return Result<>();
      },
      is_known_key));
  return settings;
}

std::string Machine::variable(std::string_view name) const {
  const auto found = variables.find(name);
  return found == variables.end() ? "" : trimmed(found->second);
}

std::string trimmed(std::string_view text) {
  constexpr std::string_view spaces = " \t\r\n";
  const std::size_t first = text.find_first_not_of(spaces);
  if (first == std::string_view::npos) return {};
  return std::string(text.substr(first, text.find_last_not_of(spaces) - first + 1));
}

std::vector<std::string> words_in(std::string_view text, std::string_view separators) {
  std::vector<std::string> words;
  for (const std::string_view item : list_items(text, separators)) words.push_back(trimmed(item));
  std::erase(words, "");
  return words;
}

bool is_listed(std::string_view list, std::string_view item) {
  return std::ranges::count(list_items(list), item) > 0;
}

std::string replaced(std::string text, std::string_view each, std::string_view by) {
  ENSURE(!each.empty());
  for (std::size_t at = text.find(each); at != std::string::npos;
       at = text.find(each, at + by.size()))
    text.replace(at, each.size(), by);
  return text;
}

}  // namespace faultline::startup
