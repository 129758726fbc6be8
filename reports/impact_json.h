// Converts `Harm` to and from JSON, for both of nlohmann's JSON types. The format is in
// docs/testing/reports.md.
//
// The library finds these functions in the namespace of the type.
#pragma once

#include "checkers/impact.h"

namespace faultline::checkers {

template <class Json>
void to_json(Json& json, const Loss& loss) {
  json = Json{{"records", loss.records}, {"gone", loss.gone}, {"unknown", loss.unknown}};
}

template <class Json>
void from_json(const Json& json, Loss& loss) {
  json.at("records").get_to(loss.records);
  json.at("gone").get_to(loss.gone);
  json.at("unknown").get_to(loss.unknown);
}

template <class Json>
void to_json(Json& json, const Harm& harm) {
  json = Json{{"acks_all", harm.acks_all}, {"acks_1", harm.acks_1}, {"acks_0", harm.acks_0}};
  if (harm.by_groups.records > 0) json["by_groups"] = harm.by_groups;
}

template <class Json>
void from_json(const Json& json, Harm& harm) {
  json.at("acks_all").get_to(harm.acks_all);
  json.at("acks_1").get_to(harm.acks_1);
  json.at("acks_0").get_to(harm.acks_0);
  if (json.contains("by_groups")) json.at("by_groups").get_to(harm.by_groups);
}

}  // namespace faultline::checkers
