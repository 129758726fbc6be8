// Turns a C++ type and its table of fields into the constant data that the codec interprets. A
// source that includes this header compiles the tables that it uses. Other sources only see the
// declaration of wire_type(), and link to a FAULTLINE_MESSAGE.
#pragma once

#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "base/uuid.h"
#include "codec/codec.h"
#include "codec/records.h"

namespace faultline::codec {

template <class T>
const void* defaults_of() {
  static const T defaults{};
  return &defaults;
}

constexpr bool any_tagged(std::span<const Field> fields) {
  for (const Field& field : fields) {
    if (field.is_tagged()) return true;
  }
  return false;
}

template <class T>
inline constexpr auto field_table = T::template fields<T>();

template <class T>
struct Described {
  /// offset_of() uses this storage. No T is ever constructed in it.
  union Storage {
    constexpr Storage() : bytes() {}
    constexpr ~Storage() {}
    char bytes[sizeof(T)];
    T object;
  };

  static constexpr WireKind kind() {
    if constexpr (std::is_same_v<T, bool>) return WireKind::boolean;
    if constexpr (std::is_same_v<T, double>) return WireKind::float64;
    if constexpr (std::is_same_v<T, Uuid>) return WireKind::uuid;
    if constexpr (std::is_same_v<T, std::string>) return WireKind::string;
    if constexpr (std::is_same_v<T, Records>) return WireKind::records;
    static_assert(std::is_integral_v<T> || std::is_enum_v<T> || std::is_same_v<T, double> ||
                      std::is_same_v<T, Uuid> || std::is_same_v<T, std::string> ||
                      std::is_same_v<T, Records>,
                  "the codec does not know this type");
    switch (sizeof(T)) {
      case 1: return WireKind::int8;
      case 2: return WireKind::int16;
      case 4: return WireKind::int32;
      default: return WireKind::int64;
    }
  }

  static constexpr WireType describe() {
    if constexpr (requires { T::template fields<T>(); }) {
      constexpr bool has_tags = any_tagged(field_table<T>);
      WireType result{.kind = WireKind::structure,
                      .has_tagged_fields = has_tags,
                      .size = sizeof(T),
                      .fields = field_table<T>};
      if constexpr (has_tags) result.defaults = defaults_of<T>;
      return result;
    } else {
      WireType result{.kind = kind(), .size = sizeof(T), .is_unsigned = std::is_unsigned_v<T>};
      if constexpr (std::is_enum_v<T>) {
        result.is_unsigned = std::is_unsigned_v<std::underlying_type_t<T>>;
        if constexpr (requires(T value) { to_string(value); })
          result.print = [](std::string& out, const void* value) {
            out += to_string(*static_cast<const T*>(value));
          };
      }
      return result;
    }
  }

  static constexpr WireType type = describe();
};

template <>
struct Described<Blob> {
  static constexpr WireType type{.kind = WireKind::blob, .size = sizeof(Blob)};
};

template <class T>
struct Described<std::vector<T>> {
  static WireType::Elements elements(const void* container) {
    const auto& array = *static_cast<const std::vector<T>*>(container);
    return {array.data(), array.size()};
  }
  static void* assign(void* container, std::size_t count) {
    auto& array = *static_cast<std::vector<T>*>(container);
    // Calling resize() would also instantiate the code that moves elements.
    std::vector<T>(count).swap(array);
    return array.data();
  }
  static constexpr WireType type{.kind = WireKind::array,
                                 .size = sizeof(std::vector<T>),
                                 .element = &Described<T>::type,
                                 .elements = elements,
                                 .assign = assign};
};

template <class T>
struct Described<std::optional<T>> {
  static_assert(Described<T>::type.kind >= WireKind::string,
                "only what has a length, and a struct, can be null");

  static WireType::Elements elements(const void* container) {
    const auto& optional = *static_cast<const std::optional<T>*>(container);
    return optional ? WireType::Elements{&*optional, 1} : WireType::Elements{nullptr, 0};
  }
  static void* assign(void* container, std::size_t count) {
    auto& optional = *static_cast<std::optional<T>*>(container);
    optional.reset();
    return count == 0 ? nullptr : &optional.emplace();
  }
  static constexpr WireType type{.kind = WireKind::optional,
                                 .size = sizeof(std::optional<T>),
                                 .element = &Described<T>::type,
                                 .elements = elements,
                                 .assign = assign,
                                 .defaults = defaults_of<T>};
};

template <class T>
const WireType& wire_type() {
  return Described<T>::type;
}

}  // namespace faultline::codec

// Compiles the table of a message for other sources. Use it inside the namespace codec.
#define FAULTLINE_MESSAGE(M) template const WireType& wire_type<M>()
