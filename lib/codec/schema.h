// The building blocks for describing a message once. Each struct of a message has a table of its
// fields:
//
//   template <class Self>
//   static constexpr auto fields() {
//     return field_list(field("name", &Self::name, until(12)),
//                       field("topic_id", &Self::topic_id, since(13)));
//   }
//
// The compiler turns this table into constant data, a `WireType` (tables.h). One decoder, one
// encoder and one printer interpret that data for all messages (codec.cc), and so does the
// generator of the property tests. The table is a template, so it is compiled only where it is
// used.
//
// If a version lacks a field, the encoder omits the field and the decoder leaves it at its default
// value. A tagged field is also omitted if it equals its default. The member's C++ type determines
// the rest of the encoding. For example, a std::optional is nullable.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <string_view>

namespace faultline::codec {

using Version = std::int16_t;

inline constexpr Version never = std::numeric_limits<Version>::max();

/// The first tag of Faultline's own fields in Kafka's messages. Kafka numbers its tags from 0. See
/// docs/internals/formats/wire.md.
inline constexpr int own_tags = 10000;

/// How a value is written. An enum has the kind of its underlying integer.
enum class WireKind : std::uint8_t {
  boolean,
  int8,
  int16,
  int32,
  int64,
  float64,
  uuid,
  string,
  blob,
  records,
  array,     // std::vector
  optional,  // std::optional
  structure,
};

struct WireType;

/// One member of a struct.
struct Field {
  const WireType* type;
  std::uint16_t offset;  // The member's byte offset in the struct.
  WireKind kind;  // A copy of type->kind, so that the codec need not load `type` for a number.
  Version since = 0;
  Version until = never - 1;
  /// The first version that allows null, if the member is a std::optional.
  Version nullable_since = 0;
  int tag = -1;
  const char* name = nullptr;

  constexpr bool is_tagged() const { return tag >= 0; }
  constexpr bool exists(Version version) const { return version >= since && version <= until; }
};

/// The codec's description of a C++ type. Its functions take the address of an object of that type.
struct WireType {
  /// The elements of an array, or the value of a non-empty optional.
  struct Elements {
    const void* first;
    std::size_t count;
  };

  WireKind kind;
  bool has_tagged_fields = false;
  std::uint32_t size;  // sizeof

  // Set for a structure.
  std::span<const Field> fields = {};

  // Set for an array or an optional.
  const WireType* element = nullptr;
  Elements (*elements)(const void* container) = nullptr;
  /// Replaces the contents with `count` default elements. Returns: the first element.
  void* (*assign)(void* container, std::size_t count) = nullptr;

  /// Returns a default object for a structure with tagged fields, or a default element for an
  /// optional.
  const void* (*defaults)() = nullptr;

  /// Appends the name of the value. Set for an enum that has a to_string().
  void (*print)(std::string& out, const void* value) = nullptr;
  bool is_unsigned = false;
};

struct Since {
  Version version;
  constexpr void apply(Field& target) const { target.since = version; }
};
struct Until {
  Version version;
  constexpr void apply(Field& target) const { target.until = version; }
};
struct Nullable {
  Version version;
  constexpr void apply(Field& target) const { target.nullable_since = version; }
};
struct Tagged {
  int tag;
  Version version;
  constexpr void apply(Field& target) const {
    target.tag = tag;
    target.since = version;
  }
};

/// First version that has the field.
constexpr Since since(Version version) { return {version}; }
/// Last version that has the field.
constexpr Until until(Version version) { return {version}; }
/// The first version in which the field may be null. Earlier versions write an empty value instead.
constexpr Nullable nullable(Version version) { return {version}; }
/// Declares a tagged field with this tag, starting at `version`.
constexpr Tagged tagged(int tag, Version version) { return {tag, version}; }

/// The definition is in tables.h. Only the source files that compile tables include that header.
template <class T>
struct Described;

/// Returns the offset of a member in its struct. A constant expression cannot subtract the two
/// addresses, but it can compare them.
template <class Owner, class T>
constexpr std::uint16_t offset_of(T Owner::* member) {
  const typename Described<Owner>::Storage storage;
  const void* const address = &(storage.object.*member);
  std::size_t offset = 0;
  while (address != &storage.bytes[offset]) offset += alignof(T);
  return static_cast<std::uint16_t>(offset);
}

template <class Owner, class T, class... Options>
constexpr Field field(const char* name, T Owner::* member, Options... options) {
  Field result{.type = &Described<T>::type,
               .offset = offset_of(member),
               .kind = Described<T>::type.kind,
               .name = name};
  (options.apply(result), ...);
  return result;
}

template <class... Fields>
constexpr std::array<Field, sizeof...(Fields)> field_list(const Fields&... fields) {
  return {fields...};
}

}  // namespace faultline::codec
