#include "quorum/node/reporter.h"

#include <algorithm>
#include <string>

namespace faultline::quorum {
namespace {

constexpr TracePoint leader_elected{"quorum.leader_elected", TraceLevel::notice};
constexpr TracePoint leader_lost{"quorum.leader_lost", TraceLevel::notice};
constexpr TracePoint quorum_lost{"quorum.lost", TraceLevel::error};
constexpr TracePoint quorum_regained{"quorum.regained", TraceLevel::notice};
constexpr TracePoint node_unreachable{"quorum.node_unreachable", TraceLevel::warning};
constexpr TracePoint node_returned{"quorum.node_returned", TraceLevel::notice};

// Both constants count election timeouts. An election with a split vote ends within
// `lost_timeouts`.
constexpr int silence_timeouts = 2;
constexpr int lost_timeouts = 4;

}  // namespace

std::optional<raft::NodeId> live_leader(const raft::Core& core, Time now) {
  if (core.leads()) return core.self().node;
  const auto* follower = std::get_if<raft::Follower>(&core.role());
  if (follower == nullptr || !follower->leader) return std::nullopt;
  if (now >= after(follower->heard, silence_timeouts * core.config().election_timeout))
    return std::nullopt;
  return follower->leader->node;
}

Result<> Reporter::run(Node& node) {
  since_ = env_.clock.now();
  node.on_step([this](const raft::Core& core, const raft::Effects&) {
    const Time now = env_.clock.now();
    follow_leader(core, now);
    time_commits(core, now);
  });

  for (const raft::Core& core = node.core();;) {
    const Time now = env_.clock.now();
    follow_leader(core, now);
    if (!node.is_left_out()) check_majority(core, now);
    check_peers(core, now);
    TRY(sleep_until(after(now, core.config().election_timeout / 2)));
  }
}

void Reporter::follow_leader(const raft::Core& core, Time now) {
  const std::optional<raft::NodeId> leader = live_leader(core, now);
  if (leader == leader_ && (!leader || core.term() == term_)) return;
  if (!leader) {
    env_.trace.emit(leader_lost, {{"leader", leader_->value()}, {"term", term_.value()}});
  } else {
    if (is_lost_) env_.trace.emit(quorum_regained, {{"after_ms", (now - since_) / 1ms}});
    env_.trace.emit(leader_elected, {{"leader", leader->value()}, {"term", core.term().value()}});
    is_lost_ = false;
  }

  leader_ = leader;
  term_ = core.term();
  since_ = now;
  unreachable_.clear();
  timed_.reset();
}

void Reporter::check_majority(const raft::Core& core, Time now) {
  if (leader_ || is_lost_ || now < after(since_, lost_timeouts * core.config().election_timeout))
    return;
  is_lost_ = true;
  std::string voters;
  for (const raft::Voter& voter : core.voters())
    voters += (voters.empty() ? "" : ",") + std::to_string(voter.key.node.value());
  env_.trace.emit(
      quorum_lost,
      {{"no_leader_for_ms", (now - since_) / 1ms},
       {"voters", voters.empty() ? "unknown" : voters},
       {"fix",
        "a majority of the voters must run and admit this node, and this node must reach them"}});
}

void Reporter::check_peers(const raft::Core& core, Time now) {
  const auto* leader = std::get_if<raft::Leader>(&core.role());
  if (leader == nullptr) return;
  // A node that has lost its disk comes back under a new key, while its old key is still a voter.
  std::map<raft::NodeId, Time> heard;
  for (const auto& [key, peer] : leader->peers)
    heard[key.node] = std::max({heard[key.node], peer.heard, since_});

  for (const auto& [node, last] : heard) {
    const auto known = unreachable_.find(node);
    if (known != unreachable_.end() && last > known->second) {
      env_.trace.emit(node_returned,
                      {{"node", node.value()}, {"after_ms", (last - known->second) / 1ms}});
      unreachable_.erase(known);
    } else if (known == unreachable_.end() &&
               now >= after(last, silence_timeouts * core.config().election_timeout)) {
      env_.trace.emit(node_unreachable,
                      {{"node", node.value()}, {"silent_ms", (now - last) / 1ms}});
      unreachable_.emplace(node, last);
    }
  }
}

void Reporter::time_commits(const raft::Core& core, Time now) {
  if (!core.leads()) return;
  if (timed_ && core.commit_index() >= timed_->index) {
    ++commit_times_.count;
    commit_times_.total += now - timed_->appended;
    timed_.reset();
  }
  const raft::Index last = core.log().last().index;
  if (!timed_ && last > std::max(last_seen_, core.commit_index())) timed_ = {last, now};
  last_seen_ = last;
}

}  // namespace faultline::quorum
