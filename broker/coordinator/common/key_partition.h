// Maps a group id or a transactional id to a partition of an internal topic. The rule is the same
// as Kafka's, because tools compute this mapping too.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace faultline::coordinator {

/// Returns the absolute value of Java's String.hashCode, modulo `partition_count`. The hash runs
/// over UTF-16 units, and a byte that is not valid UTF-8 counts as U+FFFD.
/// Requires: partition_count > 0.
std::int32_t partition_of_key(std::string_view key, std::size_t partition_count);

}  // namespace faultline::coordinator
