// Handles requests that name a topic or a resource more than once. It is unclear which entry was
// meant, so nothing is changed and there is one response, INVALID_REQUEST. Source: Kafka's
// ControllerApis, as shown by its tests (ControllerApisTest).
#pragma once

#include <map>
#include <set>
#include <string_view>
#include <type_traits>

#include "broker/protocol/outcome.h"

namespace faultline::control {

/// Calls `respond(item, outcome)` for the first item of each key. The outcome is an error if other
/// items have the same key.
template <class Items, class KeyOf, class Respond>
void for_each_distinct(const Items& items, KeyOf&& key_of, Respond&& respond) {
  std::map<std::decay_t<decltype(key_of(*items.begin()))>, int> times;
  for (const auto& item : items) ++times[key_of(item)];
  for (const auto& item : items) {
    int& left = times[key_of(item)];
    if (left == 0) continue;
    const Outcome<> once = left == 1 ? Outcome<>()
                                     : Outcome<>(ApiError(ErrorCode::invalid_request,
                                                          "the request names it more than once"));
    left = 0;
    respond(item, once);
  }
}

/// Errors: INVALID_REQUEST, if two of a resource's settings have the same name.
template <class Configs>
Outcome<> check_keys_differ(const Configs& configs) {
  std::set<std::string_view> seen;
  for (const auto& config : configs) {
    if (!seen.insert(config.name).second)
      return ApiError(ErrorCode::invalid_request, "the request has duplicate configuration keys");
  }
  return {};
}

}  // namespace faultline::control
