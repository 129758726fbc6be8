#include <map>
#include <utility>

#include "broker/coordinator/group/group.h"
#include "broker/protocol/consumer_protocol.h"

namespace faultline::group {

std::string_view Group::state_name() const {
  if (share) return share->state_name();
  if (consumer) return consumer->state_name();
  return classic ? classic->state_name() : "Empty";
}

std::string_view Group::type_name() const {
  if (share) return "share";
  return consumer ? "consumer" : "classic";
}

std::string_view Group::protocol_type() const {
  if (share) return "share";
  if (classic) return classic->protocol_type();
  return consumer ? protocol::consumer_protocol_type : "";
}

std::optional<std::set<std::string>> Group::subscribed_topics() const {
  if (classic) return classic->subscribed_topics();
  return consumer ? consumer->subscribed_topics() : std::set<std::string>();
}

std::size_t Group::bytes() const {
  return 384 + offsets.bytes() + promised.bytes() + (classic ? classic->bytes() : 0) +
         (consumer ? consumer->bytes() : 0) + (share ? share->bytes() : 0);
}

Outcome<> Group::make_consumer(GroupContext& context) {
  if (!classic) classic = std::make_unique<ClassicGroup>();
  consumer = TRY(ConsumerGroup::upgraded(context, *classic));
  if (has_members()) context.note(Note::migrated, classic->generation(), "consumer");
  std::exchange(classic, nullptr)->dissolve(context);
  return {};
}

void Group::make_classic(GroupContext& context) {
  if (!consumer) {
    classic = std::make_unique<ClassicGroup>();
    return;
  }
  ClassicValue value = consumer->downgraded(context);
  if (has_members()) context.note(Note::migrated, value.generation, "classic");
  std::exchange(consumer, nullptr)->dissolve(context);
  context.write(RecordType::classic_group, {}, value);
  classic = std::make_unique<ClassicGroup>(context, std::move(value));
}

void Group::tick(GroupContext& context) {
  context.wakes = no_deadline;
  promised.tick(context);
  if (classic) classic->tick(context);
  if (consumer) consumer->tick(context);
  if (share) share->tick(context);
  // A tick visits all members. A large group therefore ticks less often, which makes its timers
  // less exact but limits the CPU time.
  constexpr Duration rest_per_byte = 4ns;
  context.wakes = std::max(context.wakes,
                           context.step.now + rest_per_byte * static_cast<std::int64_t>(bytes()));
}

void Group::delete_offset(GroupContext& context, const TopicPartition& partition) {
  const Record tombstone{
      {context.group_id, RecordType::offset, partition.topic, partition.partition}, std::nullopt};
  if (!offsets.erase(partition)) return;
  context.step.write(encode(tombstone));
  had_offsets = true;
}

bool topic_lives(const std::string& name, const OffsetValue& value,
                 const metadata::ClusterImage& image) {
  return (value.topic_id.is_zero() ? image.topic(name) : image.topic(value.topic_id)) != nullptr;
}

// The offsets of a topic that is merely unknown are not served, but stay until they expire. They
// are valid again if an operator brings back metadata that have the topic.
void Group::delete_offsets_of_deleted_topics(GroupContext& context, bool reports_unknown) {
  if (share) share->states().erase_deleted_topics(context);
  std::int64_t unknown = 0;
  std::string example;
  for (auto at = offsets.entries().begin(); at != offsets.entries().end();) {
    const auto& [partition, entry] = *at++;
    if (topic_lives(partition.topic, entry.latest(), context.step.image)) continue;
    if (context.step.image.was_deleted(entry.latest().topic_id)) {
      delete_offset(context, partition);
    } else if (unknown++ == 0) {
      example = partition.topic;
    }
  }
  if (unknown > 0 && reports_unknown) context.note(Note::unknown_topic, unknown, example);
}

void Group::expire(GroupContext& context) {
  if (share) return;
  if (classic && has_members() && classic->state() != ClassicGroup::State::stable) return;

  const std::int64_t now_ms = context.step.expiry_ms();
  const std::int64_t horizon_ms =
      now_ms - std::int64_t{context.config.offsets_retention_minutes} * 60'000;
  const std::int64_t empty_since_ms =
      classic && !has_members() ? classic->state_since_ms() : INT64_MIN;

  std::optional<std::set<std::string>> in_use;
  std::map<std::string, std::int64_t> expired;  // By topic.
  for (auto at = offsets.entries().begin(); at != offsets.entries().end();) {
    const auto& [partition, entry] = *at++;
    if (!entry.pending.empty()) continue;
    const OffsetValue& value = *entry.committed;
    // An explicit expiry time takes precedence. Otherwise retention counts from the commit or from
    // the time the classic group became empty, whichever is later.
    if (value.expire_ms != -1 ? value.expire_ms > now_ms
                              : std::max(value.commit_ms, empty_since_ms) > horizon_ms)
      continue;
    if (!in_use) in_use = subscribed_topics();
    if (!in_use) return;
    if (in_use->contains(partition.topic)) continue;
    ++expired[partition.topic];
    delete_offset(context, partition);
  }

  for (const auto& [topic, count] : expired) context.note(Note::offsets_expired, count, topic);

  if (has_members() || !promised.empty() || !offsets.entries().empty()) return;
  if (classic || consumer) context.note(Note::expired, 0);
  delete_all(context);
}

void Group::delete_all(GroupContext& context) {
  while (!offsets.entries().empty()) delete_offset(context, offsets.entries().begin()->first);
  if (classic) std::exchange(classic, nullptr)->dissolve(context);
  if (consumer) std::exchange(consumer, nullptr)->dissolve(context);
  if (share) std::exchange(share, nullptr)->dissolve(context);
  promised = {};
  had_offsets = false;
}

}  // namespace faultline::group
