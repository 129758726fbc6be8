// The keys that Kafka 3 and its predecessors had and Kafka 4 has removed. Files in use still have
// them, so the broker says what has become of each.
#pragma once

#include <string_view>

namespace faultline {

/// Returns why `key` has no effect here, or an empty text if it is not such a key.
std::string_view meaning_of_retired_key(std::string_view key);

}  // namespace faultline
