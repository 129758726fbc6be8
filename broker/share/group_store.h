// GroupStore: the share-partitions that one group has on this broker, and their traffic to the
// group's coordinator.
//
// One request is in flight at a time. It has all changes that were made during the one before, so
// busy members share their commits without a timer. A request that fails is repeated until it
// succeeds or is fenced. The fibers exist only while there is work, and keep this object alive.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/config/group_config.h"
#include "broker/share/share_partition.h"

namespace faultline::share {

class GroupStore : public std::enable_shared_from_this<GroupStore> {
 public:
  GroupStore(Commons& commons, std::string id);
  ~GroupStore();
  GroupStore(const GroupStore&) = delete;
  GroupStore& operator=(const GroupStore&) = delete;

  Commons& commons() const { return commons_; }
  const std::string& id() const { return id_; }
  /// The settings in force. The results may change at the next suspension.
  const GroupConfig& config();
  const Rules& rules();

  /// Replaces a charge of `before` bytes.
  void charge(std::size_t before, std::size_t now);
  /// While memory is scarce for a group, it opens no share-partition, and its windows stay small.
  bool is_scarce() const { return commons_.bytes > bytes_limit() / 4 * 3; }
  /// Returns how many more ranges the group's windows may have.
  std::size_t free_ranges() const;
  void drop_closed();

  /// These two start a fiber, unless it runs already. They do not suspend.
  void start_storing();
  void start_dead_letters();

  /// They refer back to this object, so the Manager must remove them.
  std::map<TopicIdPartition, std::shared_ptr<SharePartition>> partitions;

 private:
  using Batch = std::vector<std::shared_ptr<SharePartition>>;

  std::size_t bytes_limit() const;
  void start(std::string_view name, bool& is_running, void (GroupStore::*work)());
  void store_all();
  Time next_retry();
  Batch next_batch();
  /// These two fail if there is no response. A share-partition gets its own error itself.
  Outcome<> read(const Batch& batch);
  Outcome<> write(const Batch& batch);
  template <class Response, class Request>
  Outcome<Response> ask(const Request& request);
  void write_all_dead_letters();

  // These members never change.
  Commons& commons_;
  const std::string id_;
  // These members change, and exist only in memory.
  GroupConfig config_;
  Rules rules_;
  std::int64_t settings_as_of_ = -1;
  TopicIdPartition last_asked_{};
  std::size_t bytes_ = 0;
  Condition more_to_store_;
  bool is_storing_ = false;
  bool writes_dead_letters_ = false;
};

}  // namespace faultline::share
