// Converts `Impact` to and from JSON, for both of nlohmann's JSON types. The format is in
// docs/reference/json.md.
//
// The library finds these functions in the namespace of the type.
#pragma once

#include "checkers/impact.h"

namespace faultline::checkers {

template <class Json>
void to_json(Json& json, const Loss& loss) {
  json = Json{{"records", loss.records}, {"lost", loss.lost}, {"unknown", loss.unknown}};
}

template <class Json>
void from_json(const Json& json, Loss& loss) {
  json.at("records").get_to(loss.records);
  json.at("lost").get_to(loss.lost);
  json.at("unknown").get_to(loss.unknown);
}

template <class Json>
void to_json(Json& json, const Impact& impact) {
  json = Json{{"acks_all", impact.acks_all}, {"acks_1", impact.acks_1}, {"acks_0", impact.acks_0}};
  if (impact.by_groups.records > 0) json["by_groups"] = impact.by_groups;
  if (impact.by_share_groups.records > 0) json["by_share_groups"] = impact.by_share_groups;
}

template <class Json>
void from_json(const Json& json, Impact& impact) {
  json.at("acks_all").get_to(impact.acks_all);
  json.at("acks_1").get_to(impact.acks_1);
  json.at("acks_0").get_to(impact.acks_0);
  if (json.contains("by_groups")) json.at("by_groups").get_to(impact.by_groups);
  if (json.contains("by_share_groups")) json.at("by_share_groups").get_to(impact.by_share_groups);
}

}  // namespace faultline::checkers
