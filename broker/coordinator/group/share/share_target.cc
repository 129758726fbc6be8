// Decides when a share group recomputes its targets, and when a member takes its target.
#include <algorithm>
#include <utility>

#include "broker/config/effective_config.h"
#include "broker/config/group_config.h"
#include "broker/coordinator/group/share/share_group.h"

namespace faultline::group {
namespace {

/// A large group waits longer than the computation takes, whatever its settings say.
Duration share_assignment_rest(const GroupContext& context, std::size_t work) {
  const metadata::ClusterImage& image = context.step.image;
  const GroupConfig config = effective_group_config(effective_broker_config(context.config, image),
                                                    image, context.group_id);
  return std::max<std::int64_t>(config.share_assignment_interval_ms,
                                static_cast<std::int64_t>(work / 1000)) *
         1ms;
}

/// Leaves out each topic's partitions from the first one without a state.
void keep_initialised(NumberedTopics& topics, const ShareStates& states) {
  for (std::size_t i = 0; i < topics.ids.size(); ++i) {
    std::uint32_t& count = topics.problem.partition_counts[i];
    std::uint32_t kept = 0;
    while (kept < count && states.find({topics.ids[i], static_cast<std::int32_t>(kept)}) != nullptr)
      ++kept;
    topics.partition_count -= count - kept;
    count = kept;
  }
  topics.hash = ~topics.hash;
}

}  // namespace

void ShareGroup::raise_epoch(GroupContext& context) {
  group_.epoch = next_epoch(group_.epoch);
  if (members_.empty()) {
    target_epoch_ = group_.epoch;
    rests_until_ = Time::min();
  }
  write_epochs(context);
}

/// Recomputes the targets if the group or its topics have changed, and if
/// share.assignment.interval.ms has passed. After an error the members keep their old targets.
Outcome<> ShareGroup::update_target(GroupContext& context) {
  const metadata::ClusterImage& image = context.step.image;
  if (group_.epoch == target_epoch_ && topics_as_of_ == image.topics_as_of()) return {};
  if (context.step.now < rests_until_) return {};

  NumberedTopics topics = TRY(subscriptions_.number(image));
  topics_as_of_ = image.topics_as_of();
  if (!states_.initialise(context, topics.ids, /*are_subscribed=*/true)) {
    // The group goes on with the partitions that it has, and tries again after the interval.
    rests_until_ = context.step.now +
                   share_assignment_rest(context, topics.partition_count + topics.names_seen);
    topics_as_of_ = -1;
    keep_initialised(topics, states_);
  }
  if (group_.epoch == target_epoch_) {
    if (topics.hash == group_.topics_hash) return {};
    raise_epoch(context);
  }
  return assign(context, std::move(topics));
}

Outcome<> ShareGroup::assign(GroupContext& context, NumberedTopics topics) {
  std::map<Uuid, std::uint32_t> numbers;
  for (std::uint32_t i = 0; i < topics.ids.size(); ++i) numbers[topics.ids[i]] = i;
  for (const auto& [id, member] : members_) {
    Share previous;
    for (const auto& [topic_id, index] : member.target) {
      if (const auto found = numbers.find(topic_id); found != numbers.end())
        previous.push_back({found->second, static_cast<std::uint32_t>(index)});
    }
    topics.problem.members.push_back({member.subscription->second.number, std::move(previous)});
  }

  const std::size_t slots = shared_slot_count(topics.problem);
  rests_until_ = context.step.now + share_assignment_rest(context, 4 * slots + topics.names_seen);
  TRY(context.check_write(
      members_.size() * context.group_id.size() + slots * sizeof(TopicIdPartition),
      "the targets of all members"));
  // One slot for each state and each member is never refused. It is small beside their own charge.
  const std::size_t granted = std::max(target_count_, topics.partition_count + members_.size());
  TRY(context.grow(slot_bytes * granted, slot_bytes * slots));

  const std::vector<Share> shares = assign_shared(topics.problem);
  auto share = shares.begin();
  for (auto& [id, member] : members_) {
    Partitions target;
    for (const auto& [topic, index] : *share++)
      target.push_back({topics.ids[topic], static_cast<std::int32_t>(index)});
    std::sort(target.begin(), target.end());
    if (target == member.target) continue;
    context.write(RecordType::share_target, id, TargetValue{by_topic<TopicShare>(target)});
    set_target(member, std::move(target));
  }

  context.note(Note::rebalanced, group_.epoch, share_assignor_name);
  group_.topics_hash = topics.hash;
  target_epoch_ = group_.epoch;
  write_epochs(context);
  return {};
}

/// Gives the member the target epoch and its target. Returns whether its partitions have changed.
bool ShareGroup::take_target(GroupContext& context, const std::string& id, ShareMember& member) {
  Partitions wanted = member.target;
  if (group_.epoch != target_epoch_) {  // The target may be older than the subscription.
    const std::vector<std::string>& names = member.subscription->first.topics;
    std::erase_if(wanted, [&](const TopicIdPartition& partition) {
      const metadata::TopicImage* topic = context.step.image.topic(partition.topic_id);
      return topic == nullptr || !std::binary_search(names.begin(), names.end(), topic->name);
    });
  }

  // Silent members still have their old partitions. If the budget does not suffice for both, this
  // member keeps its old partitions too.
  const std::size_t count = assigned_count_ - member.assigned.size() + wanted.size();
  const bool moves =
      wanted != member.assigned &&
      context.grow(slot_bytes * std::max(target_count_, assigned_count_), slot_bytes * count);
  if (!moves && member.epoch == target_epoch_) return false;

  if (moves) set_assigned(member, std::move(wanted));
  if (member.epoch != target_epoch_)
    member.previous_epoch = std::exchange(member.epoch, target_epoch_);
  context.write(RecordType::share_current, id, member.current());
  return moves;
}

}  // namespace faultline::group
