#include "broker/node/meters.h"

#include <utility>

namespace faultline {

void Meters::forget_deleted_topics(const metadata::ClusterImage& image) {
  if (std::exchange(removals_as_of_, image.removals_as_of()) == image.removals_as_of()) return;
  std::erase_if(topics_, [&](const auto& entry) { return image.topic(entry.first) == nullptr; });
}

void Meters::count_request(RequestKind kind, protocol::ErrorCode error, Time received, Time now) {
  auto found = requests.find(kind);
  if (found == requests.end()) [[unlikely]] {
    if (protocol::find_api(kind.api) == nullptr) return;
    found = requests.try_emplace(kind).first;
  }
  RequestMeters& meters = found->second;
  meters.latencies.add(now, now - received);
  ++(error == protocol::ErrorCode::none ? meters.successes : meters.errors[error]);
}

}  // namespace faultline
