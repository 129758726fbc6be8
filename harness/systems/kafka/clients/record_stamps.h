// What the producers know about their records and the history does not: their sizes in a log, and
// timestamps from a wrong clock. The checks of retention need both (topics/retained_topics.h).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/time.h"
#include "broker/client/record.h"

namespace faultline::harness {

/// A record is identified by its number (record_number.h).
class RecordStamps {
 public:
  /// Notes what a right wall clock showed at the time zero. Until then, no timestamp is wrong.
  void note_true_clock(WallTime at_zero) { wall_at_zero_ = at_zero; }
  void note_timestamp(std::int64_t number, const std::string& topic, WallTime stamped, Time now);
  void note_size(std::int64_t number, const client::ProducerRecord& record, bool is_compressed);

  /// Returns the most that the record can take in a log, if that was noted.
  std::optional<std::int32_t> bytes_of(std::int64_t number) const;
  /// Returns how far the record's timestamp lay in the past when it was sent.
  Duration lag_of(std::int64_t number) const;
  /// These return the highest lag_of() in one topic, and in all.
  Duration longest_lag(const std::string& topic) const;
  Duration longest_lag() const { return longest_lag_; }

 private:
  std::optional<WallTime> wall_at_zero_;
  std::map<std::int64_t, std::int32_t> bytes_;
  std::map<std::int64_t, Duration> lags_;  // Records with a right timestamp have no entry.
  std::map<std::string, Duration> topic_lags_;
  Duration longest_lag_{};
};

}  // namespace faultline::harness
