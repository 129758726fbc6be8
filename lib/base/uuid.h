// A Uuid is the 16 bytes that identify a topic or a log directory on the wire. As in Kafka's tools,
// it is printed as URL-safe base64 without padding.
#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

namespace faultline {

struct Uuid {
  std::array<std::uint8_t, 16> bytes{};

  /// Builds an id from two halves, which are stored in big-endian order with `high` first.
  static Uuid of(std::uint64_t high, std::uint64_t low);

  /// The zero id means "no id" in every Uuid field.
  bool is_zero() const { return *this == Uuid{}; }

  auto operator<=>(const Uuid&) const = default;
};

/// Returns 22 characters from [A-Za-z0-9_-].
std::string to_string(const Uuid& id);

/// Reads what to_string wrote. Errors: malformed.
Result<Uuid> parse_uuid(std::string_view text);

}  // namespace faultline
