// JsonFields: moves values between a struct and its JSON, so that a struct lists its fields once
// for both directions.
//
//   void list_fields(const JsonFields& field, Odds& it) {
//     field("failed", it.failed)("runs", it.runs);
//   }
//
// Define list_fields() in the struct's namespace. An enum is written by name if it has a
// names_of(), and otherwise by number.
#pragma once

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "reports/impact_json.h"

namespace faultline::reports {

struct JsonFields {
  nlohmann::ordered_json& json;
  bool reading;

  /// A key that is missing or null leaves its field as it is.
  template <class T>
  const JsonFields& operator()(const char* key, T& field) const {
    if (!reading || !json[key].is_null()) JsonFields{json[key], reading}.carry(field);
    return *this;
  }

  /// Reads `value` from `json` if `reading` is set, and otherwise writes it to `json`.
  template <class T>
  void carry(T& value) const {
    if constexpr (requires { list_fields(*this, value); }) {
      list_fields(*this, value);
    } else if constexpr (requires { names_of(value); }) {
      const auto names = names_of(value);
      std::string name(names.at(static_cast<std::size_t>(value)));
      carry(name);
      if (const auto known = std::ranges::find(names, name); known != names.end())
        value = static_cast<T>(known - names.begin());
    } else if (reading) {
      json.get_to(value);
    } else {
      json = value;
    }
  }
  template <class T>
  void carry(std::vector<T>& list) const {
    if (reading) list.resize(json.size());
    if (!reading) json = nlohmann::ordered_json::array();
    for (std::size_t i = 0; i < list.size(); ++i) JsonFields{json[i], reading}.carry(list[i]);
  }
  template <class T>
  void carry(std::optional<T>& value) const {
    if (reading) value.emplace();
    if (value) carry(*value);
  }
  void carry(Duration& time) const {
    std::int64_t ns = time.count();
    carry(ns);
    time = Duration(ns);
  }
  void carry(Time& time) const {
    Duration since = time.time_since_epoch();
    carry(since);
    time = Time(since);
  }
};

struct RecordHistory;
/// Both a report and the record of a run have a history.
void list_fields(const JsonFields& field, RecordHistory& it);
struct CauseGroup;
void list_fields(const JsonFields& field, CauseGroup& it);
struct Sequence;
void list_fields(const JsonFields& field, Sequence& it);

}  // namespace faultline::reports
