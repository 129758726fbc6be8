#include "harness/systems/kafka/explain/coverage.h"

#include <algorithm>
#include <initializer_list>
#include <set>
#include <utility>

#include "base/random.h"

namespace faultline::harness {

namespace {

using harness::Snapshot;

int compared(std::int64_t a, std::int64_t b) { return a < b ? 0 : a == b ? 1 : 2; }

State hash_of(std::initializer_list<int> traits) {
  std::string text;
  for (const int trait : traits) text += static_cast<char>(trait);
  return hash_text(text);
}

// Members that are alike count once: otherwise the size of a cluster would multiply its states.
State state_of_members(const std::set<State>& members) {
  State sum = 0;
  for (const State member : members) sum += member;
  return sum;
}

}  // namespace

State state_of(const Snapshot::Partition& partition) {
  const auto leader = std::ranges::find(partition.replicas, partition.leader, &Snapshot::Replica::broker);
  const bool is_led = leader != partition.replicas.end() && leader->role != Snapshot::Role::down;
  std::set<State> members;
  for (const Snapshot::Replica& replica : partition.replicas) {
    const Snapshot::Replica& measure = is_led && replica.role != Snapshot::Role::down ? *leader : replica;
    members.insert(hash_of({static_cast<int>(replica.standing), static_cast<int>(replica.role), replica.proposes,
                            replica.broker == partition.leader, replica.leader_epoch == partition.leader_epoch,
                            compared(replica.last_epoch, measure.last_epoch), replica.log_end > measure.log_end}));
  }
  return state_of_members(members);
}

State quorum_state_of(const Snapshot& snapshot) {
  std::int64_t term = 0;
  for (const Snapshot::Server& server : snapshot.servers) term = std::max(term, server.term);
  std::set<State> members;
  for (const Snapshot::Server& server : snapshot.servers) {
    if (!server.votes && !server.leads) continue;
    members.insert(
        hash_of({server.votes, server.leads, server.term == term, compared(server.last_term, term - 1), server.uncommitted > 0}));
  }
  return state_of_members(members);
}

harness::RunOptions Coverage::listeners() {
  harness::RunOptions options;
  options.on_snapshot = [this](const Snapshot& snapshot) {
    states_.try_emplace(quorum_state_of(snapshot), snapshot.at);
    for (const Snapshot::Partition& partition : snapshot.partitions) states_.try_emplace(state_of(partition), snapshot.at);
  };
  options.on_probe = [this](Duration at, const Probe& probe, const std::string& server) {
    const std::string_view name = probe.name;
    probes_.insert(name);
    const State before = std::exchange(last_probes_[server], hash_text(name));
    states_.try_emplace(hash_text(name, before), at);
  };
  return options;
}

}  // namespace faultline::harness
