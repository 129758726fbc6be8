#include "reports/json_text.h"

#include <nlohmann/json.hpp>

#include "base/names/printable.h"

namespace faultline::reports {

std::string json_text(const nlohmann::ordered_json& json, int indent) {
  return printable_json(
      json.dump(indent, ' ', false, nlohmann::ordered_json::error_handler_t::replace));
}

}  // namespace faultline::reports
