#include "broker/config/throttled_replicas.h"

#include "broker/config/config_table.h"
#include "broker/config/value_text.h"

namespace faultline {

std::optional<ThrottledReplicas> ThrottledReplicas::parse(std::string_view text) {
  if (text.size() > list_bytes_max) return std::nullopt;
  ThrottledReplicas replicas;
  replicas.all_ = without_blanks(text) == "*";
  if (replicas.all_) return replicas;

  for (const std::string_view item : list_items(text)) {
    if (item.empty()) continue;
    const std::size_t colon = item.find(':');
    if (colon == std::string_view::npos) return std::nullopt;
    const Result<std::int64_t> partition =
        config_detail::parse_integer("partition", item.substr(0, colon), 0, INT32_MAX);
    const Result<std::int64_t> broker =
        config_detail::parse_integer("broker", item.substr(colon + 1), 0, INT32_MAX);
    if (!partition || !broker) return std::nullopt;
    replicas.named_.emplace(*partition, *broker);
  }
  return replicas;
}

}  // namespace faultline
