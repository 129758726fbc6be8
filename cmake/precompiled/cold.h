// The precompiled header for cold code. See cmake/Compile.cmake.
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "hot.h"

namespace faultline_precompiled {

template <class Json>
void use_json(const std::string& text) {
  Json json = Json::parse(text);
  json[text] = {{"a", text},         {"b", 1},    {"c", text.size()},
                {"d", 1.0},          {"e", true}, {"f", std::int64_t{}},
                {"g", Json::array()}};
  json["a"].push_back(json.at("b").template get<std::string>() + json.value("c", text) +
                      json.dump());
  for (const auto& item : json.items()) json = item.value().template get<std::int64_t>();
}

inline void use_both_kinds_of_json() {
  use_json<nlohmann::json>({});
  use_json<nlohmann::ordered_json>({});
}

}  // namespace faultline_precompiled
