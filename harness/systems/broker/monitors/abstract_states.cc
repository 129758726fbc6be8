#include "harness/systems/broker/monitors/abstract_states.h"

#include <algorithm>
#include <array>

#include "base/random.h"
#include "harness/systems/broker/monitors/snapshot.h"

namespace faultline::harness {
namespace {

int compared(std::int64_t a, std::int64_t b) {
  if (a < b) return 0;
  return a == b ? 1 : 2;
}

// Members with the same state count once. Otherwise the number of states would grow with the
// cluster's size.
class StateOfMembers {
 public:
  template <class... Traits>
  void add(Traits... traits) {
    const std::array text{static_cast<char>(traits)...};
    const std::uint64_t member = hash_text({text.data(), text.size()});
    if (std::ranges::contains(members_, member)) return;
    members_.push_back(member);
    sum_ += member;
  }
  std::uint64_t value() const { return sum_; }

 private:
  std::vector<std::uint64_t> members_;
  std::uint64_t sum_ = 0;
};

std::uint64_t state_of_partition(const Snapshot::Partition& partition) {
  const auto leader =
      std::ranges::find(partition.replicas, partition.leader, &Snapshot::Replica::broker);
  const bool is_led = leader != partition.replicas.end() && leader->role != Snapshot::Role::down;
  StateOfMembers state;
  for (const Snapshot::Replica& replica : partition.replicas) {
    const Snapshot::Replica& measure =
        is_led && replica.role != Snapshot::Role::down ? *leader : replica;
    state.add(replica.standing, replica.role, replica.proposes, replica.broker == partition.leader,
              replica.leader_epoch == partition.leader_epoch,
              compared(replica.last_epoch, measure.last_epoch), replica.log_end > measure.log_end);
  }
  return state.value();
}

std::uint64_t state_of_quorum(RunningServers servers) {
  std::int64_t term = 0;
  for (const RunningServer& server : servers)
    term = std::max<std::int64_t>(term, server.broker->quorum().core().term().value());
  StateOfMembers state;
  for (const RunningServer& running : servers) {
    const Snapshot::Server server = snapshot_of_server(running);
    if (!server.votes && !server.leads) continue;
    state.add(server.votes, server.leads, server.term == term, compared(server.last_term, term - 1),
              server.uncommitted > 0);
  }
  return state.value();
}

}  // namespace

AbstractStates::AbstractStates(WatchedCluster& cluster) : cluster_(cluster) {
  for (const Topic& topic : cluster.state().spec.topics) topics_.insert(topic.name);
}

std::vector<std::uint64_t> AbstractStates::now() {
  const std::vector<RunningServer> servers = cluster_.running();
  std::vector<std::uint64_t> states{state_of_quorum(servers)};
  if (!servers.empty()) {
    follow_partitions(servers);
    for (const auto& [state, count] : partitions_in_) states.push_back(state);
  }
  states.insert(states.end(), noted_.begin(), noted_.end());
  return states;
}

void AbstractStates::follow_partitions(RunningServers servers) {
  // With invariants, the tick has done that.
  if (!cluster_.state().checks_invariants()) cluster_.replicas().refresh(servers);

  const auto forget_all = [this] {
    of_partitions_.clear();
    partitions_in_.clear();
  };
  const auto update = [&](const metadata::TopicImage& topic,
                          const metadata::PartitionRecord& record) {
    if (!topics_.contains(topic.name)) return;
    const std::uint64_t state = state_of_partition(snapshot_of_partition(record, servers));
    const auto [known, is_new] = of_partitions_.try_emplace({topic.id, record.partition}, state);
    ++partitions_in_[state];
    if (!is_new && --partitions_in_[known->second] == 0) partitions_in_.erase(known->second);
    known->second = state;
  };
  changes_.take(servers, forget_all, update);
}

}  // namespace faultline::harness
