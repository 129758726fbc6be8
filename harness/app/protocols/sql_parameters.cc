// Decodes the parameters of prepared statements, so that an id is found even if the driver binds it
// in binary. A value of a type that is not known here stays as it is.
//
// Sources: PostgreSQL's "Message Formats" (Bind), and MariaDB's "COM_STMT_EXECUTE".
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <bit>

#include "harness/app/protocols/wire_protocol.h"

namespace faultline::harness {
namespace {

/// Takes values from the front of a message. After its end, all values are empty or zero.
class ParameterReader {
 public:
  explicit ParameterReader(std::string_view bytes) : rest_(bytes) {}

  bool is_at_end() const { return rest_.empty(); }
  std::string_view bytes(std::uint64_t count) {
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  std::uint64_t big_endian(std::size_t count) {
    std::uint64_t value = 0;
    for (const char byte : bytes(count)) value = value << 8 | static_cast<std::uint8_t>(byte);
    return value;
  }
  std::uint64_t little_endian(std::size_t count) {
    std::string reversed(bytes(count));
    std::ranges::reverse(reversed);
    return ParameterReader(reversed).big_endian(count);
  }

 private:
  std::string_view rest_;
};

/// Requires: `bytes` is from 1 to 8.
std::int64_t with_sign(std::uint64_t value, std::size_t bytes) {
  const std::size_t unused_bits = 64 - 8 * bytes;
  return static_cast<std::int64_t>(value << unused_bits) >> unused_bits;
}

std::string floating_point_text(std::uint64_t bits, std::size_t bytes) {
  return bytes == 4 ? fmt::format("{}", std::bit_cast<float>(static_cast<std::uint32_t>(bits)))
                    : fmt::format("{}", std::bit_cast<double>(bits));
}

// A numeric has digits of base 10,000. The first one is multiplied by 10,000 to the power `weight`.
std::string numeric_text(std::string_view value) {
  constexpr std::int64_t digits_max = 32;
  constexpr std::uint64_t minus = 0x4000;
  ParameterReader reader(value);
  reader.bytes(2);  // The number of digits. The missing ones are zero.
  const std::int64_t weight = with_sign(reader.big_endian(2), 2);
  const std::uint64_t sign = reader.big_endian(2);
  const std::uint64_t scale = reader.big_endian(2);
  if (std::abs(weight) > digits_max || scale > 4 * digits_max || (sign != 0 && sign != minus))
    return std::string(value);

  std::string text =
      fmt::format("{}{}", sign == minus ? "-" : "", weight < 0 ? 0 : reader.big_endian(2));
  for (std::int64_t digit = 0; digit < weight; ++digit)
    text += fmt::format("{:04}", reader.big_endian(2));
  std::string fraction(4 * static_cast<std::size_t>(std::max<std::int64_t>(-weight - 1, 0)), '0');
  while (fraction.size() < scale) fraction += fmt::format("{:04}", reader.big_endian(2));
  return scale == 0 ? text : text + "." + fraction.substr(0, scale);
}

std::string postgres_binary_text(std::string_view value, std::uint32_t type) {
  constexpr std::uint32_t unstated = 0, boolean = 16, int8 = 20, int2 = 21, int4 = 23, float4 = 700,
                          float8 = 701, numeric = 1700, uuid = 2950;
  // A client may let the server infer the type. A value that is not text then shows it by its size.
  if (type == unstated &&
      std::ranges::any_of(value, [](char byte) { return static_cast<signed char>(byte) < ' '; }))
    type = value.size() == 16 ? uuid : int8;

  ParameterReader reader(value);
  const std::size_t size = value.size();
  if ((type == int2 || type == int4 || type == int8) && (size == 2 || size == 4 || size == 8))
    return std::to_string(with_sign(reader.big_endian(size), size));
  if ((type == float4 && size == 4) || (type == float8 && size == 8))
    return floating_point_text(reader.big_endian(size), size);
  if (type == boolean && size == 1) return value.front() != 0 ? "true" : "false";
  if (type == numeric) return numeric_text(value);
  if (type != uuid || size != 16) return std::string(value);

  std::vector<std::string> groups;
  for (const unsigned bytes : {4u, 2u, 2u, 2u, 6u})
    groups.push_back(fmt::format("{:0{}x}", reader.big_endian(bytes), 2 * bytes));
  return fmt::format("{}", fmt::join(groups, "-"));
}

std::string mysql_value_text(ParameterReader& reader, std::uint8_t type, bool is_unsigned) {
  constexpr std::uint8_t tiny = 1, small = 2, integer = 3, single = 4, twofold = 5, null = 6,
                         big = 8, medium = 9, year = 13;
  std::size_t size = 0;
  if (type == tiny) size = 1;
  if (type == small || type == year) size = 2;
  if (type == integer || type == medium || type == single) size = 4;
  if (type == big || type == twofold) size = 8;
  if (type == null) return "NULL";
  if (size > 0) {
    const std::uint64_t bits = reader.little_endian(size);
    if (type == single || type == twofold) return floating_point_text(bits, size);
    return is_unsigned ? std::to_string(bits) : std::to_string(with_sign(bits, size));
  }

  // All other values follow their length.
  std::uint64_t length = reader.little_endian(1);
  if (length == 0xfc) {
    length = reader.little_endian(2);
  } else if (length == 0xfd) {
    length = reader.little_endian(3);
  } else if (length == 0xfe) {
    length = reader.little_endian(8);
  }
  return std::string(reader.bytes(length));
}

}  // namespace

std::string postgres_parameters(std::string_view rest, std::span<const std::uint32_t> types) {
  constexpr std::uint64_t null_length = 0xffff'ffff;
  ParameterReader reader(rest);
  const std::string_view formats = reader.bytes(2 * reader.big_endian(2));
  const std::uint64_t count = reader.big_endian(2);

  std::vector<std::string> values;
  for (std::size_t index = 0; index < count && !reader.is_at_end(); ++index) {
    // A single format code applies to all parameters.
    const std::size_t format = formats.size() == 2 ? 1 : 2 * index + 1;
    const bool is_binary = format < formats.size() && formats[format] == 1;
    const std::uint64_t length = reader.big_endian(4);
    const std::string_view value = length == null_length ? "NULL" : reader.bytes(length);
    values.push_back(is_binary && length != null_length
                         ? postgres_binary_text(value, index < types.size() ? types[index] : 0)
                         : std::string(value));
  }
  return fmt::format("{}", fmt::join(values, ", "));
}

std::string mysql_parameters(std::string_view rest, std::size_t count, std::string& types) {
  if (count == 0) return {};
  ParameterReader reader(rest);
  const std::string_view nulls = reader.bytes((count + 7) / 8);
  if (reader.little_endian(1) == 1) types = reader.bytes(2 * count);
  if (types.size() != 2 * count || 8 * nulls.size() < count) return std::string(rest);

  std::vector<std::string> values;
  for (std::size_t index = 0; index < count; ++index) {
    const bool is_null = (nulls[index / 8] >> index % 8 & 1) != 0;
    const auto type = static_cast<std::uint8_t>(types[2 * index]);
    values.push_back(is_null ? "NULL" : mysql_value_text(reader, type, types[2 * index + 1] != 0));
  }
  return fmt::format("{}", fmt::join(values, ", "));
}

}  // namespace faultline::harness
