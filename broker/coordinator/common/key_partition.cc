#include "broker/coordinator/common/key_partition.h"

#include <boost/locale/utf.hpp>

namespace faultline::coordinator {

std::int32_t partition_of_key(std::string_view key, std::size_t partition_count) {
  namespace utf = boost::locale::utf;
  std::uint32_t hash = 0;
  for (auto at = key.begin(); at != key.end();) {
    const auto first = at;
    utf::code_point point = utf::utf_traits<char>::decode(at, key.end());
    if (!utf::is_valid_codepoint(point)) {
      point = 0xFFFD;
      at = first + 1;
    }
    char16_t units[2];
    const char16_t* end = utf::utf_traits<char16_t>::encode(point, units);
    for (const char16_t* unit = units; unit != end; ++unit) hash = hash * 31 + *unit;
  }
  // INT32_MIN has no absolute value in 32 bits. Kafka maps it to 0.
  const std::uint32_t magnitude = (hash > INT32_MAX ? 0 - hash : hash) & INT32_MAX;
  return static_cast<std::int32_t>(magnitude % partition_count);
}

}  // namespace faultline::coordinator
