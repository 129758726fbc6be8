#include "harness/systems/quorum/replica_state.h"

#include <algorithm>

namespace faultline::harness {

reports::ReplicaState replica_state_of(const raft::Core& core) {
  using reports::ReplicaState;
  constexpr std::int64_t entries_shown = 64;
  const std::int64_t end = core.log().last().index.value() + 1;
  ReplicaState state{
      .role = core.leads() ? ReplicaState::Role::leader : ReplicaState::Role::follower,
      .start = std::max<std::int64_t>(core.log().base().index.value() + 1, end - entries_shown),
      .end = end,
      .durable = core.durable_index().value() + 1,
      .watermark = core.commit_index().value() + 1};
  for (std::int64_t index = state.start; index < end; ++index) {
    const std::int32_t term = core.log().at(raft::Index(index)).at.term.value();
    if (state.epochs.empty() || state.epochs.back().epoch != term)
      state.epochs.push_back({term, index});
  }
  return state;
}

}  // namespace faultline::harness
