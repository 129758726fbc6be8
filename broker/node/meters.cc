#include "broker/node/meters.h"

#include <variant>

namespace faultline {

void Meters::forget_topics_removed_by(std::span<const metadata::Record> records,
                                      const metadata::ClusterImage& image) {
  forget_deleted_topics(image);
  std::int64_t applied = image.applied();
  for (const metadata::Record& record : records) {
    ++applied;
    const auto* removal = std::get_if<metadata::RemoveTopicRecord>(&record);
    if (removal == nullptr) continue;
    topics_.erase(removal->topic_id);
    removals_as_of_ = applied;
  }
}

void Meters::forget_deleted_topics(const metadata::ClusterImage& image) {
  // A request that ends after its topic's deletion leaves an entry behind.
  const bool has_many_left_over = topics_.size() > 2 * image.topics().size();
  const bool has_missed_removals = removals_as_of_ != image.removals_as_of();
  removals_as_of_ = image.removals_as_of();
  if (!has_missed_removals && !has_many_left_over) return;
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
