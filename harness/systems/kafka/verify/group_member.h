// GroupMember: a member of one of the two groups of a verification. It joins, follows its assignments, reads the topic from the
// group's offsets, and writes all that into the history, as the members of a simulated run do (workloads/member.h).
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "broker/client/consumer/group_consumer.h"
#include "harness/systems/kafka/verify/recording.h"

namespace faultline::harness::verify {

class GroupMember {
 public:
  struct Work {
    std::function<void(const std::vector<client::ConsumerRecord>&)> process;  // Processes the records of one poll. The list may be empty.
    std::function<void()> before_revoking;
  };

  GroupMember(Recording& recording, std::string group, std::string name, std::int32_t process);

  /// Joins again whenever the membership ends. Leaves and returns when the recording stops.
  void run(const Work& work);

  // The callbacks of Work use the following functions.

  client::GroupConsumer& consumer() { return *consumer_; }
  /// Says that an operation of this member belongs to its group, in the present generation.
  void set_group(checkers::OperationId operation);
  /// Begins a commit of `offsets` in the history.
  checkers::OperationId invoke_commit(const client::Offsets& offsets);
  /// Suspends.
  client::ClientResult<client::Offsets> fetch_offsets(const client::PartitionSet& partitions);
  /// Returns: the text of the error; empty if there is none.
  std::string note(const client::ClientResult<>& result);

 private:
  void run_membership(const Work& work);
  client::ClientResult<client::Places> find_places(const client::PartitionSet& partitions);
  void recover(const client::PartitionError& failed);
  void record_owned();

  // Constant after construction.
  Recording& recording_;
  const std::string group_;
  const std::string name_;
  const std::int32_t process_;
  // Volatile.
  std::uint64_t joins_ = 0;
  client::GroupConsumer* consumer_ = nullptr;  // This pointer is set while the member belongs to the group.
};

}  // namespace faultline::harness::verify
