// ReplicaTable finds the replicas that have changed, so that the monitors leave the others alone.
//
// It does not rely on trace events or on counters of the broker, because a bug may change a replica
// without them. It reads the numbers of each replica that any rule depends on, and compares their
// digest with the previous one. So each idle replica still costs a few cache misses. A rule that
// needs another number must add it to that digest.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <unordered_map>
#include <vector>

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
      Process& process = table_.processes_[server.index];
      if ((process.any_unseen & reader_) == 0) return;
      process.any_unseen &= ~reader_;
      for (std::size_t i = 0; i < process.unseen.size(); ++i) {
        if ((process.unseen[i] & reader_) == 0) continue;
        if (check(*process.rows[i].partition) == Recheck::always) {
          process.any_unseen |= reader_;
        } else {
          process.unseen[i] &= ~reader_;
        }
      }
    }
    /// Counts all replicas of the server as changed, for this reader.
    void add_all(const RunningServer& server);

   private:
    ReplicaTable& table_;
    const std::uint32_t reader_;  // This reader's bit.
  };

 private:
  using Readers = std::uint32_t;
  static constexpr Readers all_readers = ~Readers{0};

  struct Row {
    const Partition* partition = nullptr;
    std::uint64_t digest = 0;
    bool is_served = false;  // Whether Replicas::partition() finds the replica.
    TopicIdPartition id{};
    /// While it exists, no other replica gets the address `partition`.
    std::weak_ptr<const Partition> memory{};
  };
  struct Process {
    ImageVersion image{};
    bool is_running = false;
    std::vector<Row> rows{};
    std::vector<Readers> unseen{};  // For each row, the readers that have not seen its change.
    Readers any_unseen = 0;
  };
  struct Held {
    const Partition* partition;
    bool has_bad_log;
  };

  void refresh(const RunningServer& server, Process& process);
  void follow_held(Process& process);

  const MonitorScope scope_;
  std::vector<Process> processes_;  // By RunningServer::index.
  std::vector<Held> held_;          // A buffer for the replicas of one process.
  std::uint64_t turnover_ = 0;
  int readers_ = 0;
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
