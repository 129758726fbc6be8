// A node drops all messages from nodes that have a different history, and reports those nodes. If
// they are the majority, it stops participating. The decisions are in quorum/raft/history.h and
// quorum/raft/other_histories.h.
//
// Such a node stays excluded ("left out") until its process ends. It keeps sending `Introduction`
// messages, so that the majority keeps reporting it. Otherwise the two sides might never exchange a
// message.
#include <fmt/format.h>

#include <algorithm>

#include "codec/encoder.h"
#include "quorum/catalog/bugs.h"
#include "quorum/catalog/probes.h"
#include "quorum/node/node.h"

namespace faultline::quorum {
namespace {

constexpr TracePoint other_history{"quorum.other_history", TraceLevel::error};
constexpr TracePoint same_history{"quorum.same_history", TraceLevel::notice};
constexpr TracePoint left_out{"quorum.left_out", TraceLevel::error};

// A node with a different history is forgotten after it has been silent for this many election
// timeouts.
constexpr int sighting_timeouts = 10;
// This limit is needed because a peer can put any node id in its messages.
constexpr std::size_t sightings_max = 1024;

bool is_from_leader(const raft::Message& message) {
  return std::holds_alternative<raft::AppendRequest>(message.body) ||
         std::holds_alternative<raft::SnapshotChunk>(message.body);
}

}  // namespace

/// Returns whether the message may be passed on to the core or the state machine.
bool Node::passes_history(const ClusterMessage& received) {
  const raft::Message& message = received.message;
  const auto* const introduction = std::get_if<raft::Introduction>(&message.body);
  if (!shares_history(received)) {
    if (introduction == nullptr || introduction->wants_reply)
      introduce_to(message.from.node, {.wants_reply = false});
    return false;
  }
  if (is_recovered_beside(received)) {
    met_other_history(received, {}, raft::Divergence::recovery);
    return false;
  }
  if (is_left_out()) return false;

  if (others_.remove(message.from.node))
    env_.trace.emit(same_history, {{"node", message.from.node.value()}});
  return introduction == nullptr;
}

/// Returns whether the sender leads an old quorum that is still alive after this node's forced
/// recovery. If that quorum has committed nothing since the recovery, the two logs agree. This
/// node's higher term would then depose the leader and take over its voters.
bool Node::is_recovered_beside(const ClusterMessage& received) const {
  const bool is_sole_voter = core_.is_voter() && core_.voters().size() == 1;
  if (!is_from_leader(received.message) || !is_sole_voter) return false;
  return raft::was_recovered_after(core_.history(), *received.history);
}

std::optional<raft::Divergence> Node::divergence_of(const ClusterMessage& message) const {
  ENSURE(message.history.has_value());
  // Known bug: a log of another history matches wherever it has the same terms.
  if (bug(bugs::histories_not_compared)) return std::nullopt;

  // After a power loss this node may not know in which term its snapshot was committed. A leader
  // that it would follow must have those entries in any case.
  raft::History own = core_.history();
  const raft::Term term = message.message.term;
  if (is_from_leader(message.message) && term >= core_.term())
    own.commit_term = std::min(own.commit_term, term);
  return raft::find_divergence(own, *message.history);
}

bool Node::shares_history(const ClusterMessage& message) {
  const std::optional<raft::Divergence> divergence = divergence_of(message);
  if (divergence) met_other_history(message, {}, *divergence);
  return !divergence;
}

void Node::met_other_history(const ClusterMessage& message, const Origin& origin,
                             raft::Divergence divergence) {
  const raft::NodeId node = message.message.from.node;
  if (ended_ || node == config_.self.node) return;
  if (others_.nodes().size() >= sightings_max && !others_.nodes().contains(node)) return;
  if (others_.add(node, {divergence, env_.clock.now(), is_at_address(message, origin)})) {
    reachable(probes::other_history_met);
    env_.trace.emit(other_history, {{"node", node.value()},
                                    {"cause", raft::cause_of(divergence)},
                                    {"fix", raft::history_fix}});
  }
  if (is_left_out() || !is_locked_out_by(node)) return;

  reachable(probes::left_out);
  left_out_.set();
  step(raft::Withdraw{});
  env_.trace.emit(left_out, {{"why", history_conflict()}});
}

/// Returns whether this node must stop participating, now that `node` has shown another history.
bool Node::is_locked_out_by(raft::NodeId node) const {
  std::set<raft::NodeId> configured(config_.raft.bootstrap.begin(), config_.raft.bootstrap.end());
  configured.insert(config_.self.node);
  // Known bug: the nodes in the settings count, even if they have long been retired.
  if (bug(bugs::retired_nodes_lock_out)) {
    const auto is_configured = [&](const auto& other) { return configured.contains(other.first); };
    if (std::ranges::count_if(others_.nodes(), is_configured) > std::ssize(configured) / 2)
      return true;
  }

  // For Divergence::recovery no count is needed: the other quorum has a leader, and therefore a
  // majority. An older program did not keep the replaced voters in its snapshots.
  const raft::VoterSet& replaced = core_.replaced_voters();
  const raft::OtherHistories::Sighting& sighting = others_.nodes().at(node);
  if (sighting.divergence == raft::Divergence::recovery)
    return replaced.empty() || (replaced.find(node) != nullptr && sighting.is_at_address);
  return others_.outnumber(core_.voters(), replaced, configured);
}

std::vector<std::int32_t> Node::nodes_of_other_histories() const {
  std::vector<std::int32_t> nodes;
  for (const auto& [node, sighting] : others_.nodes()) nodes.push_back(node.value());
  return nodes;
}

std::string Node::history_conflict() const {
  const bool has_met_voter = std::ranges::any_of(others_.nodes(), [this](const auto& other) {
    return core_.voters().find(other.first) != nullptr;
  });
  if (!is_left_out() && (core_.leader() || !has_met_voter)) return {};

  const std::vector<std::int32_t> nodes = nodes_of_other_histories();
  const std::string others =
      nodes.size() == 1
          ? fmt::format("server {} of its cluster or ensemble has", nodes.front())
          : fmt::format("servers {} of its cluster or ensemble have", fmt::join(nodes, ", "));
  const std::string_view state =
      is_left_out() ? "is left out until it is restarted, and keeps its data" : "has no leader";
  return fmt::format("server {} {}; {} another history ({})", config_.self.node.value(), state,
                     others, raft::cause_of(others_.nodes().begin()->second.divergence));
}

const Slice& Node::introduction() {
  const raft::History history = core_.history();
  if (!introduction_.empty() && introduced_commit_ == history.commit) return introduction_;

  const raft::Message message{core_.self(), core_.self(), core_.term(), raft::Introduction{}};
  raft::Process process = process_;
  process.findings.clear();  // Only the quorum's leader needs them.
  const Slice frame = concatenate(message_frame({.cluster_id = config_.cluster_id,
                                                 .message = message,
                                                 .history = history,
                                                 .process = std::move(process)}));
  introduction_ = frame.from(codec::frame_length_bytes);
  introduced_commit_ = history.commit;
  return introduction_;
}

void Node::introduce_to(raft::NodeId node, raft::Introduction introduction) {
  transport_.send({core_.self(), {node, {}}, core_.term(), introduction});
}

/// Returns the nodes to ask for their history. A node that has seen a different history asks all
/// voters and configured nodes, to learn which side has the majority. A leader always asks the
/// configured nodes that are not its peers. Otherwise two quorums without a common voter would
/// never discover each other.
std::set<raft::NodeId> Node::nodes_to_ask() const {
  const auto* const leader = std::get_if<raft::Leader>(&core_.role());
  const bool has_met_other = !others_.nodes().empty();
  if (leader == nullptr && !has_met_other) return {};

  std::set<raft::NodeId> nodes(config_.raft.bootstrap.begin(), config_.raft.bootstrap.end());
  if (has_met_other) {
    for (const raft::Voter& voter : core_.voters()) nodes.insert(voter.key.node);
  } else {
    for (const auto& [key, peer] : leader->peers) nodes.erase(key.node);
  }
  nodes.erase(config_.self.node);
  return nodes;
}

void Node::ask_for_histories() {
  for (const raft::NodeId node : nodes_to_ask()) introduce_to(node, {.wants_reply = true});
}

void Node::compare_histories() {
  const Duration interval = config_.raft.election_timeout;
  while (sleep_until(after(env_.clock.now(), interval))) {
    if (!is_left_out()) others_.expire(env_.clock.now() - sighting_timeouts * interval);
    forget_old_refusals();
    ask_for_histories();
  }
}

}  // namespace faultline::quorum
