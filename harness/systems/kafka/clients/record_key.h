// The keys of the workload's records. A history knows a key by a number, and the key N has the
// bytes "key-N".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/random.h"
#include "harness/scenario/document.h"

namespace faultline::harness {

/// Higher numbers stand for the keys that steps state as texts.
inline constexpr std::int64_t numbered_keys = std::int64_t{1} << 40;

std::string numbered_key(std::int64_t number);
/// Returns nothing unless `bytes` are those of a numbered_key() below `numbered_keys`.
std::optional<std::int64_t> number_of_key(std::string_view bytes);
/// Returns the key as a step states it.
Node node_of_key(std::string_view bytes);

/// Samples a number below `keys`. With a `skew` of 80%, the first 20% of the keys get 80% of the
/// samples, and the same holds among those (Gray et al., SIGMOD 1994). A skew of 0 is uniform.
std::int64_t sample_key(RandomStream& random, std::int64_t keys, Ratio skew);

}  // namespace faultline::harness
