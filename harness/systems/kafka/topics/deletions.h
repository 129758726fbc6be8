// What retention and requests have deleted from the starts of the scenario's logs. Admins, monitors
// and final reads tell it, and the checks then know which records may or must be missing.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "base/topic_partition.h"

namespace faultline::harness {

class Deletions {
 public:
  using Starts = std::map<TopicPartition, std::int64_t>;

  /// Notes that a broker has given `offset` as the start of the log.
  void note_log_start(const TopicPartition& partition, std::int64_t offset);
  /// Notes a DeleteRecords request. The records may be gone as soon as it is sent.
  void note_requested_deletion(const TopicPartition& partition, std::int64_t offset);
  void note_confirmed_deletion(const TopicPartition& partition, std::int64_t offset);
  /// Returns the highest offset of a request, or 0.
  std::int64_t requested_below(const TopicPartition& partition) const;

  /// Retention or a request may have deleted the records below this offset.
  Starts deleted_below;
  /// A response confirmed deletion up to this offset, so records below it must not be read again.
  Starts gone_below;

 protected:
  void forget_deletions(const std::string& topic);

 private:
  Starts requested_below_;
};

/// Removes the entries of a topic from a map whose keys are partitions.
template <class Map>
void erase_topic(Map& map, const std::string& topic) {
  map.erase(map.lower_bound({topic, INT32_MIN}), map.upper_bound({topic, INT32_MAX}));
}

}  // namespace faultline::harness
