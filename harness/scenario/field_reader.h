// FieldReader: fills a struct from a table of the file, by the description in fields.h.
//
// Reading never stops at the first problem: a file is shown with all that is wrong in it. Positions are noted by path, so that
// what is checked afterwards (scenario_checks.cc) can point at a place too. So are the values that could not be read, since
// nothing can be said that rests on them.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/scenario/document.h"
#include "harness/scenario/enum_names.h"
#include "harness/scenario/fields.h"

namespace faultline::harness {

class Reading {
 public:
  void complain(const std::string& path, Position at, std::string message);
  void expected(const std::string& path, const Node& node, const std::string& what);
  /// `path`: of the table in which the key stands; empty for the file's own.
  void unknown_key(const std::string& path, const Node::Entry& entry, const std::vector<std::string_view>& known);

  std::vector<Problem> problems;
  std::map<std::string, Position> positions;
  std::vector<std::string> unread;  // paths of values that are wrong, or stand under a mistyped key
  bool is_partial = false;          // statements with errors were left out: a value that is missing may have been in one
};

/// The path of what stands under `key` in the table at `path`.
std::string path_below(const std::string& path, std::string_view key);

void read_value(Reading& reading, const Node& node, const std::string& path, std::string& value, const Limits& limits);
void read_value(Reading& reading, const Node& node, const std::string& path, bool& value, const Limits& limits);
void read_value(Reading& reading, const Node& node, const std::string& path, std::int64_t& value, const Limits& limits);
void read_value(Reading& reading, const Node& node, const std::string& path, std::uint64_t& value, const Limits& limits);
void read_value(Reading& reading, const Node& node, const std::string& path, Duration& value, const Limits& limits);
void read_value(Reading& reading, const Node& node, const std::string& path, Ratio& value, const Limits& limits);
void read_value(Reading& reading, const Node& node, const std::string& path, ConfigText& value, const Limits& limits);
void read_value(Reading& reading, const Node& node, const std::string& path, Knob& value, const Limits& limits);
/// "unknown key 'x'; did you mean 'y'?"
std::string unknown_word(std::string_view what, std::string_view word, const std::vector<std::string_view>& known);

template <class Enum>
  requires std::is_enum_v<Enum>
void read_value(Reading& reading, const Node& node, const std::string& path, Enum& value, const Limits&) {
  std::vector<std::string_view> known;
  for (const auto& [candidate, name] : names_of(Enum{})) {
    known.push_back(name);
    if ((node.kind == Node::Kind::text && node.text == name) ||
        (node.kind == Node::Kind::integer && std::to_string(node.number) == name)) {
      value = candidate;
      return;
    }
  }
  if (node.kind == Node::Kind::text) {
    reading.complain(path, node.at, unknown_word("value", node.text, known));
  } else {
    std::string list;
    for (const std::string_view name : known) list += (list.empty() ? "" : ", ") + quote_text(name);
    reading.expected(path, node, "one of " + list);
  }
}

template <class T>
void read_value(Reading& reading, const Node& node, const std::string& path, Range<T>& value, const Limits& limits) {
  if (node.kind != Node::Kind::array) {
    read_value(reading, node, path, value.low, limits);
    value.high = value.low;
    return;
  }
  if (node.items.size() != 2) {
    reading.complain(path, node.at, "expected one value, or two: [lowest, highest]");
    return;
  }
  const std::size_t problems = reading.problems.size();
  read_value(reading, node.items[0], path + "[0]", value.low, limits);
  read_value(reading, node.items[1], path + "[1]", value.high, limits);
  if (reading.problems.size() == problems && value.low > value.high) {
    reading.complain(path, node.at, "expected [lowest, highest], got the higher one first");
  }
}

template <class T>
void read_value(Reading& reading, const Node& node, const std::string& path, std::optional<T>& value, const Limits& limits) {
  read_value(reading, node, path, value.emplace(), limits);
}

template <class T>
void read_value(Reading& reading, const Node& node, const std::string& path, std::vector<T>& value, const Limits& limits) {
  if (node.kind == Node::Kind::table) return reading.expected(path, node, "an array (of tables: in [[double brackets]])");
  if (node.kind != Node::Kind::array) return reading.expected(path, node, "an array");
  value.clear();
  for (std::size_t i = 0; i < node.items.size(); ++i) {
    const std::string item_path = path + "[" + std::to_string(i) + "]";
    reading.positions[item_path] = node.items[i].at;
    read_value(reading, node.items[i], item_path, value.emplace_back(), limits);
  }
}

/// Kafka's names have dots. TOML takes a name that is not in quotes for tables in tables: the name is put together again.
template <class T>
void read_settings(Reading& reading, const Node& table, const std::string& path, const std::string& prefix, Named<T>& value) {
  for (const Node::Entry& entry : table.entries) {
    const std::string name = prefix + entry.key;
    const bool is_part = entry.value.kind == Node::Kind::table && !entry.value.entries.empty() && !entry.value.find("one_of");
    if (is_part) {
      read_settings(reading, entry.value, path, name + ".", value);
      continue;
    }
    const std::string entry_path = path_below(path, name);
    if (value.contains(name)) {
      reading.complain(entry_path, entry.at, "stated twice");
      continue;
    }
    reading.positions[entry_path] = entry.value.at;
    read_value(reading, entry.value, entry_path, value[name], Limits{});
  }
}

template <class T>
void read_value(Reading& reading, const Node& node, const std::string& path, Named<T>& value, const Limits&) {
  if (node.kind != Node::Kind::table) return reading.expected(path, node, "a table");
  value.clear();
  read_settings(reading, node, path, "", value);
}

/// Visits the description of S and fills `object` from `table`.
template <class S>
class FieldReader {
 public:
  FieldReader(Reading& reading, const Node& table, const std::string& path, S& object)
      : reading_(reading), table_(table), path_(path), object_(object) {}

  template <class Owner, class T>
  void operator()(std::string_view key, T Owner::* member, const Limits& limits = {}) {
    known_.push_back(key);
    const std::string path = path_below(path_, key);
    if (const Node* node = table_.find(key)) {
      reading_.positions[path] = node->at;
      read_value(reading_, *node, path, object_.*member, limits);
    } else if (limits.required && !reading_.is_partial) {
      reading_.complain(path, table_.at, "missing");
    }
  }

  /// All keys that are not described by themselves are entries of this map.
  template <class T>
  void rest(Named<T> S::* member) {
    for (const Node::Entry& entry : table_.entries) {
      if (is_known(entry.key)) continue;
      const std::string path = path_below(path_, entry.key);
      reading_.positions[path] = entry.value.at;
      read_value(reading_, entry.value, path, (object_.*member)[entry.key], Limits{});
    }
    all_known_ = true;
  }

  void refuse_unknown() {
    if (all_known_) return;
    for (const Node::Entry& entry : table_.entries) {
      if (!is_known(entry.key)) reading_.unknown_key(path_, entry, known_);
    }
  }

 private:
  bool is_known(std::string_view key) const { return std::find(known_.begin(), known_.end(), key) != known_.end(); }

  Reading& reading_;
  const Node& table_;
  const std::string& path_;
  S& object_;
  std::vector<std::string_view> known_;
  bool all_known_ = false;
};

template <Described S>
void read_value(Reading& reading, const Node& node, const std::string& path, S& value, const Limits&) {
  if (node.kind != Node::Kind::table) return reading.expected(path, node, "a table");
  FieldReader<S> reader(reading, node, path, value);
  describe(reader, std::type_identity<S>{});
  reader.refuse_unknown();
}

}  // namespace faultline::harness
