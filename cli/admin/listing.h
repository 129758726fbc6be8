// Listing: rows that are put together once, and printed as a table for people or as JSON for
// programs.
//
// Clients choose strings such as group ids and client ids. Table and json_with_names() escape
// them, so that they cannot control the operator's terminal.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace faultline::cli {

class Listing {
 public:
  /// `keys` are the keys of each JSON object. In capitals, they are also the table's column
  /// headings.
  explicit Listing(std::vector<std::string> keys) : keys_(std::move(keys)) {}

  /// Adds a row, which must have one cell for each key. A table shows a null or empty cell as "-",
  /// and {"a": [0, 1]} as "a:0,1".
  void add(const std::vector<nlohmann::ordered_json>& cells);
  const nlohmann::ordered_json& rows() const { return rows_; }

  void print(bool json) const;
  /// Prints the single row of this listing together with `details`. The details appear as tables
  /// below the row, or in JSON as named arrays inside it.
  void print_with(const std::vector<std::pair<std::string, Listing>>& details, bool json) const;

 private:
  std::vector<std::string> keys_;
  nlohmann::ordered_json rows_ = nlohmann::ordered_json::array();
};

template <class T>
nlohmann::ordered_json cell_of(const std::optional<T>& value) {
  return value.has_value() ? nlohmann::ordered_json(*value) : nlohmann::ordered_json();
}

/// Returns the value of `key` in `map`, or null.
template <class Map>
nlohmann::ordered_json cell_of(const Map& map, const typename Map::key_type& key) {
  return map.contains(key) ? nlohmann::ordered_json(map.at(key)) : nlohmann::ordered_json();
}

}  // namespace faultline::cli
