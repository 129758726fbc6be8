// A member of a group under the consumer protocol (KIP-848). Each heartbeat reports the partitions
// that the member holds, and the response lists those that it may hold. The coordinator gives a
// partition to another member only after this member has stopped reporting it.
#include <algorithm>

#include "broker/client/consumer/membership.h"
#include "broker/protocol/messages/consumer_group_heartbeat.h"

namespace faultline::client {
namespace {

using protocol::ConsumerGroupHeartbeatRequest;
using protocol::ConsumerGroupHeartbeatResponse;
using protocol::ErrorCode;

constexpr std::int32_t joining_epoch = 0;
constexpr std::int32_t leaving_epoch = -1;
// A static member leaves with this epoch if it will return.
constexpr std::int32_t pausing_epoch = -2;

ConsumerGroupHeartbeatRequest heartbeat_of(const MemberIdentity& identity, std::int32_t epoch) {
  ConsumerGroupHeartbeatRequest request;
  request.group_id = identity.group_id;
  request.member_id = identity.member_id;
  request.instance_id = identity.instance_id;
  request.member_epoch = epoch;
  return request;
}

class HeartbeatingMember {
 public:
  explicit HeartbeatingMember(const MemberParts& parts)
      : parts_(parts), config_(parts.config), member_(parts.membership) {}

  // Sends a heartbeat if it is due or if it has news, and waits otherwise.
  ClientResult<> step() {
    std::erase_if(held_, [this](const auto& entry) {
      return !target_.contains(entry.second) && !member_.owned.contains(entry.first);
    });
    const bool has_news = reported_ != held_ || sent_ != member_.subscription;
    if (!has_news && parts_.cluster.clock().now() < next_heartbeat_) {
      TRY(member_.rest_until(next_heartbeat_));
      return {};
    }

    const ClientResult<ConsumerGroupHeartbeatResponse> response =
        parts_.coordinator.call(request(), {});
    if (response) return accept(*response);

    reported_.reset();
    if (response.error().is_transport() && !first_unanswered_) first_unanswered_ = sent_;
    const ErrorCode code = response.error().code;
    const bool is_out = code == ErrorCode::unknown_member_id ||
                        code == ErrorCode::fenced_member_epoch ||
                        code == ErrorCode::group_id_not_found;
    if (!is_out || epoch_ == joining_epoch) return response.error();
    epoch_ = joining_epoch;
    target_.clear();
    TRY(member_.lose_everything());
    return {};
  }

 private:
  using Held = std::map<TopicPartition, TopicIdPartition>;

  // Builds a heartbeat without the fields that the coordinator is known to have.
  ConsumerGroupHeartbeatRequest request() {
    ConsumerGroupHeartbeatRequest request = heartbeat_of(member_.identity, epoch_);
    if (!reported_.has_value())
      request.rebalance_timeout_ms = wire_milliseconds(config_.rebalance_timeout);
    add_subscription(request);

    if (reported_ == held_ && !must_report_) return request;
    auto& topics = request.topic_partitions.emplace();
    for (const auto& [name, id] : held_) {
      if (topics.empty() || topics.back().topic_id != id.topic_id)
        topics.push_back({id.topic_id, {}});
      topics.back().partitions.push_back(id.partition);
    }
    return request;
  }

  // A heartbeat without a response may still arrive, and bring an old subscription back. So a
  // member that has subscribed anew since then repeats its subscription in each heartbeat.
  void add_subscription(ConsumerGroupHeartbeatRequest& request) {
    const Subscription& now = member_.subscription;
    if (first_unanswered_.has_value() && *first_unanswered_ != now) may_be_undone_ = true;
    if (now.pattern.has_value()) has_had_pattern_ = true;

    const bool sends_all = !reported_.has_value() || may_be_undone_;
    if (sends_all || now.topics != sent_.topics) request.subscribed_topic_names = now.topics;
    if (sends_all || now.assignor != sent_.assignor) request.server_assignor = now.assignor;
    // An absent pattern means "unchanged", and an empty one means "none".
    if (has_had_pattern_ && (sends_all || now.pattern != sent_.pattern))
      request.subscribed_topic_regex = now.pattern.value_or("");
    sent_ = now;
  }

  ClientResult<> accept(const ConsumerGroupHeartbeatResponse& response) {
    reported_ = held_;
    must_report_ = response.assignment.has_value();
    next_heartbeat_ =
        parts_.within(std::chrono::milliseconds(std::max(response.heartbeat_interval_ms, 1)));
    epoch_ = member_.identity.generation = response.member_epoch;
    if (response.member_id.has_value()) member_.identity.member_id = *response.member_id;
    if (response.assignment.has_value()) {
      target_.clear();
      for (const auto& topic : response.assignment->topic_partitions) {
        for (const std::int32_t index : topic.partitions) target_.insert({topic.topic_id, index});
      }
    }
    if (offer_target()) return {};

    // The assignment contains unknown topic ids, so their names must be looked up.
    const auto topics = sent_.pattern.has_value() ? std::nullopt : std::optional(sent_.topics);
    const Metadata metadata = TRY(parts_.cluster.describe(topics, parts_.request_deadline()));
    for (const auto& [name, topic] : metadata.topics) names_[topic.id] = name;
    offer_target();
    return {};
  }

  /// Offers the target assignment to the user. Returns whether the names of all its topics were
  /// known.
  bool offer_target() {
    PartitionSet assigned;
    bool all_known = true;
    for (const TopicIdPartition& id : target_) {
      const auto name = names_.find(id.topic_id);
      all_known = all_known && name != names_.end();
      if (name == names_.end()) continue;
      // The member gives up the partition of a deleted topic before it takes the partition of a new
      // topic with the same name.
      const auto entry = held_.try_emplace({name->second, id.partition}, id).first;
      if (entry->second == id) assigned.insert(entry->first);
    }
    const bool was_joined = std::exchange(member_.is_joined, all_known);
    if (assigned != member_.assigned || was_joined != all_known)
      member_.assign(std::move(assigned));
    return all_known;
  }

  // These members never change.
  const MemberParts& parts_;
  const GroupConfig& config_;
  Membership& member_;
  // These members change, and exist only in memory.
  std::int32_t epoch_ = joining_epoch;
  std::set<TopicIdPartition> target_;  // The partitions that the coordinator has assigned.
  Held held_;  // The partitions that the user owns or may take at any moment.
  // The partitions last reported to the coordinator. This has no value after a failed heartbeat.
  std::optional<Held> reported_;
  // Whether a report is pending. The coordinator may be waiting for a partition that the user never
  // took.
  bool must_report_ = false;
  Subscription sent_;  // That of the last heartbeat.
  std::optional<Subscription> first_unanswered_;
  bool may_be_undone_ = false;
  bool has_had_pattern_ = false;
  std::map<Uuid, std::string> names_;
  Time next_heartbeat_{};
};

}  // namespace

ClientError keep_consumer_membership(const MemberParts& parts, RandomStream ids) {
  const std::uint64_t high = ids.next();
  const std::uint64_t low = ids.next();
  parts.membership.identity.member_id = to_string(Uuid::of(high, low));
  HeartbeatingMember member(parts);
  return parts.repeat([&] { return member.step(); });
}

ClientResult<> end_consumer_membership(const MemberParts& parts, Time deadline) {
  const MemberIdentity& identity = parts.membership.identity;
  const std::int32_t epoch = identity.instance_id.has_value() ? pausing_epoch : leaving_epoch;
  TRY(parts.coordinator.ask(heartbeat_of(identity, epoch), {.deadline = deadline}));
  return {};
}

}  // namespace faultline::client
