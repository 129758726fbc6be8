// JsonMapping maps a struct to a JSON object of a history file. The members are listed once, for
// the writer and the reader:
//
//   void map_members(JsonMapping& json, Claim& it) { json("fault", it.fault)("count", it.count); }
//
// The writer omits what is zero, false or empty, and the reader takes a missing member for that.
// The reader refuses an unknown member, because a misspelt guarantee would not be checked.
#pragma once

#include <concepts>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "checkers/formats/value.h"
#include "checkers/history.h"

namespace faultline::checkers {

class JsonMapping {
 public:
  /// Partitions are written by their names in `log`, which must outlive this object.
  explicit JsonMapping(const LogHistory& log) : log_(log) {}

  template <class T>
  std::string write(const T& value) {
    is_reading_ = false;
    text_.clear();
    carry(const_cast<T&>(value));  // Writing does not change the value.
    return text_;
  }

  /// Returns: the first problem, or an empty string.
  template <class T>
  std::string read(const formats::Value& json, T& value) {
    is_reading_ = true;
    value_ = json;
    carry(value);
    return std::exchange(problem_, {});
  }

  template <class T>
  JsonMapping& operator()(std::string_view name, T& member) {
    const Place place = enter(name);
    carry(member);
    leave(place, requires { member.has_value(); });
    return *this;
  }

  /// Maps a number, and refuses one outside [low, high].
  JsonMapping& operator()(std::string_view name, std::int64_t& member, std::int64_t low,
                          std::int64_t high);

  /// Maps an enum whose values count up from `first`. The value with an empty name is omitted.
  template <class Enum>
  JsonMapping& choice(std::string_view name, Enum& member,
                      const std::vector<std::string_view>& names, std::size_t first = 0) {
    const std::size_t index = choose(name, static_cast<std::size_t>(member) - first, names);
    if (is_reading_) member = static_cast<Enum>(index + first);
    return *this;
  }

 private:
  struct Place {
    formats::Value object;
    std::size_t name_at = 0;
    std::size_t value_at = 0;
  };

  Place enter(std::string_view name);
  void leave(const Place& place, bool is_optional);
  std::size_t choose(std::string_view name, std::size_t index,
                     const std::vector<std::string_view>& names);
  void expect(bool holds, std::string_view what);
  void separate();
  std::size_t open_object();
  void close_object(std::size_t first_name);
  std::int64_t carry_number(std::int64_t number, std::int64_t low, std::int64_t high);

  void carry(bool& value);
  void carry(std::string& value);
  void carry(Duration& value);
  void carry(Time& value);
  void carry(PartitionIndex& value);

  template <std::integral T>
  void carry(T& value) {
    const std::int64_t number =
        carry_number(value, std::numeric_limits<T>::min(), std::numeric_limits<T>::max());
    if (is_reading_) value = static_cast<T>(number);
  }

  template <class T>
  void carry(std::optional<T>& value) {
    if (is_reading_) value = value_.is_nil() ? std::nullopt : std::optional(T{});
    if (value) carry(*value);
  }

  template <class T>
  void carry(std::vector<T>& items) {
    const formats::Value array = value_;
    if (is_reading_) {
      expect(array.is_sequence(), "an array");
      items.resize(array.is_sequence() ? array.items().size() : 0);
    }
    if (!is_reading_) text_ += '[';
    for (std::size_t i = 0; i < items.size(); ++i) {
      if (is_reading_) value_ = array.items()[i];
      if (!is_reading_) separate();
      carry(items[i]);
    }
    if (!is_reading_) text_ += ']';
  }

  template <class T>
  void carry(T& object) {
    const std::size_t first_name = open_object();
    map_members(*this, object);
    close_object(first_name);
  }

  const LogHistory& log_;
  bool is_reading_ = false;
  std::string text_;
  formats::Value value_;                 // The value that is being read.
  std::vector<std::string_view> names_;  // The members seen so far, of all open objects.
  std::string problem_;
};

}  // namespace faultline::checkers
