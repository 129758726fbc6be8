#include "harness/systems/broker/monitors/metadata/quorum_monitor.h"

#include <algorithm>
#include <variant>

#include "base/random.h"
#include "harness/systems/quorum/timer_monitor.h"
#include "sim/hash.h"

namespace faultline::harness {
namespace {

// Only this many recent entries of the quorum's log are compared. Older entries have already been
// compared many times.
constexpr std::int64_t entries_compared = 64;

std::uint64_t digest_of(const raft::Entry& entry) {
  std::uint64_t digest = entry.body.index();
  if (const auto* command = std::get_if<raft::Command>(&entry.body))
    digest = sim::hash_bytes(command->data.bytes(), digest);
  if (const auto* changed = std::get_if<raft::VotersChanged>(&entry.body)) {
    for (const raft::Voter& voter : changed->voters) {
      digest =
          hash_text(voter.endpoint, digest ^ voter.key.directory.high ^ voter.key.directory.low);
    }
  }
  return digest;
}

checkers::QuorumSnapshot snapshot_of(const RunningServer& server) {
  const raft::Core& core = server.broker->quorum().core();
  checkers::QuorumSnapshot snapshot;
  snapshot.node = server.broker->node_id();
  snapshot.incarnation = server.incarnation;
  snapshot.term = core.term().value();
  snapshot.leader = core.leads();
  snapshot.commit_index = core.commit_index().value();

  const std::int64_t last = core.log().last().index.value();
  snapshot.first_index = std::max(core.log().base().index.value(), last - entries_compared) + 1;
  snapshot.entries.reserve(entries_compared);
  for (std::int64_t index = snapshot.first_index; index <= last; ++index) {
    const raft::Entry& entry = core.log().at(raft::Index(index));
    snapshot.entries.push_back({entry.at.term.value(), digest_of(entry)});
  }
  return snapshot;
}

}  // namespace

QuorumMonitor::QuorumMonitor(WatchedCluster& cluster)
    : Monitor(cluster),
      votes_([this](std::vector<checkers::Finding> findings) { report(std::move(findings)); }) {}

void QuorumMonitor::opened(const BrokerHost& /*host*/, Broker& broker) {
  broker.quorum().on_step([this](const raft::Core& core, const raft::Effects& effects) {
    votes_.stepped(core, effects);
  });
  watch_timers(state_.run, broker.quorum(),
               [this](checkers::Finding finding) { report({std::move(finding)}); });
}

void QuorumMonitor::look(RunningServers servers) {
  if (!has_moved(servers)) return;
  std::vector<checkers::QuorumSnapshot> nodes;
  nodes.reserve(servers.size());
  for (const RunningServer& server : servers) {
    nodes.push_back(snapshot_of(server));
    report(rule_sets::quorum_nodes, elections_.observe(nodes.back()));
    check_progress(server, nodes.back());
  }
  report(rule_sets::quorum_logs, checkers::check_quorum(nodes), nodes.size() > 1 ? 1 : 0);
}

// In both scopes, these rules are applied once to each state of the quorum.
bool QuorumMonitor::has_moved(RunningServers servers) {
  bool has_moved = positions_.size() != servers.size();
  positions_.resize(servers.size());
  for (std::size_t i = 0; i < servers.size(); ++i) {
    const raft::Core& core = servers[i].broker->quorum().core();
    const Positions now{servers[i].broker->node_id(),
                        static_cast<std::int64_t>(servers[i].incarnation),
                        core.term().value(),
                        core.leads() ? 1 : 0,
                        core.commit_index().value(),
                        core.durable_index().value(),
                        core.log().base().index.value(),
                        core.log().last().index.value(),
                        core.log().last().term.value()};
    has_moved |= std::exchange(positions_[i], now) != now;
  }
  return has_moved;
}

void QuorumMonitor::check_progress(const RunningServer& server,
                                   const checkers::QuorumSnapshot& now) {
  Mark& before = marks_[{server.index, server.broker->directory_id()}];
  if (before.snapshot.incarnation != 0) {
    if (state_.run.skips(cluster_.damage().affected_quorum(now.node),
                         "commit indexes of nodes with damaged quorum files, because they may "
                         "have lost their logs"))
      before.durable_index = 0;
    // A restarted process may forget a term that it never sent to another node. It may also forget
    // that other nodes had committed an entry.
    if (before.snapshot.incarnation != now.incarnation) {
      before.snapshot.term = 0;
      before.snapshot.commit_index = std::min(before.snapshot.commit_index, before.durable_index);
    }
    report(rule_sets::quorum_steps, checkers::check_quorum_progress(before.snapshot, now));
  }
  before.snapshot = now;
  before.durable_index = server.broker->quorum().core().durable_index().value();
}

}  // namespace faultline::harness
