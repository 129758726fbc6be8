// StrayLogs: the logs and other files in a broker's data directories that it has set aside
// (runtime/stray.h). `health` and the metrics show them until an operator removes them.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/topic_partition.h"
#include "broker/replica/log_directories.h"
#include "runtime/env.h"

namespace faultline {

struct StrayLog {
  LogDirectory* home = nullptr;
  std::string path;  // The path in `home`. It has a stray's name, unless the rename has failed.
  std::uint64_t bytes = 0;
  std::optional<Uuid> topic_id;  // This is empty if the stray is not a whole log.
};

class StrayLogs {
 public:
  StrayLogs(Env& env, Duration disk_timeout) : env_(env), disk_timeout_(disk_timeout) {}

  /// Counts `path` as a stray, and warns of it. Suspends. Errors: cancelled.
  Result<> add(LogDirectory& home, const std::string& path, std::string_view why);
  /// Renames `path` to a stray's name, and calls add(). If the rename fails, the stray is counted
  /// under its old name. Suspends. Errors: as rename_to_stray().
  Result<> set_aside(LogDirectory& home, const std::string& path, std::string_view why);

  /// Returns the largest stray that was this partition's folder, in a directory that works.
  std::optional<StrayLog> find(const TopicPartition& name, const Uuid& topic_id) const;
  /// Returns the partitions whose folders have become strays.
  std::set<TopicIdPartition> partitions() const;
  void note_renamed(const LogDirectory& home, const std::string& from, const std::string& to);
  void forget(const LogDirectory& home, const std::string& path);

  /// Returns the strays, without those that an operator has removed more than a second ago.
  /// Suspends.
  std::vector<StrayLog> current();

 private:
  Time deadline() const { return after(env_.clock.now(), disk_timeout_); }

  // These members never change.
  Env& env_;
  const Duration disk_timeout_;
  // These members change, and exist only in memory.
  std::vector<StrayLog> strays_;
  Time next_check_{};
};

}  // namespace faultline
