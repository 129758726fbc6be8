#include "broker/node/share_lags.h"

#include <algorithm>

#include "broker/node/broker.h"
#include "broker/node/partition_ends.h"

namespace faultline {
namespace {

/// Returns whether the partition has had a leader that may have replaced the state's last record.
bool may_be_replaced(const metadata::ClusterImage& image, const ShareLag& one) {
  const metadata::TopicImage* topic = image.topic(one.partition.topic);
  const metadata::PartitionRecord* record =
      topic == nullptr ? nullptr : image.partition(topic->id, one.partition.partition);
  // A leader that has loaded the state has compared the epochs itself.
  return record != nullptr &&
         record->leader_epoch >
             std::max(one.position.leader_epoch, group::last_record_epoch(one.position));
}

}  // namespace

void find_share_lags(Broker& broker, Env& env, std::deque<ShareLag>& lags) {
  PartitionEnds ends;
  for (std::size_t i = 0; i < lags.size(); ++i, maybe_yield()) ends.try_emplace(lags[i].partition);
  find_ends(broker, env, ends);

  PartitionEnds starts;
  EpochEnds epoch_ends;
  for (const ShareLag& one : lags) {
    maybe_yield();
    if (!ends.at(one.partition)) continue;
    starts.try_emplace(one.partition);
    if (may_be_replaced(broker.image(), one))
      epoch_ends.try_emplace({one.partition, group::last_record_epoch(one.position)});
  }
  find_starts(broker, env, starts);
  find_epoch_ends(broker, env, epoch_ends);

  for (ShareLag& one : lags) {
    maybe_yield();
    const std::optional<std::int64_t> end = ends.at(one.partition);
    const std::optional<std::int64_t> start = end ? starts.at(one.partition) : std::nullopt;
    if (!start) continue;

    group::SharePosition& position = one.position;
    const auto asked = epoch_ends.find({one.partition, group::last_record_epoch(position)});
    if (asked != epoch_ends.end()) {
      if (!asked->second) continue;
      const std::int64_t valid = std::max(
          *start,
          group::valid_end(position, asked->second->epoch, asked->second->end_offset, *end));
      if (valid < position.end_offset)
        position.progress = position.start_offset = std::min(position.start_offset, valid);
    }
    one.lag = std::max<std::int64_t>(*end - std::max(position.progress, *start), 0);
  }
}

}  // namespace faultline
