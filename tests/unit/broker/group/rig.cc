#include <set>

#include "rig.h"

namespace faultline::group {

Rig::Rig() : machine(std::make_unique<GroupMachine>(config, memory)) {
  config.group_initial_rebalance_delay_ms = 0;
  add_partitions("t", 4);
  step([&](Step& taken) { machine->loaded(taken); });
}

void Rig::pass(Duration time) {
  const Time end = now + time;
  while (machine->next_deadline() <= end) {
    now = std::max(now, machine->next_deadline());
    step([&](Step& taken) { machine->tick(taken); });
  }
  now = end;
}

void Rig::add_partitions(const std::string& topic, int count) {
  if (image.topic(topic) == nullptr)
    image
        .apply(metadata::TopicRecord{
            Uuid::of(random.next(), static_cast<std::uint64_t>(image.applied())), topic})
        .value();
  metadata::PartitionRecord partition;
  partition.topic_id = image.topic(topic)->id;
  partition.replicas = {1};
  for (int i = 0; i < count; ++i) {
    partition.partition = static_cast<int>(image.topic(topic)->partitions.size());
    image.apply(partition).value();
  }
}

void Rig::delete_topic(const std::string& topic) {
  image.apply(metadata::RemoveTopicRecord{image.topic(topic)->id}).value();
  step([&](Step& taken) { machine->metadata_changed(taken); });
}

void Rig::end_transaction(std::int64_t producer_id, bool commits) {
  log.push_back({{}, producer_id, commits});
  machine->replay_marker(producer_id, commits);
}

void Rig::compact() {
  std::map<std::int64_t, bool> outcomes{{no_transaction, true}};
  std::vector<bool> counts(log.size());
  std::size_t stable_end = log.size();
  for (std::size_t i = log.size(); i-- > 0;) {
    if (log[i].commits) outcomes[log[i].producer_id] = *log[i].commits;
    const auto outcome = outcomes.find(log[i].producer_id);
    if (outcome == outcomes.end()) stable_end = i;
    counts[i] = outcome != outcomes.end() && outcome->second;
  }
  std::set<std::string> later;
  for (std::size_t i = stable_end; i-- > 0;) {
    if (log[i].commits || (counts[i] && later.emplace(as_text(log[i].record.key)).second)) continue;
    if (random.chance({2, 3})) log.erase(log.begin() + static_cast<std::ptrdiff_t>(i));
  }
}

std::unique_ptr<GroupMachine> Rig::checked_replay() {
  auto replayed = std::make_unique<GroupMachine>(config, memory);
  for (const auto& [record, producer_id, commits] : log) {
    if (commits) {
      replayed->replay_marker(producer_id, *commits);
    } else {
      replayed->replay({record.key, record.value, 0, producer_id, record.header}).value();
    }
  }
  Names live = machine->durable_state();
  Names logged = replayed->durable_state();
  std::sort(live.begin(), live.end());
  std::sort(logged.begin(), logged.end());
  REQUIRE(live == logged);
  return replayed;
}

void Rig::fail_over() {
  machine = checked_replay();
  step([&](Step& taken) { machine->loaded(taken); });
  checked_replay();
}

void Rig::load_with(const std::vector<Record>& records) {
  machine = checked_replay();
  for (const Record& record : records) {
    log.push_back({encode(record)});
    machine->replay({log.back().record.key, log.back().record.value}).value();
  }
  step([&](Step& taken) { machine->loaded(taken); });
}

protocol::JoinGroupRequest Rig::join_request(const std::string& id, const InstanceId& instance,
                                             const Names& topics, const std::vector<int>& owned) {
  const Blob subscription = protocol::encode_subscription({3, topics, {}, {{"t", owned}}, -1, {}});
  return {"g", 10'000, 20'000, id, instance, "consumer", {{"range", subscription}}, {}};
}

RequestId Rig::join(const protocol::JoinGroupRequest& request, codec::Version version) {
  const RequestId request_id = machine->deferred().open();
  step(
      [&](Step& taken) { machine->join(taken, request, {"client", "host", version}, request_id); });
  return request_id;
}

RequestId Rig::sync(const std::string& id, int generation,
                    const std::map<std::string, std::vector<int>>& shares) {
  protocol::SyncGroupRequest request{"g", generation, id, {}, {}, {}, {}};
  for (const auto& [member, partitions] : shares)
    request.assignments.push_back(
        {member, protocol::encode_assignment({3, {{"t", partitions}}, {}})});
  const RequestId request_id = machine->deferred().open();
  step([&](Step& taken) { machine->sync(taken, request, request_id); });
  return request_id;
}

bool Rig::waits(RequestId request_id) const {
  return machine->deferred().response<std::monostate>(request_id) != nullptr;
}

protocol::JoinGroupResponse Rig::joined(RequestId request_id) const {
  REQUIRE(!waits(request_id));
  return *machine->deferred().response<protocol::JoinGroupResponse>(request_id);
}

protocol::SyncGroupResponse Rig::synced(RequestId request_id) const {
  REQUIRE(!waits(request_id));
  return *machine->deferred().response<protocol::SyncGroupResponse>(request_id);
}

std::vector<int> Rig::share(RequestId sync_request) const {
  REQUIRE(synced(sync_request).error_code == ErrorCode::none);
  const auto topics =
      protocol::decode_assignment(synced(sync_request).assignment).value().assigned_partitions;
  return topics.empty() ? std::vector<int>() : topics.front().partitions;
}

ErrorCode Rig::heartbeat(const std::string& id, int generation, const InstanceId& instance) {
  return step(
      [&](Step& taken) { return machine->heartbeat(taken, {"g", generation, id, instance}); });
}

ErrorCode Rig::leave(const std::string& id, const InstanceId& instance) {
  return step([&](Step& taken) {
    return machine->leave(taken, {"g", "", {{id, instance, {}}}}, 5).members.at(0).error_code;
  });
}

std::pair<std::string, std::string> Rig::classic_pair(const InstanceId& first,
                                                      const InstanceId& second) {
  const std::string a = joined(join(join_request("", first))).member_id;
  const RequestId later = join(join_request("", second));
  join(join_request(a, first));
  const std::string b = joined(later).member_id;
  share(sync(a, 2, {{a, {0, 1}}, {b, {2, 3}}}));
  share(sync(b, 2));
  return {a, b};
}

protocol::ConsumerGroupHeartbeatResponse Rig::beat(const Beat& request) {
  using Response = protocol::ConsumerGroupHeartbeatResponse;
  const Client client{"client", "host", 1};
  if (const Outcome<> checked = check_heartbeat(request, client, config); !checked)
    return error_response<Response>(code_of(checked));
  const Outcome<Response> response =
      step([&](Step& taken) { return machine->heartbeat(taken, request, client); });
  return response ? *response : error_response<Response>(response.error().code);
}

ErrorCode Rig::commit(const Committer& by, std::int64_t offset, const TopicPartition& partition) {
  return step([&](Step& taken) {
    const auto& [topic, index] = partition;
    if (by.producer_id == no_transaction) {
      const protocol::OffsetCommitRequest request{
          by.group, by.generation, by.id, {}, -1, {{topic, {{index, offset, 7, by.metadata}}}}};
      return machine->commit(taken, request, 9).topics.at(0).partitions.at(0).error_code;
    }
    const protocol::TxnOffsetCommitRequest request{"tx",
                                                   by.group,
                                                   by.producer_id,
                                                   0,
                                                   by.generation,
                                                   by.id,
                                                   {},
                                                   {{topic, {{index, offset, 7, by.metadata}}}}};
    return machine->commit(taken, request, 5).topics.at(0).partitions.at(0).error_code;
  });
}

std::int64_t Rig::offset(const TopicPartition& partition, bool require_stable) {
  const std::vector<protocol::OffsetFetchRequest::Topic> topics{
      {partition.topic, {partition.partition}}};
  const auto response = step(
      [&](Step& taken) { return machine->fetch(taken, {"g", {}, -1, topics}, require_stable); });
  const auto& found = response.topics.at(0).partitions.at(0);
  return found.error_code == ErrorCode::unstable_offset_commit ? unstable : found.committed_offset;
}

ErrorCode Rig::delete_offset(const TopicPartition& partition) {
  const auto response = step([&](Step& taken) {
    return machine->delete_offsets(taken, {"g", {{partition.topic, {{partition.partition}}}}});
  });
  return response.topics.empty() ? response.error_code
                                 : response.topics[0].partitions.at(0).error_code;
}

ErrorCode Rig::delete_group() {
  return step([&](Step& taken) { return machine->delete_group(taken, "g"); });
}

std::string Rig::state() const {
  std::vector<protocol::ListGroupsResponse::Group> groups;
  machine->list({}, groups);
  return groups.empty() ? "none" : groups[0].group_type + " " + groups[0].group_state;
}

Consumer::Consumer(const std::string& id, const InstanceId& instance, const Names& topics)
    : request{"g",    id,     0,  instance, {},
              20'000, topics, {}, {},       std::vector<Beat::TopicPartitions>()} {}

ErrorCode Consumer::beat(Rig& rig) {
  const auto response = rig.beat(request);
  request.member_epoch = response.member_epoch;
  request.topic_partitions = by_topic<Beat::TopicPartitions>(
      response.assignment ? partitions_in(response.assignment->topic_partitions) : Partitions());
  return response.error_code;
}

ErrorCode Consumer::leave(Rig& rig, int epoch) {
  request.member_epoch = epoch;
  const ErrorCode error = beat(rig);
  request.member_epoch = joining_epoch;
  return error;
}

}  // namespace faultline::group
