#include "cli/common/json_with_names.h"

#include <nlohmann/json.hpp>

#include "base/names/printable.h"
#include "reports/json_text.h"

namespace faultline::cli {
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

std::string json_with_names(const nlohmann::ordered_json& json, int indent) {
  return reports::json_text(with_well_formed_strings(json), indent);
}

}  // namespace faultline::cli
