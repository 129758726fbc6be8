// Events about partitions: which replica leads, which is in sync, and which has lost records.
//
// Each replica is compared with the highest watermark that any leader has reached. No server knows
// that number. It lets an event say "was elected without 161 committed records" instead of only
// "was elected".
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/catalog/counters.h"
#include "broker/node/broker.h"
#include "harness/systems/broker/explain/replica_scan.h"
#include "harness/systems/broker/explain/transaction_events.h"
#include "harness/systems/kafka/subjects.h"

namespace faultline::harness {

/// The kind of the event in which a replica begins to lead. Its offset is the end of its log.
inline constexpr std::string_view leader_began = "leader.began";

class PartitionEvents {
 public:
  explicit PartitionEvents(const EventListener& tell) : tell_(tell) {}

  /// Call it after each turn of `broker`. Returns: whether its part in the quorum has changed.
  bool check(const std::string& node, Broker& broker, Time now);
  void started(const std::string& node);
  void ended(const std::string& node, bool role_matters);
  void sync_failed(const std::string& node, const std::string& partition);

 private:
  using Copy = ReplicaPosition;
  struct Process {
    std::string node{};
    ReplicaScan scan{};
    Time next_due = no_deadline;  // When the first Lasting of its replicas may be due.
  };
  /// Reports a state once, after it has lasted for some time.
  struct Lasting {
    bool is_due(bool holds, Time now);
    std::optional<Time> since{};
    bool told = false;
  };
  struct Replica {
    Copy copy{};
    Process* process = nullptr;
    bool restarted = false;  // The replica has restarted since the last check.
    bool sync_failed = false;
    Lasting stuck{};
    Lasting shut_out{};
  };
  struct Timeline {
    TopicIdPartition id;
    std::string name;
    metadata::PartitionRecord decided;
    std::int64_t committed = first_value<std::int64_t>(counters::offset, 0);
    std::int32_t led_epoch = -1;  // The newest epoch that had a leader.
    /// The last partition epoch in which "leader.committed_alone" was emitted.
    std::int32_t alone_epoch = -1;
    std::map<std::string, Replica> replicas;
    const Replica* leader = nullptr;  // Of `decided`, once that replica has been seen.
    TransactionEvents transactions;
  };

  void check_replica(Process& process, std::int32_t broker, const ReplicaScan::Changed& changed,
                     Time now);
  static void revisit_followers(const Timeline& timeline);
  void check_metadata(const metadata::ClusterImage& image);
  void check_decision(Timeline& timeline, const metadata::PartitionRecord& record,
                      const metadata::ClusterImage& image) const;
  void check_return(const Timeline& timeline, const std::string& node, const Copy& before,
                    const Copy& copy) const;
  void check_log(Timeline& timeline, const std::string& node, const Copy& before,
                 const Copy& copy) const;
  void check_leader(Timeline& timeline, const std::string& node, const Copy& before,
                    const Copy& copy) const;
  void check_appends(Timeline& timeline, const std::string& node, const Partition& partition,
                     std::int64_t from) const;
  void check_follower(Timeline& timeline, Replica& replica, std::int32_t broker, const Copy& before,
                      Time now) const;
  void say(std::string kind, Weight weight, const Timeline& timeline, std::string node,
           std::string text, RunEvent::Role role = RunEvent::Role::change,
           std::vector<std::int64_t> offsets = {}) const;

  const EventListener& tell_;
  std::map<TopicIdPartition, Timeline> timelines_;
  std::map<std::int32_t, Process> processes_;
  std::map<std::int32_t, bool> fenced_;
  std::int64_t applied_ = -1;  // The applied offset of the newest image.
};

}  // namespace faultline::harness
