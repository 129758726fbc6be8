// Events about partitions: which replica leads, which is in sync, and which had records that it has no more.
//
// Each replica is held against the highest watermark that any leader has reached. No server knows that number; it is what turns
// "was elected" into "was elected without 161 committed records".
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "broker/node/broker.h"
#include "harness/systems/kafka/explain/subjects.h"
#include "harness/systems/kafka/explain/transaction_events.h"

namespace faultline::harness {

class PartitionEvents {
 public:
  explicit PartitionEvents(const EventListener& tell) : tell_(tell) {}

  void check(Broker& broker, Time now);
  void started(const std::string& node);
  void ended(const std::string& node, bool role_matters);
  void sync_failed(const std::string& node, const std::string& partition);

 private:
  struct Copy {
    std::int64_t end = 0;
    std::int64_t durable = 0;
    std::int64_t watermark = 0;
    std::int32_t epoch = -1;  // in which it leads or follows; -1: it does neither
    bool leads = false;
    std::int64_t aborts = 0;  // how many aborted transactions the replica knows
    std::int64_t start = 0;
  };
  /// Tells once of a state that has lasted.
  struct Lasting {
    bool is_due(bool holds, Time now);
    std::optional<Time> since{};
    bool told = false;
  };
  struct Replica {
    Copy copy{};
    bool restarted = false;  // since the last look
    bool sync_failed = false;
    Lasting stuck{};
    Lasting shut_out{};
  };
  struct Story {
    std::string name;
    metadata::PartitionRecord decided;
    std::int64_t committed = 0;
    std::int32_t led_epoch = -1;    // the newest
    std::int32_t alone_epoch = -1;  // the partition epoch of which it was told that the leader commits alone
    std::map<std::string, Replica> replicas;
    TransactionEvents transactions;
  };

  void check_metadata(const metadata::ClusterImage& image);
  void check_decision(Story& story, const metadata::PartitionRecord& record, const metadata::ClusterImage& image) const;
  void check_return(const Story& story, const std::string& node, const Copy& before, const Copy& copy) const;
  void check_log(Story& story, const std::string& node, const Copy& before, const Copy& copy) const;
  void check_leader(Story& story, const std::string& node, const Copy& before, const Copy& copy) const;
  void check_appends(Story& story, const std::string& node, const Partition& partition, std::int64_t from) const;
  void check_follower(Story& story, std::int32_t broker, const Copy& before, Time now) const;
  void say(std::string kind, Weight weight, const Story& story, std::string node, std::string text,
           RunEvent::Role role = RunEvent::Role::change) const;

  const EventListener& tell_;
  std::map<TopicIdPartition, Story> stories_;
  std::map<std::int32_t, bool> fenced_;
  std::int64_t applied_ = -1;  // by the newest image
};

}  // namespace faultline::harness
