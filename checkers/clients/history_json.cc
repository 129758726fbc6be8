#include "checkers/clients/history_json.h"

#include <fmt/format.h>

#include <limits>
#include <optional>

#include "base/check.h"
#include "checkers/formats/write/write_value.h"

namespace faultline::checkers {
namespace {

// The library's writer would escape strings in another way than the rest of the file does.
void append_tree(const nlohmann::ordered_json& json, std::string& out) {
  if (json.is_string()) return formats::append_json_text(json.get_ref<const std::string&>(), out);
  if (!json.is_structured()) {
    out += json.dump();
    return;
  }

  out += json.is_object() ? '{' : '[';
  for (auto it = json.begin(); it != json.end(); ++it) {
    if (it != json.begin()) out += ',';
    if (json.is_object()) out.append("\"").append(it.key()).append("\":");
    append_tree(*it, out);
  }
  out += json.is_object() ? '}' : ']';
}

}  // namespace

std::string HistoryJson::text_of(const nlohmann::ordered_json& json) {
  std::string text;
  if (!json.is_null()) append_tree(json, text);
  return text;
}

nlohmann::ordered_json HistoryJson::tree_of(const formats::Value& parsed) {
  if (parsed.is_nil()) return nullptr;
  if (parsed.kind() == formats::Kind::boolean) return parsed.is_true();
  if (parsed.is_integer()) return parsed.integer();
  if (parsed.is_name()) return parsed.text();

  const auto items = parsed.items();
  if (parsed.is_sequence()) {
    auto array = nlohmann::ordered_json::array();
    for (const formats::Value& item : items) array.push_back(tree_of(item));
    return array;
  }
  if (parsed.is_map()) {
    // An ordered object finds a key by a linear search. No struct has this many fields, so the
    // reader refuses one of these keys anyway.
    constexpr std::size_t keys_max = 256;
    auto object = nlohmann::ordered_json::object();
    for (std::size_t i = 0; i + 1 < items.size() && object.size() < keys_max; i += 2)
      object.emplace(std::string(items[i].text()), tree_of(items[i + 1]));
    return object;
  }
  return std::numeric_limits<double>::quiet_NaN();  // No field takes it.
}

void carry_json(const JsonFields& field, PartitionIndex& partition) {
  ENSURE(field.strict != nullptr);
  const LogHistory& log = static_cast<const HistoryJson*>(field.strict)->log_;
  if (!field.reading) {
    field.json = log.partition_name(partition);
    return;
  }

  const std::string name = field.json.is_string() ? field.json.get<std::string>() : "";
  if (const std::optional<PartitionIndex> found = log.find_partition(name)) {
    partition = *found;
  } else {
    field.strict->refuse(fmt::format("the history has no partition \"{}\"", name));
  }
}

}  // namespace faultline::checkers
