// Manager: the leader's side of share groups (KIP-932) on one broker, like Kafka's
// SharePartitionManager. It has the share sessions, the share-partitions and their timer.
//
// A quarter of share.leader.max.bytes is for the sessions, and the rest for the share-partitions.
// While there is no share-partition, there is no fiber and no timer. No function here suspends.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "broker/protocol/messages/describe_log_dirs.h"
#include "broker/share/delivery/sessions.h"
#include "broker/share/group_store.h"

namespace faultline::share {

class Manager {
 public:
  /// The keys point into the values.
  using Groups = std::map<std::string_view, std::shared_ptr<GroupStore>>;

  explicit Manager(const Host& host);
  ~Manager() noexcept(false);

  Sessions& sessions() { return sessions_; }
  const Groups& groups() const { return groups_; }
  const Commons& commons() const { return commons_; }
  /// Adds an observer, which sees each decision. It must not suspend.
  void observe(std::function<void(const Observation&)> observer) {
    commons_.observers.push_back(std::move(observer));
  }
  /// The quotas are kept with the connections, and may end before this object: pass {} then.
  void charge_letters_with(ChargeLetters charge) { commons_.charge_letters = std::move(charge); }

  /// Returns the share-partitions that cannot go on without an operator, up to a hundred.
  std::vector<protocol::StoppedQueue> stopped_queues() const;

  /// Returns a number for Sessions::open(). Its sessions end when the last copy is destroyed.
  std::shared_ptr<const std::uint64_t> new_connection();
  /// Closes the session and releases its member's records, unless the session has ended already.
  void end(const SessionPtr& session);

  /// Returns nullptr if the share-partition is not open.
  std::shared_ptr<SharePartition> find(std::string_view group, const TopicIdPartition& id) const;
  /// Like find(), but opens the share-partition if necessary. It loads in the background.
  /// Requires: this broker leads `partition`. Errors: KAFKA_STORAGE_ERROR (there is no memory).
  Outcome<std::shared_ptr<SharePartition>> open(std::string_view group,
                                                const std::shared_ptr<Partition>& partition);
  std::int32_t lock_duration_ms(std::string_view group) const;
  /// Returns an empty text if the group writes no dead letters.
  std::string dead_letter_topic(std::string_view group) const;

 private:
  void run_timer();

  Commons commons_;
  Sessions sessions_;
  Groups groups_;
  std::uint64_t connections_ = 0;
  bool has_timer_ = false;
  TaskGroup tasks_;
};

}  // namespace faultline::share
