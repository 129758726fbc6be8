// Generates arbitrary messages from the same field tables that the decoder, the encoder and the
// printer use.
//
// The generator samples inside a property (rc::check), so that a failing message shrinks field by
// field. Fields that the version lacks keep their defaults, as they do after decoding. The
// properties use a fixed seed, so a test run depends only on the code.
#pragma once

#include <rapidcheck.h>

#include <cstring>
#include <limits>
#include <sstream>
#include <string>

#include "base/slice.h"
#include "base/uuid.h"
#include "broker/protocol/api.h"
#include "codec/records.h"

namespace faultline::protocol::arbitrary {

inline std::int64_t number(std::int64_t low, std::int64_t high) {
  // inRange excludes its end, so the widest range omits its maximum. edge() generates that value.
  return *rc::gen::inRange<std::int64_t>(
      low, high == std::numeric_limits<std::int64_t>::max() ? high : high + 1);
}

inline std::size_t count(std::size_t most) {
  return static_cast<std::size_t>(number(0, static_cast<std::int64_t>(most)));
}

template <class T>
T edge_or_number() {
  constexpr std::int64_t low = std::numeric_limits<T>::min();
  constexpr std::int64_t high = std::numeric_limits<T>::max();
  switch (number(0, 7)) {
    case 0: return static_cast<T>(low);
    case 1: return static_cast<T>(high);
    default: return static_cast<T>(number(low, high));
  }
}

inline std::string text() {
  std::string result(count(12), '\0');
  for (char& c : result) c = static_cast<char>(number(0, 255));
  return result;
}

template <class T>
void set(void* value, const T& sampled) {
  std::memcpy(value, &sampled, sizeof sampled);
}

/// `value` points to a default object of `type`.
inline void fill(const WireType& type, void* value, Format format, bool may_be_null = true) {
  auto* const bytes = static_cast<char*>(value);
  switch (type.kind) {
    case WireKind::boolean: return set(value, number(0, 1) == 1);
    case WireKind::int8: return set(value, edge_or_number<std::int8_t>());
    case WireKind::int16: return set(value, edge_or_number<std::int16_t>());
    case WireKind::int32: return set(value, edge_or_number<std::int32_t>());
    case WireKind::int64: return set(value, edge_or_number<std::int64_t>());
    case WireKind::float64: return set(value, static_cast<double>(edge_or_number<std::int32_t>()));
    case WireKind::uuid:
      return set(value, Uuid::of(static_cast<std::uint64_t>(edge_or_number<std::int64_t>()),
                                 static_cast<std::uint64_t>(number(0, 255))));
    case WireKind::string: *static_cast<std::string*>(value) = text(); return;
    case WireKind::blob: {
      const std::string sampled = text();
      return static_cast<Blob*>(value)->assign(sampled.begin(), sampled.end());
    }
    case WireKind::records:
      for (std::size_t parts = count(2); parts > 0; --parts)
        static_cast<Records*>(value)->append(Slice::copy_of(std::string(count(1000), 'r')));
      return;
    case WireKind::array:
    case WireKind::optional: {
      std::size_t elements = 0;
      if (type.kind == WireKind::array) {
        elements = count(3);
      } else if (!may_be_null || number(0, 2) > 0) {
        elements = 1;
      }
      auto* const first = static_cast<char*>(type.assign(value, elements));
      for (std::size_t i = 0; i < elements; ++i)
        fill(*type.element, first + i * type.element->size, format);
      return;
    }
    case WireKind::structure:
      for (const Field& field : type.fields) {
        if (field.exists(format.version))
          fill(*field.type, bytes + field.offset, format, format.version >= field.nullable_since);
      }
  }
}

/// Checks `property` on `cases` cases that are sampled from a fixed seed. Returns a description of
/// the failure, if there is any.
template <class Property>
std::string failure_of(int cases, Property&& property) {
  rc::detail::TestParams params;
  params.seed = 1;
  params.maxSuccess = cases;
  const auto result = rc::detail::checkTestable(property, rc::detail::TestMetadata(), params);
  if (result.template is<rc::detail::SuccessResult>()) return {};
  std::ostringstream out;
  rc::detail::printResultMessage(result, out);
  return out.str();
}

}  // namespace faultline::protocol::arbitrary
