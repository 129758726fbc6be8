// What the readers of all SQL databases share. Pure.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <bit>
#include "app/protocols/wire_protocol.h"

namespace faultline::harness {

/// The errors with which a database refuses a statement. The server itself raises them, because the
/// statement is replaced by one that fails. So the transaction is in the state that the error
/// means. The first is the default, and the last one refuses a record for good.
inline constexpr std::array<std::string_view, 4> sql_errors{"deadlock", "serialization_failure",
                                                            "read_only", "check_violation"};

/// Returns `own` with the requests, errors and advice of any SQL database.
ServerKind sql_database(ServerKind own);

/// Classifies SQL text. If it has several statements, a commit outranks a write, and a write
/// outranks a read. Returns nullptr for BEGIN, SET and similar statements. Only the database knows
/// whether a read also writes (write_detector.h).
const RequestKind* kind_of_sql(std::string_view statements);

/// Requires: `bytes` is from 1 to 8.
inline std::int64_t with_sign(std::uint64_t value, std::size_t bytes) {
  const std::size_t unused_bits = 64 - 8 * bytes;
  return static_cast<std::int64_t>(value << unused_bits) >> unused_bits;
}

inline std::string floating_point_text(std::uint64_t bits, std::size_t bytes) {
  return bytes == 4 ? fmt::format("{}", std::bit_cast<float>(static_cast<std::uint32_t>(bits)))
                    : fmt::format("{}", std::bit_cast<double>(bits));
}

}  // namespace faultline::harness
