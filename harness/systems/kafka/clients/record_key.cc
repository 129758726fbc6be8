#include "harness/systems/kafka/clients/record_key.h"

#include <algorithm>

#include "base/text.h"
#include "harness/scenario/values.h"

namespace faultline::harness {
namespace {

constexpr std::string_view numbered_key_prefix = "key-";

}  // namespace

std::string numbered_key(std::int64_t number) {
  return std::string(numbered_key_prefix) + std::to_string(number);
}

std::optional<std::int64_t> number_of_key(std::string_view bytes) {
  if (!bytes.starts_with(numbered_key_prefix)) return std::nullopt;
  const auto number = integer_value<std::int64_t>(bytes.substr(numbered_key_prefix.size()));
  if (!number || *number < 0 || *number >= numbered_keys) return std::nullopt;
  return numbered_key(*number) == bytes ? number : std::nullopt;
}

Node node_of_key(std::string_view bytes) {
  const std::optional<std::int64_t> number = number_of_key(bytes);
  return number ? node_of(*number) : node_of(bytes);
}

std::int64_t sample_key(RandomStream& random, std::int64_t keys, Ratio skew) {
  std::uint64_t first = 0;
  auto end = static_cast<std::uint64_t>(keys);
  const std::uint64_t whole = skew.denominator;
  const std::uint64_t rest = whole - skew.numerator;
  while (skew.numerator > 0 && first == 0 && end > 1) {
    const std::uint64_t hot =
        std::max<std::uint64_t>(end / whole * rest + end % whole * rest / whole, 1);
    (random.chance(skew) ? end : first) = hot;
  }
  return static_cast<std::int64_t>(first + random.below(end - first));
}

}  // namespace faultline::harness
