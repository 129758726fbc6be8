#include "reports/json_text.h"

#include <nlohmann/json.hpp>

#include "base/names/printable.h"

namespace faultline::reports {
namespace {

nlohmann::ordered_json with_well_formed_strings(const nlohmann::ordered_json& json) {
  using Value = nlohmann::ordered_json;
  if (json.is_string()) return well_formed(json.get_ref<const std::string&>());
  if (!json.is_structured()) return json;

  Value copy = json.is_array() ? Value::array() : Value::object();
  for (const auto& item : json.items()) {
    if (json.is_array()) {
      copy.push_back(with_well_formed_strings(item.value()));
    } else {
      copy[well_formed(item.key())] = with_well_formed_strings(item.value());
    }
  }
  return copy;
}

}  // namespace

std::string json_text(const nlohmann::ordered_json& json, int indent) {
  std::string text =
      json.dump(indent, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
  // Few documents have a string that well_formed() changes, so the others are not copied.
  if (text.contains("\xef\xbf\xbd")) text = with_well_formed_strings(json).dump(indent);
  return printable_json(text);
}

}  // namespace faultline::reports
