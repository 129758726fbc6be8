// Carries what each server has found about itself to the leader, which `faultline health` asks.
// That also reaches dedicated controllers and fenced brokers, which no client can ask.
#include <algorithm>
#include <utility>

#include "quorum/node/node.h"

namespace faultline::quorum {
namespace {

// A longer sentence is cut, because it has to fit into a message.
constexpr std::size_t finding_bytes_max = 1024;

}  // namespace

void Node::publish_findings(std::vector<raft::NodeProblem> findings) {
  findings.resize(std::min(findings.size(), raft::Process::findings_max));
  for (raft::NodeProblem& found : findings)
    found.what.resize(std::min(found.what.size(), finding_bytes_max));
  process_.findings = std::move(findings);
}

std::set<raft::NodeId> Node::running_nodes() const {
  std::set<raft::NodeId> nodes{config_.self.node};
  for (const auto& [key, peer] : std::get<raft::Leader>(core_.role()).peers) {
    const bool is_heard =
        peer.match > raft::Index() && env_.clock.now() < after(peer.heard, election_timeout());
    if (is_heard && transport_.has_link(key.node)) nodes.insert(key.node);
  }
  return nodes;
}

std::vector<raft::NodeProblem> Node::findings() const {
  const std::set<raft::NodeId> running = running_nodes();
  std::vector<raft::NodeProblem> all;
  for (const raft::NodeId node : running) {
    const raft::Process* const process = process_of(node);
    if (process == nullptr) continue;
    for (const raft::NodeProblem& found : process->findings) {
      const bool is_known = std::ranges::any_of(all, [&](const raft::NodeProblem& other) {
        return other.kind == found.kind && other.node == found.node;
      });
      // A name that is gone because its voter is down, as on Kubernetes, needs no other address.
      if (!is_known && running.contains(found.node)) all.push_back(found);
    }
  }
  return all;
}

void Node::note_reported_leader(const raft::ReplicaKey& leader, raft::Term term) {
  if (core_.leader() || leader == config_.self) return;
  const View reported{leader, term};
  if (!reported_leader_ || reported_leader_->view != reported)
    reported_leader_ = {reported, env_.clock.now()};

  // A node goes on reporting a dead leader for an election timeout.
  const Duration led_for = env_.clock.now() - reported_leader_->first_reported - election_timeout();
  cut_off_for_ = std::max(cut_off_for_, led_for);
}

}  // namespace faultline::quorum
