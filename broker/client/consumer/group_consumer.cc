#include "broker/client/consumer/group_consumer.h"

#include <algorithm>
#include <iterator>

#include "broker/client/consumer/assignors.h"
#include "broker/protocol/messages/offset_commit.h"
#include "broker/protocol/messages/offset_fetch.h"

namespace faultline::client {

using protocol::ErrorCode;

Result<> GroupConfig::validate() const {
  if (group_id.empty()) return Error(Errc::invalid_argument, "group.id must not be empty");
  if (instance_id.has_value() && instance_id->empty())
    return Error(Errc::invalid_argument, "group.instance.id must not be empty");
  if (std::max(group_id.size(), instance_id.value_or("").size()) > INT16_MAX) {
    return Error(Errc::invalid_argument,
                 "group.id and group.instance.id: expected at most 32767 bytes");
  }

  if (topics.empty() && !pattern.has_value())
    return Error(Errc::invalid_argument, "a member needs a topic to subscribe to");
  if (protocol != GroupProtocol::consumer && (pattern.has_value() || assignor.has_value())) {
    return Error(Errc::invalid_argument,
                 "a pattern and group.remote.assignor need group.protocol=consumer");
  }

  TRY(require_positive(rebalance_timeout, "max.poll.interval.ms"));
  TRY(require_positive(heartbeat_interval, "heartbeat.interval.ms"));
  if (heartbeat_interval < session_timeout) return {};
  return Error(Errc::invalid_argument,
               "heartbeat.interval.ms must be less than session.timeout.ms");
}

std::vector<std::string> Subscription::assignors(GroupProtocol protocol) const {
  std::vector<std::string> names;
  if (protocol == GroupProtocol::consumer) {
    if (assignor.has_value()) names.push_back(*assignor);
    return names;
  }
  // A member that first gives up all its partitions can use either assignor.
  if (protocol == GroupProtocol::classic) names.emplace_back(range_assignor);
  names.emplace(assignor == cooperative_assignor ? names.begin() : names.end(),
                cooperative_assignor);
  return names;
}

GroupConsumer::GroupConsumer(const Env& env, const ConsumerConfig& config, GroupConfig group,
                             GroupHooks hooks, std::string_view name)
    : cluster_config_(config.cluster),
      config_(std::move(group)),
      hooks_(std::move(hooks)),
      cluster_(env, config.cluster, std::string(name) + ".group"),
      coordinator_(cluster_, CoordinatorKind::group, config_.group_id),
      consumer_(env, config, name),
      parts_{config_, cluster_config_, cluster_, coordinator_, membership_},
      tasks_(env.tasks),
      watchdog_(env.tasks) {
  ENSURE(config_.validate().has_value());

  membership_.identity.group_id = config_.group_id;
  membership_.identity.instance_id = config_.instance_id;
  membership_.subscription = {config_.topics, config_.pattern, config_.assignor};
  membership_.wake_user = [this] { consumer_.wake(); };
  if (config_.without_coordinator == WithoutCoordinator::follows_no_new_leader)
    consumer_.ask_before_new_leader([this] { return coordinator_.is_known(); });

  tasks_.spawn("consumer.member", [this, ids = env.random.child(name).stream("client.member_id")] {
    keep_membership(ids);
  });
  if (config_.poll_interval_max)
    watchdog_.spawn("consumer.watchdog", [this] { leave_when_idle(); });
}

void GroupConsumer::keep_membership(RandomStream ids) {
  ended_ = config_.protocol == GroupProtocol::consumer ? keep_consumer_membership(parts_, ids)
                                                       : keep_classic_membership(parts_);
  membership_.is_joined = false;
  membership_.lost = true;
  membership_.assign({});
}

/// Ends the membership once the user has not called poll() for `poll_interval_max`.
void GroupConsumer::leave_when_idle() {
  const auto due = [this] {
    return after(std::min(idle_since_, cluster_.clock().now()), *config_.poll_interval_max);
  };
  while (cluster_.clock().now() < due()) {
    if (!sleep_until(due())) return;
  }
  tasks_.cancel();
  tasks_.join();
  ended_ = ClientError(ErrorCode::unknown_member_id, "no poll came within max.poll.interval.ms");
  // If this request fails, the membership ends when the session expires.
  static_cast<void>(end_membership(parts_.request_deadline()));
}

ClientResult<Polled> GroupConsumer::poll(Duration wait_max, std::size_t records_max) {
  idle_since_ = no_deadline;
  ClientResult<Polled> polled = poll_owned(wait_max, records_max);
  idle_since_ = cluster_.clock().now();
  return polled;
}

ClientResult<> GroupConsumer::follow_group() {
  idle_since_ = no_deadline;
  ClientResult<> prepared = prepare_to_read();
  idle_since_ = cluster_.clock().now();
  return prepared;
}

void GroupConsumer::on_assignment(std::function<void()> listener) {
  membership_.wake_user = [this, listener = std::move(listener)] {
    consumer_.wake();
    listener();
  };
}

void GroupConsumer::subscribe(Subscription subscription) {
  ENSURE(config_.protocol == GroupProtocol::consumer || !subscription.pattern.has_value());
  membership_.subscription = std::move(subscription);
  membership_.followed.notify_all();
}

ClientResult<> GroupConsumer::prepare_to_read() {
  follow_assignment();
  if (ended_.has_value()) return *ended_;
  if (const ClientResult<> placed = place_new_partitions(); !placed) {
    if (!placed.error().retriable()) return placed.error();
    membership_.retrying = placed.error();
  }
  return {};
}

ClientResult<Polled> GroupConsumer::poll_owned(Duration wait_max, std::size_t records_max) {
  TRY(prepare_to_read());
  if (!membership_.settled) return Polled();
  Polled polled = TRY(consumer_.poll(wait_max, records_max));
  if (membership_.retrying.has_value())
    polled.retrying = std::exchange(membership_.retrying, std::nullopt);
  return polled;
}

/// Applies a pending assignment in the user's fiber, and notifies the protocol's fiber.
void GroupConsumer::follow_assignment() {
  if (membership_.settled) return;
  if (!membership_.lost && !std::ranges::includes(membership_.assigned, membership_.owned))
    hooks_.before_revoking();

  membership_.owned = membership_.assigned;
  std::erase_if(placed_,
                [this](const TopicPartition& partition) { return !owned().contains(partition); });
  consumer_.assign({placed_.begin(), placed_.end()});
  membership_.settled = true;
  membership_.lost = false;
  membership_.followed.notify_all();
  if (hooks_.after_change) hooks_.after_change();
}

/// Asks the user for the start positions of newly owned partitions, and begins to read them.
ClientResult<> GroupConsumer::place_new_partitions() {
  if (placed_.size() == owned().size()) return {};
  PartitionSet fresh;
  std::ranges::set_difference(owned(), placed_, std::inserter(fresh, fresh.end()));
  const Positions positions = TRY(hooks_.find_positions(fresh));
  placed_ = owned();
  consumer_.assign({placed_.begin(), placed_.end()});
  for (const auto& [partition, position] : positions) consumer_.seek(partition, position);
  return {};
}

Offsets GroupConsumer::positions() const {
  Offsets offsets;
  for (const TopicPartition& partition : placed_) {
    if (const std::optional<std::int64_t> position = consumer_.position(partition))
      offsets[partition] = *position;
  }
  return offsets;
}

void GroupConsumer::rewind() {
  placed_.clear();
  consumer_.assign({});
}

ClientResult<> GroupConsumer::leave(Time deadline) {
  watchdog_.cancel();
  watchdog_.join();
  if (!membership_.lost && !owned().empty()) hooks_.before_revoking();
  tasks_.cancel();
  tasks_.join();
  follow_assignment();
  ended_ = Error(Errc::closed, "the consumer has left its group");
  return end_membership(deadline);
}

ClientResult<> GroupConsumer::end_membership(Time deadline) {
  if (identity().member_id.empty()) return {};
  const bool is_classic = config_.protocol != GroupProtocol::consumer;
  const ClientResult<> left = is_classic ? end_classic_membership(parts_, deadline)
                                         : end_consumer_membership(parts_, deadline);
  if (left || left.error().code == ErrorCode::unknown_member_id ||
      left.error().code == ErrorCode::group_id_not_found)
    return {};
  return left.error();
}

ClientResult<> GroupConsumer::commit(const Offsets& offsets, Time deadline) {
  const auto request = commit_request<protocol::OffsetCommitRequest>(identity(), offsets);
  bool any_committed = false;
  const auto error_of = [&](const protocol::OffsetCommitResponse& response) {
    for (const auto& topic : response.topics) {
      for (const auto& partition : topic.partitions)
        any_committed = any_committed || partition.error_code == ErrorCode::none;
    }
    return FirstPartitionError()(response);
  };
  auto response = coordinator_.call(request, {.deadline = deadline}, error_of);
  if (!response) return std::move(response).error().indefinite_if(any_committed);
  return {};
}

ClientResult<Offsets> GroupConsumer::committed(const PartitionSet& partitions, Time deadline) {
  return committed_offsets(coordinator_, partitions, deadline);
}

ClientResult<Offsets> committed_offsets(Coordinator& coordinator, const PartitionSet& partitions,
                                        Time deadline) {
  protocol::OffsetFetchRequest request;
  request.group_id = coordinator.key();
  request.topics = by_topic<protocol::OffsetFetchRequest::Topic>(partitions);
  request.groups.push_back({coordinator.key(), std::nullopt, -1, request.topics});
  request.require_stable = true;

  const auto error_of = [](const protocol::OffsetFetchResponse& response) {
    const auto in = [](const auto& group) {
      return group.error_code != ErrorCode::none ? group.error_code : FirstPartitionError()(group);
    };
    return response.groups.empty() ? in(response) : in(response.groups.front());
  };
  const protocol::OffsetFetchResponse response =
      TRY(coordinator.ask(request, {.deadline = deadline}, error_of));

  Offsets offsets;
  for (const auto& topic :
       response.groups.empty() ? response.topics : response.groups.front().topics) {
    for (const auto& said : topic.partitions) {
      const TopicPartition partition{topic.name, said.partition_index};
      if (said.committed_offset >= 0 && partitions.contains(partition))
        offsets[partition] = said.committed_offset;
    }
  }
  return offsets;
}

}  // namespace faultline::client
