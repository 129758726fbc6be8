// ReplicaTable finds the replicas that have changed, so that the monitors leave the others alone.
//
// It does not rely on trace events, because a bug may change a replica without one. ChangedReplicas
// names the replicas to which any code had mutable access. Of those, the table reads the numbers
// that any rule depends on, and compares their digest with the previous one. A rule that needs
// another number must add it to that digest.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <unordered_map>
#include <vector>

#include "base/sort.h"
#include "harness/systems/broker/monitors/changed_replicas.h"
#include "harness/systems/broker/monitors/running_server.h"
#include "harness/systems/broker/monitors/scope.h"

namespace faultline::harness {

/// Whether a monitor has to check a thing at its next look even if the thing does not change. A
/// broken rule is reported at every look for as long as it is broken.
enum class Recheck : bool { if_changed, always };

/// No function suspends.
class ReplicaTable {
 public:
  explicit ReplicaTable(MonitorScope scope) : scope_(scope) {}

  void refresh(RunningServers servers);
  /// Counts a replica as changed, because a monitor has seen it between two refreshes. It may have
  /// gone back to its earlier state by the second one.
  void touch(const RunningServer& server, const TopicIdPartition& id);
  /// Returns a number that rises with the changes that no row shows: a replica leaves the table, or
  /// the process of a broker begins or ends.
  std::uint64_t turnover() const { return turnover_; }

  /// The changes that one reader has not seen yet.
  class Changes {
   public:
    explicit Changes(ReplicaTable& table);

    /// Calls `check(partition)`, which returns a Recheck, for each changed replica of the server,
    /// in the order of their ids. Requires: the world has not run since the last refresh().
    template <class Check>
    void take(const RunningServer& server, Check&& check) {
      std::vector<Row*>& unseen = table_.processes_[server.index].unseen[reader_];
      if (unseen.empty()) return;
      sort_range(unseen, {}, &Row::id);
      std::size_t kept = 0;
      for (Row* const row : unseen) {
        if (check(*row->partition) == Recheck::always) {
          unseen[kept++] = row;
        } else {
          row->is_unseen[reader_] = false;
        }
      }
      unseen.resize(kept);
    }
    /// Counts all replicas of the server as changed, for this reader.
    void add_all(const RunningServer& server);

   private:
    ReplicaTable& table_;
    const std::size_t reader_;
  };

 private:
  static constexpr std::size_t readers_max = 16;

  struct Row {
    const Partition* partition = nullptr;
    std::uint64_t digest = 0;
    bool is_served = false;  // Whether Replicas::partition() finds the replica.
    TopicIdPartition id{};
    /// While it exists, no other replica gets the address `partition`.
    std::weak_ptr<const Partition> memory{};
    std::array<bool, readers_max> is_unseen{};  // Whether it is in each list of Process::unseen.
  };
  struct Process {
    ImageVersion image{};
    bool is_running = false;
    ChangedReplicas changed{};
    std::map<TopicIdPartition, Row> rows{};
    /// For each reader, the rows whose change it has not seen.
    std::array<std::vector<Row*>, readers_max> unseen{};

    void add_unseen(Row& row, std::size_t reader);
  };

  void refresh(const RunningServer& server, Process& process);
  void drop_departed(const Replicas& replicas, Process& process);
  void read(const Replicas& replicas, const Partition& partition, Process& process);
  void count_as_changed(Row& row, Process& process) const;

  const MonitorScope scope_;
  std::vector<Process> processes_;  // By RunningServer::index.
  std::uint64_t turnover_ = 0;
  std::size_t readers_ = 0;
};

/// What a monitor remembers about each replica. A replica that is opened again is a new one.
template <class Memory>
class ByReplica {
 public:
  /// The reference is valid until the next call.
  Memory& operator[](const Partition& partition) {
    if (const auto found = entries_.find(&partition); found != entries_.end())
      return found->second.memory;
    if (entries_.size() >= sweep_at_) {
      std::erase_if(entries_, [](const auto& entry) { return entry.second.replica.expired(); });
      sweep_at_ = 2 * entries_.size() + sweep_at_min;
    }
    Entry& entry = entries_[&partition];
    entry.replica = partition.weak_from_this();
    return entry.memory;
  }

 private:
  static constexpr std::size_t sweep_at_min = 64;
  struct Entry {
    std::weak_ptr<const Partition> replica;  // It reserves the address, as in ReplicaTable.
    Memory memory{};
  };

  std::unordered_map<const Partition*, Entry> entries_;  // Nothing depends on their order.
  std::size_t sweep_at_ = sweep_at_min;
};

}  // namespace faultline::harness
