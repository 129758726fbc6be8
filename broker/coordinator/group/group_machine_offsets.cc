// The part of `GroupMachine` that commits, fetches and deletes offsets. In this file, "commit"
// means an offset commit.
// Sources: KIP-447 (transactions, require_stable), KIP-496 (OffsetDelete).
#include <algorithm>
#include <utility>

#include "broker/catalog/bugs.h"
#include "broker/coordinator/group/group_machine.h"
#include "broker/protocol/consumer_protocol.h"

namespace faultline::group {
namespace {

/// Returns nullptr if the topic or the partition does not exist.
const metadata::TopicImage* topic_with(const metadata::ClusterImage& image, const std::string& name,
                                       std::int32_t index) {
  const metadata::TopicImage* topic = image.topic(name);
  return topic != nullptr && index >= 0 && index < std::ssize(topic->partitions) ? topic : nullptr;
}

/// Returns whether the UTF-8 `text` exceeds the limit. Like Kafka, it counts UTF-16 units, so a
/// four-byte sequence counts twice.
bool is_too_long(const std::string& text, std::size_t characters_max) {
  if (text.size() > std::min<std::size_t>(bytes_per_character_max * characters_max, INT16_MAX))
    return true;
  std::size_t characters = 0;
  for (const std::uint8_t byte : as_bytes(text)) {
    const bool starts_character = (byte & 0xC0) != 0x80;
    characters += byte >= 0xF0 ? 2 : std::size_t{starts_character};
  }
  return characters > characters_max;
}

/// Returns the name of a topic that a request identifies by name or by id, or nullptr if the id is
/// unknown.
template <class Topic>
const std::string* name_in(const metadata::ClusterImage& image, const Topic& wanted) {
  if (wanted.topic_id.is_zero()) return &wanted.name;
  const metadata::TopicImage* topic = image.topic(wanted.topic_id);
  return topic == nullptr ? nullptr : &topic->name;
}

/// Builds one partition's entry of an OffsetFetch response. `entry` is null if the group has no
/// offset for the partition.
protocol::OffsetFetchResponse::Topic::Partition fetched(const TopicPartition& partition,
                                                        const Offsets::Entry* entry,
                                                        const metadata::ClusterImage& image,
                                                        bool require_stable) {
  if (entry != nullptr && require_stable && !entry->pending.empty())
    return {partition.partition, /*committed_offset=*/-1, /*committed_leader_epoch=*/-1,
            /*metadata=*/"", ErrorCode::unstable_offset_commit};
  if (entry == nullptr || !entry->committed ||
      !topic_lives(partition.topic, *entry->committed, image))
    return {partition.partition, /*committed_offset=*/-1, /*committed_leader_epoch=*/-1,
            /*metadata=*/""};
  return {partition.partition, entry->committed->offset, entry->committed->leader_epoch,
          entry->committed->metadata};
}

}  // namespace

struct GroupMachine::Commit {
  Claim claim;
  bool knows_epochs = false;
  bool by_id = false;
  std::int64_t producer_id = no_transaction;
  std::int64_t expire_ms = -1;
  std::map<TopicPartition, OffsetValue> offsets = {};
};

Outcome<> GroupMachine::check_committer(Group& group, GroupContext& context,
                                        const Commit& commit) const {
  const bool transactional = commit.producer_id != no_transaction;
  if (bug(bugs::commit_of_old_generation)) return {};
  // Producers that predate KIP-447 send no member identity.
  if (transactional && commit.claim.anonymous()) return {};

  if (!group.has_members()) {
    if (commit.claim.generation < 0) return {};
    if (!group.is_blank()) return ApiError(ErrorCode::unknown_member_id);
    return ApiError(commit.knows_epochs ? ErrorCode::group_id_not_found
                                        : ErrorCode::illegal_generation);
  }

  if (group.classic) return group.classic->check_commit(context, commit.claim, transactional);
  Partitions partitions;
  for (const auto& [partition, value] : commit.offsets)
    partitions.push_back({value.topic_id, partition.partition});
  return group.consumer->check_commit(commit.claim, partitions, transactional, commit.knows_epochs);
}

Outcome<> GroupMachine::store(Group& group, GroupContext& context, Commit& commit) {
  if (group.share) return ApiError(ErrorCode::group_id_not_found);
  TRY(check_committer(group, context, commit));

  // Each record repeats the group id and the topic name, which the request contains only once.
  std::size_t repeated = 0;
  std::size_t before = 0;
  std::size_t after = 0;
  for (const auto& [partition, value] : commit.offsets) {
    repeated += context.group_id.size() + partition.topic.size();
    before += group.offsets.bytes_replaced(partition, commit.producer_id);
    after += group.offsets.bytes_of(partition, value, commit.producer_id);
  }
  if (!context.check_write(repeated, "the keys of a commit") || !context.grow(before, after))
    return ApiError(ErrorCode::invalid_commit_offset_size);

  for (auto& [partition, value] : commit.offsets) {
    context.step.write(encode(
        {{context.group_id, RecordType::offset, partition.topic, partition.partition}, value}));
    group.offsets.put(partition, std::move(value), commit.producer_id);
  }
  if (commit.producer_id != no_transaction)
    transactions_.emplace(commit.producer_id, context.group_id);
  return {};
}

/// All partitions that pass their own checks are stored together, or fail together with the same
/// error.
template <class Response, class Request>
Response GroupMachine::commit_all(Step& step, const Request& request, Commit commit) {
  step.caused_by(coordinator::StepCause::offsets, request.group_id, request.member_id,
                 request.generation_id_or_member_epoch);
  Response response;
  for (const auto& wanted : request.topics) {
    response.topics.push_back({wanted.name, {}, wanted.topic_id});
    const metadata::TopicImage* topic =
        commit.by_id ? step.image.topic(wanted.topic_id) : step.image.topic(wanted.name);
    for (const auto& [index, offset, leader_epoch, text] : wanted.partitions) {
      ErrorCode error = ErrorCode::none;
      if (topic == nullptr && commit.by_id) {
        error = ErrorCode::unknown_topic_id;
      } else if (topic == nullptr || index < 0 || index >= std::ssize(topic->partitions)) {
        error = ErrorCode::unknown_topic_or_partition;
      } else if (text &&
                 is_too_long(*text, static_cast<std::size_t>(config_.offset_metadata_max_bytes))) {
        error = ErrorCode::offset_metadata_too_large;
      } else {
        commit.offsets[{topic->name, index}] = {offset,       leader_epoch,     text.value_or(""),
                                                step.wall_ms, commit.expire_ms, topic->id};
      }
      response.topics.back().partitions.push_back({index, error});
    }
  }
  if (commit.offsets.empty()) return response;

  const ErrorCode error =
      code_of(with_group(step, request.group_id, [&](Group& group, GroupContext& context) {
        return store(group, context, commit);
      }));
  for (auto& topic : response.topics) {
    for (auto& partition : topic.partitions) {
      if (partition.error_code == ErrorCode::none) partition.error_code = error;
    }
  }
  return response;
}

protocol::OffsetCommitResponse GroupMachine::commit(Step& step,
                                                    const protocol::OffsetCommitRequest& request,
                                                    codec::Version version) {
  const Claim claim{request.member_id, request.group_instance_id,
                    request.generation_id_or_member_epoch};
  const std::int64_t expire_ms =
      request.retention_time_ms < 0
          ? -1
          : step.wall_ms + std::min(request.retention_time_ms, INT64_MAX / 2);
  const bool by_id = version > protocol::OffsetCommitRequest::last_version_by_name;
  return commit_all<protocol::OffsetCommitResponse>(
      step, request,
      {.claim = claim, .knows_epochs = version >= 9, .by_id = by_id, .expire_ms = expire_ms});
}

protocol::TxnOffsetCommitResponse GroupMachine::commit(
    Step& step, const protocol::TxnOffsetCommitRequest& request, codec::Version version) {
  step.producer_id = request.producer_id;
  step.producer_epoch = request.producer_epoch;
  const Claim claim{request.member_id, request.group_instance_id,
                    request.generation_id_or_member_epoch};
  const bool by_id = version > protocol::TxnOffsetCommitRequest::last_version_by_name;
  return commit_all<protocol::TxnOffsetCommitResponse>(
      step, request,
      {.claim = claim, .knows_epochs = by_id, .by_id = by_id, .producer_id = request.producer_id});
}

protocol::OffsetFetchResponse::Group GroupMachine::fetch(
    const Step& step, const protocol::OffsetFetchRequest::Group& request,
    bool require_stable) const {
  if (bug(bugs::unstable_offset_served)) require_stable = false;

  protocol::OffsetFetchResponse::Group response{request.group_id, {}};
  const Group* group = find(request.group_id);
  const std::string member_id = request.member_id.value_or("");
  const bool is_from_member = !member_id.empty() || request.member_epoch >= 0;
  if (group != nullptr && group->consumer && is_from_member) {
    response.error_code = code_of(group->consumer->check_fetch(member_id, request.member_epoch));
    if (response.error_code != ErrorCode::none) return response;
  }

  if (request.topics) {
    // A partition that the request names twice is returned once, because its metadata can be much
    // larger than the request.
    std::set<std::pair<std::string_view, std::int32_t>> responded;
    for (const auto& wanted : *request.topics) {
      response.topics.push_back({wanted.name, {}, wanted.topic_id});
      const std::string* name = name_in(step.image, wanted);
      if (name == nullptr) {
        for (const std::int32_t index : wanted.partition_indexes)
          response.topics.back().partitions.push_back(
              {index, /*committed_offset=*/-1, /*committed_leader_epoch=*/-1, /*metadata=*/"",
               ErrorCode::unknown_topic_id});
        continue;
      }

      TopicPartition partition{*name};
      for (const std::int32_t index : wanted.partition_indexes) {
        partition.partition = index;
        const Offsets::Entry* entry = group == nullptr ? nullptr : group->offsets.find(partition);
        if (entry == nullptr || responded.emplace(*name, index).second)
          response.topics.back().partitions.push_back(
              fetched(partition, entry, step.image, require_stable));
      }
    }
  } else if (group != nullptr) {
    for (const auto& [partition, entry] : group->offsets.entries()) {
      if (!entry.committed || !topic_lives(partition.topic, *entry.committed, step.image)) continue;
      if (response.topics.empty() || response.topics.back().name != partition.topic)
        response.topics.push_back({partition.topic, {}, step.image.topic(partition.topic)->id});
      response.topics.back().partitions.push_back(
          fetched(partition, &entry, step.image, require_stable));
    }
  }
  return response;
}

protocol::OffsetDeleteResponse GroupMachine::delete_offsets(
    Step& step, const protocol::OffsetDeleteRequest& request) {
  protocol::OffsetDeleteResponse response;
  response.error_code = code_of(
      with_group(step, request.group_id, [&](Group& group, GroupContext& context) -> Outcome<> {
        if (group.is_blank() || group.share) return ApiError(ErrorCode::group_id_not_found);
        if (group.has_members() && group.protocol_type() != protocol::consumer_protocol_type)
          return ApiError(ErrorCode::non_empty_group);

        const std::optional<std::set<std::string>> in_use = group.subscribed_topics();
        for (const auto& [name, partitions] : request.topics) {
          response.topics.push_back({name, {}});
          for (const auto& [index] : partitions) {
            ErrorCode error = ErrorCode::none;
            if (topic_with(step.image, name, index) == nullptr) {
              error = ErrorCode::unknown_topic_or_partition;
            } else if (!in_use || in_use->contains(name)) {
              error = ErrorCode::group_subscribed_to_topic;
            } else {
              group.delete_offset(context, {name, index});
            }
            response.topics.back().partitions.push_back({index, error});
          }
        }
        return {};
      }));
  return response;
}

}  // namespace faultline::group
