// A sequence number is a record's position among the records that a Kafka producer has sent to a
// partition. Sequence numbers go from 0 to INT32_MAX and then wrap to 0 (KIP-98).
#pragma once

#include <cstdint>

namespace faultline {

/// Returns the sequence number that comes `count` records after `sequence`.
constexpr std::int32_t sequence_after(std::int32_t sequence, std::uint64_t count) {
  return static_cast<std::int32_t>((static_cast<std::uint64_t>(sequence) + count) & INT32_MAX);
}

/// Returns the order of two numbers that wrap after INT32_MAX, such as sequence numbers or the
/// epochs of a group. The shorter distance between them decides. Requires: neither is negative.
constexpr bool wrapping_precedes(std::int32_t earlier, std::int32_t later) {
  const std::uint32_t distance =
      (static_cast<std::uint32_t>(later) - static_cast<std::uint32_t>(earlier)) & INT32_MAX;
  return distance != 0 && distance <= INT32_MAX / 2;
}

}  // namespace faultline
