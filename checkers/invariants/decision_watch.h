// White-box invariants of the controller's decisions. Each decision is compared with the previous
// one.
//
// Sampling the metadata would miss transitions: between two samples, a partition may have had three
// leaders. `DecisionWatch` instead sees every decision in order. It checks each election, each
// admission to the ISR or ELR, and that a broker loses its roles when it restarts or changes its
// disk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/invariants/cluster_invariants.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

/// The controller's view of a broker.
struct BrokerView {
  std::int32_t node = 0;
  std::int64_t epoch = -1;
  std::uint64_t disk = 0;  // An id that distinguishes one set of log directories from another.
  bool fenced = true;
  bool shutting_down = false;
};

class DecisionWatch {
 public:
  using Brokers = std::map<std::int32_t, BrokerView>;

  /// Checks a partition record that has taken effect. `brokers` holds the state of the brokers at
  /// that time. The rules are:
  /// - The partition epoch increases, and the leader epoch does not decrease.
  /// - A leader epoch belongs to one incarnation of one broker.
  /// - A new leader was in the ISR or the ELR, or the previous leader admits it to the ISR, or the
  ///   record marks the election as unclean.
  /// - If unclean elections are disabled, one may happen only when all last known holders of the
  ///   records are active, so that their logs can be compared.
  /// - A new member of the ISR is active, and a leader has admitted it.
  /// - A new member of the ELR was in the ISR.
  std::vector<Finding> decided(const PartitionView& before, const PartitionView& after,
                               const Brokers& brokers, bool unclean_allowed);

  /// Call this when a broker's registration and all decisions made with it have taken effect.
  /// Checks that the broker leads nothing and, if its disk has changed, is in no ISR or ELR.
  std::vector<Finding> registered(const BrokerView* before, const BrokerView& after,
                                  std::span<const PartitionView> partitions);

  /// Checks that a leader's view of its partition matches the decision with that partition epoch.
  std::vector<Finding> believed(std::int32_t node, const PartitionView& belief) const;

  /// Checks that a broker with a damaged log is in neither the ISR nor the ELR. Call this when a
  /// registering broker reports that the log may lack acknowledged records. `partition` is the
  /// state after the report took effect.
  static std::vector<Finding> reported_damage(std::int32_t node, std::int64_t broker_epoch,
                                              const PartitionView& partition);

  /// Checks the ELR once all decisions of one request have taken effect. A leader commits without
  /// the ELR when its ISR has `minimum` replicas. It may learn a lower minimum at any time, so a
  /// replica that has left under a higher one is no longer eligible.
  std::vector<Finding> eligible(const PartitionView& partition, std::size_t minimum);

  /// Call this if some decisions could not be observed.
  void skipped() { eligible_.clear(); }

  /// Records that the producer ids below `next` are allocated. Checks that each block begins after
  /// the previous block.
  std::vector<Finding> gave_producer_ids(std::int64_t next);
  /// Checks that a new ISR follower is the incarnation that its leader proposed in the previous
  /// partition epoch (KIP-903).
  static std::vector<Finding> admitted(
      const PartitionView& before, const PartitionView& after, const Brokers& brokers,
      const std::function<bool(std::int64_t broker_epoch)>& vouched_for);

 private:
  // The last few decisions of each partition, oldest first. When a decision is dropped, leaders
  // have already learned of newer ones.
  static constexpr std::size_t decisions_kept = 32;
  std::map<Subject, std::deque<PartitionView>> decisions_;
  /// The leader and its broker epoch, for each partition and leader epoch.
  std::map<std::pair<Subject, std::int32_t>, std::pair<std::int32_t, std::int64_t>> leaders_;
  /// For each partition with an ELR: that set, and the minimum at that time.
  std::map<Subject, std::pair<std::vector<std::int32_t>, std::size_t>> eligible_;
  std::int64_t newest_broker_ = -1;
  std::int64_t next_producer_id_ = -1;
};

}  // namespace faultline::checkers
