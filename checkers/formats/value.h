// Value: a tree of parsed JSON or EDN data from a history file.
//
// A value is 16 bytes and owns nothing. Texts point into the file's window
// (checkers/formats/read/text_input.h), or into an arena if they had to be unescaped. The items of
// collections are in the arena too. So an event is read without any allocation, and becomes invalid
// when the next event is read. Numbers that are not 64-bit integers stay text, so no decision
// depends on floating point.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::formats {

enum class Kind : std::uint8_t {
  nil,  // nil, null
  boolean,
  integer,  // An integer that fits into 64 bits.
  number,   // Any other number, kept as text: 1.5, 2/3, 10000000000000000000N.
  text,
  keyword,    // A keyword such as :ok, stored without the colon.
  symbol,     // foo/bar
  character,  // A character such as \a, stored as UTF-8.
  vector,     // A vector such as [1 2], or a JSON array.
  list,       // (1 2)
  set,        // #{1 2}
  map,        // A map such as {:a 1}. Keys and values alternate.
  tagged,     // A tagged value such as #inst "...". Its items are the tag symbol and the value.
};

class Value {
 public:
  /// Sizes and positions are below this limit. A larger form is refused before it gets here.
  static constexpr std::uint32_t size_limit = 1u << 28;

  Value() = default;
  static Value boolean(bool value) { return Value(value ? 1 : 0, Kind::boolean); }
  static Value integer(std::int64_t value) { return Value(value, Kind::integer); }
  static Value text(std::string_view text, Kind kind = Kind::text) {
    return Value(text.data(), text.size(), kind);
  }
  static Value keyword(std::string_view text) {
    return Value(text.data(), text.size(), Kind::keyword);
  }
  static Value items(std::span<const Value> items, Kind kind = Kind::vector) {
    return Value(items.data(), items.size(), kind);
  }

  Kind kind() const { return static_cast<Kind>(kind_and_size_ & 15u); }
  bool is_nil() const { return kind() == Kind::nil; }
  bool is_true() const { return kind() == Kind::boolean && integer_ != 0; }
  bool is_integer() const { return kind() == Kind::integer; }
  /// A name may be written as a string, a keyword or a symbol.
  bool is_name() const {
    return kind() == Kind::text || kind() == Kind::keyword || kind() == Kind::symbol;
  }
  bool is_sequence() const { return kind() == Kind::vector || kind() == Kind::list; }
  bool is_collection() const { return is_sequence() || kind() == Kind::set; }
  bool is_map() const { return kind() == Kind::map; }

  std::int64_t integer() const { return integer_; }
  /// Returns the text of a name, a number or a character. It is empty for other kinds.
  std::string_view text() const {
    return has_text() ? std::string_view(text_, size()) : std::string_view();
  }
  /// Returns the items of a collection or a tagged value, and none for other kinds. A map's keys
  /// and values alternate.
  std::span<const Value> items() const {
    return has_items() ? std::span(items_, size()) : std::span<const Value>();
  }
  /// Returns the map's value for the name `key`, or nil if there is none.
  Value find(std::string_view key) const;
  bool contains(std::string_view key) const;

  /// Returns the byte offset of the value in its form.
  std::uint32_t position() const { return position_; }
  /// Returns a copy of this value with its position set to `index`.
  Value at(std::size_t index) const {
    Value copy(*this);
    copy.position_ = static_cast<std::uint32_t>(index);
    return copy;
  }

  /// Compares the data and ignores positions. Maps and sets are compared in the order in which they
  /// are written.
  bool operator==(const Value& other) const;

 private:
  Value(std::int64_t value, Kind kind)
      : kind_and_size_(static_cast<std::uint32_t>(kind)), integer_(value) {}
  Value(const char* text, std::size_t size, Kind kind)
      : kind_and_size_(packed(size, kind)), text_(text) {}
  Value(const Value* items, std::size_t size, Kind kind)
      : kind_and_size_(packed(size, kind)), items_(items) {}

  static std::uint32_t packed(std::size_t size, Kind kind);
  std::size_t size() const { return kind_and_size_ >> 4; }
  bool has_text() const {
    return kind() >= Kind::number && kind() <= Kind::character && kind_and_size_ > 15;
  }
  bool has_items() const { return kind() >= Kind::vector && kind_and_size_ > 15; }

  std::uint32_t position_ = 0;
  std::uint32_t kind_and_size_ = 0;
  union {
    std::int64_t integer_ = 0;
    const char* text_;
    const Value* items_;
  };
};

static_assert(sizeof(Value) == 16);

/// Memory for data that lives as long as one event. It is allocated sequentially and freed all at
/// once.
class Arena {
 public:
  std::string_view copy(std::string_view text);
  std::span<const Value> copy(std::span<const Value> items);
  /// Copies `value` and everything that it points to.
  Value deep_copy(const Value& value);
  void clear();
  std::size_t bytes() const { return total_; }

 private:
  void* allocate(std::size_t bytes);

  struct Block {
    std::unique_ptr<std::byte[]> bytes;
    std::size_t size = 0;
  };
  std::vector<Block> blocks_;
  std::size_t used_ = 0;  // The number of bytes used in the last block.
  std::size_t total_ = 0;
};

/// Formats `value` as EDN, for messages and names. Examples: 17, "a \"b\"", [1 2], :ok.
std::string to_edn(const Value& value);
/// Formats `value` as EDN so that values that are equal in Clojure and JSON get the same text. Maps
/// and sets are sorted, and lists are written as vectors.
std::string to_canonical_edn(const Value& value);

}  // namespace faultline::formats
