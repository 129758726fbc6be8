// Which partition of an internal topic holds a group id or a transactional id. Tools compute this too, so it is Kafka's rule.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace faultline::coordinator {

/// The absolute value of Java's String.hashCode, which runs over UTF-16 units, modulo `partition_count`. A byte that is not UTF-8
/// counts as U+FFFD. Requires: partition_count > 0.
std::int32_t partition_of_key(std::string_view key, std::size_t partition_count);

}  // namespace faultline::coordinator
