// Detects within milliseconds, and without a timeout, that a peer's process has ended.
//
// The kernel closes the connections of such a process and refuses new connections. That does not
// happen for a paused process, and a machine without power sends nothing, so timeouts handle those
// cases. A wrong verdict costs an election or a failover, never a record. Design:
// docs/internals/design/quorum.md#failover.
//
// Every node has a stream to the leader, and opens a new one as soon as it ends. If there is none
// after 10 ms, each side probes the other's listener. A new controller also probes the broker of
// its predecessor.
#include <array>

#include "quorum/node/node.h"

namespace faultline::quorum {
namespace {

constexpr TracePoint departed{"quorum.departed", TraceLevel::info};

// The pause before each probe. A live follower opens a new stream during the pause. The listener of
// an exiting process may outlive the process's connections, by tens of milliseconds with io_uring.
constexpr std::array<Duration, 8> probe_pauses{10ms, 10ms, 20ms, 20ms, 40ms, 40ms, 100ms, 100ms};
// The number of consecutive refusals that are required. A single refusal may come from a firewall
// that is being reloaded.
constexpr int refusals_needed = 2;

}  // namespace

bool Node::has_departed(raft::NodeId node, const Endpoint& listener) {
  if (!config_.notices_departures) return false;
  int refusals = 0;
  for (const Duration pause : probe_pauses) {
    if (!sleep_until(after(env_.clock.now(), pause)) || transport_.has_link(node)) return false;
    const auto probe =
        env_.network.connect(listener, after(env_.clock.now(), config_.raft.election_timeout));
    if (!probe && probe.error() == Errc::timed_out) return false;
    refusals = !probe && probe.error() == Errc::connection_refused ? refusals + 1 : 0;
    if (refusals < refusals_needed || transport_.has_link(node)) continue;
    env_.trace.emit(departed, {{"node", node.value()}});
    return true;
  }
  return false;
}

void Node::link_lost(raft::NodeId node) {
  if (link_listener_ && config_.notices_departures) link_listener_(node);
  if (!core_.leader() || core_.leader()->node != node) return;
  const std::optional<Endpoint> listener = endpoint_of(node, transport_.missed(node));
  step(raft::LeaderLinkLost{});
  if (!listener || !config_.notices_departures) return;

  tasks_.spawn("quorum probe", [this, node, listener = *listener, suspected = view()] {
    const bool is_gone = has_departed(node, listener);
    if (view() != suspected) return;
    // If the address still accepts connections, ask again: a new process may be listening that did
    // not get the first request. It will respond that it does not lead.
    is_gone ? step(raft::LeaderDeparted{}) : step(raft::LeaderLinkLost{});
  });
}

}  // namespace faultline::quorum
