// ShareMonitor shows what one broker process does for share groups, as a leader and as a
// coordinator, to the rules of checkers/invariants/shares/.
#pragma once

#include <map>
#include <tuple>

#include "broker/coordinator/shard.h"
#include "broker/node/broker.h"
#include "checkers/invariants/shares/handover_watch.h"
#include "checkers/invariants/shares/lock_watch.h"
#include "checkers/invariants/shares/share_assignment.h"
#include "checkers/invariants/shares/store_watch.h"
#include "harness/systems/broker/broker_state.h"
#include "harness/systems/broker/monitors/abstract_states.h"

namespace faultline::share {
struct Observation;
class Sessions;
}  // namespace faultline::share

namespace faultline::harness {

class ShareMonitor;

/// What the monitors of all processes have in common.
struct ShareHandovers {
  /// By group, partition and state epoch.
  std::map<std::tuple<std::string, TopicIdPartition, std::int32_t>, checkers::HandoverWatch>
      watches;
  std::vector<ShareMonitor*> monitors;
};

class ShareMonitor {
 public:
  /// Requires: the broker has the broker role, and takes no step after this object is destroyed.
  /// `handovers` outlives this object.
  ShareMonitor(BrokerState& state, Broker& broker, ShareHandovers& handovers,
               AbstractStates& states);
  ~ShareMonitor();
  ShareMonitor(const ShareMonitor&) = delete;
  ShareMonitor& operator=(const ShareMonitor&) = delete;

  /// Call this for the first step of a shard of the group coordinator, and the other for the rest.
  void shard_began(coordinator::Shard& shard, const coordinator::Step& step);
  void group_stepped(coordinator::Shard& shard, const coordinator::Step& step);

 private:
  /// An acknowledgement that has no response yet, and the state that must be stored before that.
  struct Unconfirmed {
    std::vector<checkers::ShareAckRun> acks;
    checkers::ShareRecords records;
  };
  struct Led {
    checkers::LockWatch locks{};
    std::map<std::uint64_t, Unconfirmed> unconfirmed{};  // By member.
  };
  struct Coordinated {
    checkers::StoreWatch store;
    checkers::ShareAssignment assignment;
  };
  struct Uncommitted {
    std::weak_ptr<coordinator::Shard> shard;
    std::int64_t end_offset;
    checkers::HandoverWatch* watch;
    checkers::ShareRecords records;
  };

  // share_leader_monitor.cc
  void decided(const share::Observation& seen);
  std::vector<checkers::Finding> check_authority(const share::Observation& seen) const;
  std::vector<checkers::Finding> check_handover(const share::Observation& seen,
                                                const checkers::LockStep& step, Led& led);
  Time earliest_open_fetch(const share::Observation& seen) const;

  const ShareGroup* spec_of_group(std::string_view name) const;
  void note_appended(coordinator::Shard& shard, const std::string& group,
                     const checkers::StoredShares& before, const checkers::StoredShares& after);
  bool skips_handovers() const;
  void note_commits();
  void report(const checkers::RuleSet& set, std::vector<checkers::Finding> findings,
              std::string_view group, const checkers::Subject& partition = {});

  BrokerState& state_;
  const Broker& broker_;
  const share::Sessions& sessions_;
  const bool checks_handovers_;  // Their rules need a coordinator that keeps what it has committed.
  ShareHandovers& handovers_;
  AbstractStates& states_;
  std::map<std::pair<std::string, TopicIdPartition>, Led> led_;
  std::map<std::int32_t, std::map<std::string, Coordinated>> coordinated_;  // By shard and group.
  std::vector<Uncommitted> uncommitted_;
};

}  // namespace faultline::harness
