#include "harness/systems/broker/monitors/abstract_states.h"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <set>
#include <utility>

#include "base/random.h"

namespace faultline::harness {

namespace {

using harness::Snapshot;

int compared(std::int64_t a, std::int64_t b) {
  if (a < b) return 0;
  return a == b ? 1 : 2;
}

State hash_of(std::initializer_list<int> traits) {
  std::string text;
  for (const int trait : traits) text += static_cast<char>(trait);
  return hash_text(text);
}

// Members with the same state count once. Otherwise the number of states would grow with the
// cluster's size.
State state_of_members(const std::set<State>& members) {
  State sum = 0;
  for (const State member : members) sum += member;
  return sum;
}

std::string live_partition(const Snapshot::Partition& partition) {
  std::string text =
      partition.leader < 0 ? "no leader" : fmt::format("broker-{} leads", partition.leader);
  text += fmt::format(" in epoch {}", partition.leader_epoch);
  for (const Snapshot::Replica& replica : partition.replicas) {
    if (replica.broker == partition.leader) continue;
    const bool in_sync = replica.standing == Snapshot::Standing::in_sync;
    const char* out_of_sync = replica.role == Snapshot::Role::down ? "down" : "lags";
    text += fmt::format("; broker-{} {}", replica.broker, in_sync ? "in sync" : out_of_sync);
    if (replica.standing == Snapshot::Standing::eligible) text += ", eligible";
    if (replica.role == Snapshot::Role::leader) text += ", believes that it leads";
  }
  return text;
}

}  // namespace

State state_of(const Snapshot::Partition& partition) {
  const auto leader =
      std::ranges::find(partition.replicas, partition.leader, &Snapshot::Replica::broker);
  const bool is_led = leader != partition.replicas.end() && leader->role != Snapshot::Role::down;
  std::set<State> members;
  for (const Snapshot::Replica& replica : partition.replicas) {
    const Snapshot::Replica& measure =
        is_led && replica.role != Snapshot::Role::down ? *leader : replica;
    members.insert(hash_of(
        {static_cast<int>(replica.standing), static_cast<int>(replica.role), replica.proposes,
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
    members.insert(hash_of({server.votes, server.leads, server.term == term,
                            compared(server.last_term, term - 1), server.uncommitted > 0}));
  }
  return state_of_members(members);
}

std::vector<State> states_of(const Snapshot& snapshot) {
  std::vector<State> states{quorum_state_of(snapshot)};
  for (const Snapshot::Partition& partition : snapshot.partitions)
    states.push_back(state_of(partition));
  return states;
}

std::vector<reports::Row> status_of(const Snapshot& snapshot) {
  std::string leaders;
  for (const Snapshot::Server& server : snapshot.servers) {
    if (server.leads)
      leaders += fmt::format("{}{} leads in term {}", leaders.empty() ? "" : "; ", server.name,
                             server.term);
  }
  std::vector<reports::Row> rows{{"quorum", leaders.empty() ? "no leader" : leaders}};
  for (const Snapshot::Partition& partition : snapshot.partitions)
    rows.push_back({partition.name, live_partition(partition)});
  return rows;
}

}  // namespace faultline::harness
