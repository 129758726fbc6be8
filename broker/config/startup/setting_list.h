// The settings that a node is started with, while they are still text. Each remembers where it was
// written, so that a message can name the line or the variable.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline::startup {

struct Setting {
  std::string key;
  std::string value;
  std::string origin = {};   // "FILE:LINE", the name of a variable, or of an option.
  bool is_provided = false;  // A provider has supplied the value, so it may be a secret.
};

/// Holds the last value of each key. Aliases such as broker.id and node.id are one key.
class SettingList {
 public:
  void set(Setting setting);
  /// Does nothing if the key is set, or if `value` is empty.
  void set_default(std::string_view key, std::string value);
  /// Removes the key. Returns its value, or an empty text.
  std::string take(std::string_view key);

  /// Returns nullptr if the key is not set. Any change of the list invalidates the pointer.
  const Setting* find(std::string_view key) const;
  bool has(std::string_view key) const { return find(key) != nullptr; }
  std::string value(std::string_view key, std::string_view otherwise = "") const;
  std::string origin(std::string_view key) const;
  std::vector<Setting>& all() { return settings_; }

 private:
  std::vector<Setting> settings_;
};

/// Errors: as parse_properties().
Result<SettingList> settings_in_file(std::string_view name, std::string_view text);

/// What the settings may refer to outside their own text.
struct Machine {
  std::map<std::string, std::string, std::less<>> variables;
  std::function<Result<std::string>(const std::string& path)> read_file;

  /// Returns the trimmed value, which is empty if the variable is not set.
  std::string variable(std::string_view name) const;
};

/// Removes blanks and line breaks from both ends.
std::string trimmed(std::string_view text);
/// Splits `text` at each of `separators`, and drops the items that are empty when trimmed.
std::vector<std::string> words_in(std::string_view text, std::string_view separators);
/// Returns whether the comma-separated `list` has `item`.
bool is_listed(std::string_view list, std::string_view item);
std::string replaced(std::string text, std::string_view each, std::string_view by);

}  // namespace faultline::startup
