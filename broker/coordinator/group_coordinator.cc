#include "broker/coordinator/group_coordinator.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "broker/coordinator/trace_points.h"
#include "broker/metadata/topic_name.h"
#include "broker/replica/replicas.h"

namespace faultline::coordinator {
namespace {

constexpr TracePoint group_rebalanced{"group.rebalanced", TraceLevel::info};
constexpr TracePoint group_migrated{"group.migrated", TraceLevel::info};
constexpr TracePoint group_too_large{"group.too_large", TraceLevel::warning};
constexpr TracePoint stray_offsets{"group.stray_offsets", TraceLevel::warning};

void trace_note(const CoordinatorHost& host, const group::Note& note) {
  Trace& trace = host.env.trace;
  switch (note.kind) {
    case group::Note::rebalanced:
      return trace.emit(
          group_rebalanced,
          {{"group", note.group_id}, {"generation", note.number}, {"assignor", note.text}});
    case group::Note::expelled:
      return trace.emit(trace_member_expelled, {{"group", note.group_id},
                                                {"generation", note.number},
                                                {"member", note.text},
                                                {"client", note.client_id}});
    case group::Note::migrated:
      return trace.emit(group_migrated,
                        {{"group", note.group_id}, {"generation", note.number}, {"to", note.text}});
    case group::Note::offsets_expired:
      return trace.emit(trace_offsets_expired,
                        {{"group", note.group_id}, {"topic", note.text}, {"offsets", note.number}});
    case group::Note::expired: return trace.emit(trace_group_expired, {{"group", note.group_id}});
    case group::Note::over_budget:
      return host.replicas.limit_refusals().note(host.env, write_limits::groups, note.group_id);
    case group::Note::too_large:
      return trace.emit(
          group_too_large,
          {{"group", note.group_id}, {"what", note.text}, {"wanted_bytes", note.number}});
    case group::Note::unknown_topic:
      return trace.emit(
          stray_offsets,
          {{"group", note.group_id},
           {"offsets", note.number},
           {"topic", note.text},
           {"why", "the metadata do not have the topic, and this broker has not seen its deletion"},
           {"effect", "the offsets are kept until they expire, and not served"},
           {"fix", "if the metadata were restored from an old backup, restore a newer one"}});
  }
}

/// One shard's part of a request about many groups.
struct ShardWork {
  std::shared_ptr<Shard> shard;
  std::vector<std::size_t> verdicts = {};
  Outcome<> outcome = {};
};

/// Takes one step for each requested group of a shard, without waiting for its records to be
/// committed.
Outcome<> decide_on_shard(const ShardWork& work, const ManyGroups& groups,
                          const std::vector<GroupVerdict>& verdicts) {
  if (groups.must_be_fresh) TRY(work.shard->confirm_leading());
  for (const std::size_t verdict : work.verdicts) {
    maybe_yield();
    const auto decision = [&](group::GroupMachine& machine, Step& step) {
      groups.decide(machine, step, verdicts[verdict].index);
    };
    TRY(work.shard->step<group::GroupMachine>(decision));
  }
  return {};
}

template <class Response, class Request>
Response decide_share_state(const Shards& shards, const Request& request) {
  Response response;
  bool has_written = false;
  const auto decision = [&](group::GroupMachine& machine, Step& step) {
    response = machine.share_state(step, request);
    has_written = !step.records.empty();
  };
  const auto decide = [&]() -> Outcome<> {
    const std::shared_ptr<Shard> shard = TRY(shards.of_key(request.group_id));
    TRY(shard->check_not_stalled());
    TRY(shard->step<group::GroupMachine>(decision));
    // Only a commit of its own shows a coordinator that it has not been replaced.
    return has_written ? shard->wait_committed() : shard->confirm_leading();
  };
  if (const Outcome<> decided = decide(); !decided)
    return group::share_state_errors<Response>(request, decided.error().code);
  return response;
}

}  // namespace

GroupCoordinator::GroupCoordinator(const CoordinatorHost& host, const BrokerConfig& config)
    : host_(host),
      memory_{static_cast<std::size_t>(config.group_coordinator_max_bytes)},
      shards_(
          host,
          {.topic = metadata::offsets_topic,
           .make_machine =
               [this, &config] { return std::make_unique<group::GroupMachine>(config, memory_); },
           .stepped =
               [this](Shard& shard) {
                 for (const group::Note& note : shard.machine<group::GroupMachine>().take_notes())
                   trace_note(host_, note);
               }}) {}

Outcome<std::shared_ptr<Shard>> GroupCoordinator::shard_of(const std::string& id,
                                                           EmptyGroupId empty) const {
  if (id.size() > group::name_bytes_max || (id.empty() && empty == EmptyGroupId::invalid))
    return ApiError(ErrorCode::invalid_group_id);
  return shards_.of_key(id);
}

Outcome<> GroupCoordinator::decide(const std::string& id, EmptyGroupId empty,
                                   const Decide& decision) const {
  const std::shared_ptr<Shard> shard = TRY(shard_of(id, empty));
  return shard->decide<group::GroupMachine>(decision);
}

std::vector<GroupVerdict> GroupCoordinator::decide_each(const ManyGroups& groups,
                                                        MemoryCharge& memory) const {
  constexpr std::size_t response_bytes_max = 4 * group::group_bytes_max;
  std::vector<GroupVerdict> verdicts;
  std::vector<ShardWork> works;
  std::set<std::string_view> seen;
  std::size_t bytes = 0;

  for (std::size_t i = 0; i < groups.ids.size(); ++i, maybe_yield()) {
    if (!seen.insert(groups.ids[i]).second) continue;
    const Outcome<std::shared_ptr<Shard>> shard = shard_of(groups.ids[i], EmptyGroupId::valid);
    verdicts.push_back({i, shard ? ErrorCode::none : shard.error().code});
    if (!shard) continue;

    const std::size_t more = groups.response_bytes((*shard)->machine<group::GroupMachine>(), i);
    if (bytes + more > response_bytes_max) {
      // After COORDINATOR_LOAD_IN_PROGRESS, clients send another request for the remaining groups.
      verdicts.back().error = more > response_bytes_max ? ErrorCode::message_too_large
                                                        : ErrorCode::coordinator_load_in_progress;
      continue;
    }

    bytes += more;
    auto work = std::find_if(works.begin(), works.end(),
                             [&](const ShardWork& known) { return known.shard == *shard; });
    if (work == works.end()) work = works.insert(work, ShardWork{*shard});
    work->verdicts.push_back(verdicts.size() - 1);
  }

  const bool has_memory = memory.grow(bytes).has_value();
  for (ShardWork& work : works)
    work.outcome =
        has_memory ? decide_on_shard(work, groups, verdicts) : ApiError(ErrorCode::not_coordinator);

  const Time deadline = after(host_.env.clock.now(), host_.commit_timeout);
  for (const ShardWork& work : works) {
    const ErrorCode error =
        group::code_of(work.outcome ? work.shard->wait_committed(deadline) : work.outcome);
    for (const std::size_t verdict : work.verdicts) verdicts[verdict].error = error;
  }
  return verdicts;
}

protocol::ReadShareGroupStateResponse GroupCoordinator::read_share_state(
    const protocol::ReadShareGroupStateRequest& request) const {
  return decide_share_state<protocol::ReadShareGroupStateResponse>(shards_, request);
}

protocol::WriteShareGroupStateResponse GroupCoordinator::write_share_state(
    const protocol::WriteShareGroupStateRequest& request) const {
  return decide_share_state<protocol::WriteShareGroupStateResponse>(shards_, request);
}

}  // namespace faultline::coordinator
