// HistoryJson reads and writes the structs of a history file, in the strict dialect of
// base/json/fields.h. It adds what only such a file has: its parser's values, and partitions that
// are written by name.
#pragma once

#include <string>
#include <utility>

#include "base/json/fields.h"
#include "checkers/formats/value.h"
#include "checkers/history.h"

namespace faultline::checkers {

class HistoryJson : private StrictJson {
 public:
  /// Partitions are written by their names in `log`, which must outlive this object.
  explicit HistoryJson(const LogHistory& log) : log_(log) {}

  template <class T>
  std::string write(const T& value) {
    nlohmann::ordered_json json;
    JsonFields{json, false, this}.carry(const_cast<T&>(value));  // Writing changes nothing.
    return text_of(json);
  }

  /// Returns: the first problem, or an empty string.
  template <class T>
  std::string read(const formats::Value& parsed, T& value) {
    nlohmann::ordered_json json = tree_of(parsed);
    JsonFields{json, true, this}.carry(value);
    return std::exchange(problem, {});
  }

 private:
  friend void carry_json(const JsonFields& field, PartitionIndex& partition);

  static std::string text_of(const nlohmann::ordered_json& json);
  static nlohmann::ordered_json tree_of(const formats::Value& parsed);

  const LogHistory& log_;
};

/// Requires: a HistoryJson has made `field`.
void carry_json(const JsonFields& field, PartitionIndex& partition);

}  // namespace faultline::checkers
