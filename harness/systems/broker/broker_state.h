// What the monitors of our simulated brokers share, in addition to the state of any Kafka run.
#pragma once

#include <memory>
#include <tuple>

#include "checkers/invariants/log_invariants.h"
#include "harness/systems/broker/faults/damage_ledger.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

struct RunningServer;
struct ShareHandovers;
struct ShareListener;

struct BrokerState final : RunState {
  explicit BrokerState(Run& of_run);

  /// The invariants of the servers need not hold beyond the fault model.
  bool checks_invariants() const { return has_invariants && !run.is_beyond_fault_model(); }
  /// Returns whether no fault of the run can take an acknowledged record from a replica of the
  /// topic.
  bool keeps_acknowledged(const std::string& topic) const;
  /// Returns whether no election can lose a committed record of the topic either.
  bool keeps_committed(const std::string& topic) const;
  /// Returns the acknowledged records of a partition, by offset.
  std::vector<checkers::RecordAt> acknowledged_in(const TopicPartition& partition) const;

  // These members never change.
  const bool restores_leaders;    // See restores_preferred_leaders().
  const bool disks_keep_durable;  // See disks_keep_promises().
  /// Kafka syncs nothing. So a broker that is like it has them only if no fault loses unsynced
  /// data.
  const bool has_invariants;
  std::function<std::vector<RunningServer>()> running_servers;

  // These members change, and exist only in memory.
  /// Like `gone_below`, from the moment at which a broker gives that response.
  std::map<TopicIdPartition, std::int64_t> confirmed_starts;
  DamageLedger damage;
  std::shared_ptr<ShareHandovers> share_handovers;  // The ShareMonitors of all brokers share it.
  const ShareListener* share_listener = nullptr;
  /// Replicas that the controller removed from a broker, by partition and node id. The value is
  /// true if the replica was added again. Even then, the entry stays until the broker's logs have
  /// been read in full, because the broker may restart with its old log and drop it only later.
  std::map<std::pair<checkers::Subject, std::int32_t>, bool> taken_away;
  /// The ISR members that leaders have proposed. Each entry holds the partition, its partition
  /// epoch, and the member's broker epoch.
  std::set<std::tuple<TopicPartition, std::int64_t, std::int64_t>> vouched_for;
  /// The highest watermark that any leader has had, by the name of the partition.
  std::map<std::string, std::int64_t> highest_watermarks;
  /// The abstract states that groups and transactions have been in.
  std::set<std::uint64_t> coordinator_states;
  /// The names of the partitions in which a replica has let an idle producer expire.
  std::set<std::string> with_expired_producers;
};

}  // namespace faultline::harness
