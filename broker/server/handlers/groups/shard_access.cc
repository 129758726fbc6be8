#include <algorithm>
#include <set>
#include <string_view>

#include "broker/coordinator/group_coordinator.h"
#include "broker/metadata/features.h"
#include "broker/server/handlers/groups/shard_access.h"

namespace faultline {
namespace {

/// One shard's part of a request.
struct ShardWork {
  ShardRef shard;
  std::vector<std::size_t> verdicts = {};
  Outcome<> outcome = {};
};

Outcome<> decide_part(const ShardWork& work, const ManyGroups& groups, const std::vector<GroupVerdict>& verdicts) {
  if (groups.must_be_fresh) TRY(work.shard->confirm_leading());
  for (const std::size_t verdict : work.verdicts) {
    maybe_yield();
    const auto decision = [&](group::GroupMachine& machine, coordinator::Step& step) {
      groups.decide(machine, step, verdicts[verdict].index);
    };
    TRY(work.shard->step<group::GroupMachine>(decision));
  }
  return {};
}

}  // namespace

Outcome<ShardRef> shard_of_group(const GroupCall& call, const std::string& group_id) {
  if (group_id.size() > group::name_bytes_max) return ApiError(ErrorCode::invalid_group_id);
  return call.context.broker.groups().shards().of_key(group_id);
}

Outcome<ShardRef> shard_of_named_group(const GroupCall& call, const std::string& group_id) {
  if (group_id.empty()) return ApiError(ErrorCode::invalid_group_id);
  return shard_of_group(call, group_id);
}

Outcome<> decide_on(const Outcome<ShardRef>& shard, const GroupDecision& decision) {
  if (!shard) return shard.error();
  return (*shard)->decide<group::GroupMachine>(decision);
}

Outcome<> check_consumer_groups(const GroupCall& call) {
  if (metadata::level_of(call.context.broker.image(), metadata::group_version) > 0) return {};
  return ApiError(ErrorCode::unsupported_version, "the feature group.version is off in this cluster");
}

std::vector<GroupVerdict> decide_each(GroupCall& call, const ManyGroups& groups) {
  constexpr std::size_t response_bytes_max = 4 * group::group_bytes_max;
  std::vector<GroupVerdict> verdicts;
  std::vector<ShardWork> works;
  std::set<std::string_view> seen;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < groups.ids.size(); ++i, maybe_yield()) {
    if (!seen.insert(groups.ids[i]).second) continue;
    const Outcome<ShardRef> shard = shard_of_group(call, groups.ids[i]);
    verdicts.push_back({i, shard ? ErrorCode::none : shard.error().code});
    if (!shard) continue;
    const std::size_t more = groups.response_bytes((*shard)->machine<group::GroupMachine>(), i);
    if (bytes + more > response_bytes_max) {
      // After the second error clients ask again, for the groups that are left.
      verdicts.back().error = more > response_bytes_max ? ErrorCode::message_too_large : ErrorCode::coordinator_load_in_progress;
      continue;
    }
    bytes += more;
    auto work = std::find_if(works.begin(), works.end(), [&](const ShardWork& known) { return known.shard == *shard; });
    if (work == works.end()) work = works.insert(work, ShardWork{*shard});
    work->verdicts.push_back(verdicts.size() - 1);
  }
  const bool has_memory = call.memory.grow(bytes).has_value();
  for (ShardWork& work : works)
    work.outcome = has_memory ? decide_part(work, groups, verdicts) : ApiError(ErrorCode::not_coordinator);
  const Time deadline =
      after(call.context.env.clock.now(), std::chrono::milliseconds(call.context.broker.config().offsets_commit_timeout_ms));
  for (const ShardWork& work : works) {
    const ErrorCode error = group::code_of(work.outcome ? work.shard->wait_committed(deadline) : work.outcome);
    for (const std::size_t verdict : work.verdicts) verdicts[verdict].error = error;
  }
  return verdicts;
}

}  // namespace faultline
