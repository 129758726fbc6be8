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

#include "broker/catalog/counters.h"
#include "broker/node/broker.h"
#include "harness/systems/broker/explain/transaction_events.h"
#include "harness/systems/kafka/subjects.h"

namespace faultline::harness {

class PartitionEvents {
 public:
  explicit PartitionEvents(const EventListener& tell) : tell_(tell) {}

  void check(Broker& broker, Time now);
  void started(const std::string& node);
  void ended(const std::string& node, bool role_matters);
  void sync_failed(const std::string& node, const std::string& partition);

 private:
  /// A snapshot of one replica's log and role.
  struct Copy {
    std::int64_t end = 0;
    std::int64_t durable = 0;
    std::int64_t watermark = 0;
    /// The epoch in which the replica leads or follows, or -1 if it does neither.
    std::int32_t epoch = -1;
    bool leads = false;
    std::int64_t aborts = 0;  // The number of aborted transactions that the replica knows about.
    std::int64_t start = 0;
  };
  /// Reports a state once, after it has lasted for some time.
  struct Lasting {
    bool is_due(bool holds, Time now);
    std::optional<Time> since{};
    bool told = false;
  };
  struct Replica {
    Copy copy{};
    bool restarted = false;  // The replica has restarted since the last check.
    bool sync_failed = false;
    Lasting stuck{};
    Lasting shut_out{};
  };
  struct Timeline {
    std::string name;
    metadata::PartitionRecord decided;
    std::int64_t committed = first_value<std::int64_t>(counters::offset, 0);
    std::int32_t led_epoch = -1;  // The newest epoch that had a leader.
    /// The last partition epoch in which "leader.committed_alone" was emitted.
    std::int32_t alone_epoch = -1;
    std::map<std::string, Replica> replicas;
    TransactionEvents transactions;
  };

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
  void check_follower(Timeline& timeline, std::int32_t broker, const Copy& before, Time now) const;
  void say(std::string kind, Weight weight, const Timeline& timeline, std::string node,
           std::string text, RunEvent::Role role = RunEvent::Role::change,
           std::vector<std::int64_t> offsets = {}) const;

  const EventListener& tell_;
  std::map<TopicIdPartition, Timeline> timelines_;
  std::map<std::int32_t, bool> fenced_;
  std::int64_t applied_ = -1;  // The applied offset of the newest image.
};

}  // namespace faultline::harness
