// Decides when a consumer group recomputes its target assignment, and from which inputs.
#include <algorithm>
#include <map>
#include <utility>

#include "base/check.h"
#include "broker/coordinator/group/consumer_group.h"

namespace faultline::group {
namespace {

/// Returns how long a group waits before it computes its next assignment. A large group waits about
/// ten times as long as the computation takes. The next computation handles all members that joined
/// in the meantime.
Duration rest_after(std::size_t members, const NumberedTopics& topics) {
  const Duration rest = 200ns * static_cast<std::int64_t>(
                                    50 * members + 20 * topics.partition_count + topics.names_seen);
  return rest < 5ms ? 0ms : rest;
}

}  // namespace

/// All changes between two target computations share one group epoch.
void ConsumerGroup::raise_epoch(GroupContext& context) {
  if (group_.epoch != target_epoch_) return;
  group_.epoch = next_epoch(group_.epoch);
  context.write(RecordType::group_epoch, {}, group_);
}

/// Updates the group's target and the topics that the member's pattern matches. If the update
/// exceeds the memory budget, the group keeps its old target. If the member has just changed its
/// subscription (`has_news`), the group treats the member as the cause, removes the member and
/// returns the error.
/// Returns the time at which more work is due, or no_deadline.
Outcome<Time> ConsumerGroup::refresh(GroupContext& context, ConsumerMember& member, bool has_news,
                                     const TopicVisibility& sees) {
  const Outcome<Subscriptions::Match> match =
      subscriptions_.match(context, member.subscription->first.pattern, sees);
  if (match && *match == Subscriptions::Match::changed) raise_epoch(context);
  const Outcome<> updated = match || !has_news ? update_target(context) : Outcome<>(match.error());
  if (!updated && has_news) {
    remove(context, member);
    return updated.error();
  }

  if (match && *match == Subscriptions::Match::unfinished) return context.step.now;
  return updated && group_.epoch != target_epoch_ ? rests_until_ : no_deadline;
}

/// Recomputes the target assignment if the group or its topics have changed, unless the pause after
/// the last computation is still running.
Outcome<> ConsumerGroup::update_target(GroupContext& context) {
  const metadata::ClusterImage& image = context.step.image;
  if (group_.epoch == target_epoch_ && topics_as_of_ == image.topics_as_of()) return {};
  if (context.step.now < rests_until_) return {};

  NumberedTopics topics = TRY(subscriptions_.number(image));
  topics_as_of_ = image.topics_as_of();
  if (topics.hash != group_.topics_hash) {
    group_ = {next_epoch(target_epoch_), topics.hash};
    context.write(RecordType::group_epoch, {}, group_);
  }
  if (group_.epoch == target_epoch_) return {};

  TRY(context.grow(partition_bytes * target_count_, partition_bytes * topics.partition_count));
  rests_until_ = context.step.now + rest_after(members_.size(), topics);
  assign(context, std::move(topics));
  return {};
}

void ConsumerGroup::assign(GroupContext& context, NumberedTopics topics) {
  // Static members come first, by instance id, so that the range assignor gives them the same
  // partitions after a restart.
  std::vector<ConsumerMember*> order;
  for (const auto& [instance_id, member] : members_.instances()) order.push_back(member);
  for (auto& [id, member] : members_) {
    if (members_.find_instance(member.instance_id) != &member) order.push_back(&member);
  }

  std::map<Uuid, std::uint32_t> numbers;
  for (std::uint32_t i = 0; i < topics.ids.size(); ++i) numbers[topics.ids[i]] = i;
  for (const ConsumerMember* member : order) {
    Share previous;
    previous.reserve(member->target.size());
    for (const auto& [topic_id, index] : member->target) {
      if (const auto found = numbers.find(topic_id); found != numbers.end())
        previous.push_back({found->second, static_cast<std::uint32_t>(index)});
    }
    topics.problem.members.push_back({member->subscription->second.number, std::move(previous)});
  }

  const std::string_view name = assignor(context.config);
  context.note(Note::rebalanced, group_.epoch, name);
  const std::vector<Share> shares =
      name == "range" ? assign_range(topics.problem) : assign_uniform(topics.problem);

  Partitions target;
  for (std::size_t i = 0; i < order.size(); ++i) {
    target.clear();
    for (const auto& [topic, index] : shares[i])
      target.push_back({topics.ids[topic], static_cast<std::int32_t>(index)});
    std::sort(target.begin(), target.end());
    if (target == order[i]->target) continue;
    context.write(RecordType::target, order[i]->id, TargetValue{by_topic<TopicShare>(target)});
    set_target(*order[i], target);
  }

  target_epoch_ = group_.epoch;
  context.write(RecordType::target_epoch, {}, TargetEpochValue{target_epoch_});
}

/// Sets the member's target assignment and updates the group's count of target partitions.
void ConsumerGroup::set_target(ConsumerMember& member, Partitions target) {
  ENSURE(target_count_ >= member.target.size());
  target_count_ = target_count_ - member.target.size() + target.size();
  member.target = std::move(target);
}

/// The group uses the assignor that most members ask for. The order of group.consumer.assignors
/// decides a tie.
std::string_view ConsumerGroup::assignor(const BrokerConfig& config) const {
  std::int64_t lead_of_range = 0;
  for (const auto& [id, member] : members_) {
    if (member.profile.assignor) lead_of_range += *member.profile.assignor == "range" ? 1 : -1;
  }
  return lead_of_range > 0 ||
                 (lead_of_range == 0 && config.group_consumer_assignors.starts_with("range"))
             ? "range"
             : "uniform";
}

}  // namespace faultline::group
