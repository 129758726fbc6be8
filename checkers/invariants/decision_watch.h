// White-box invariants of the controller's decisions. Each decision is compared with the previous
// one.
//
// Sampling the metadata shows the controller's state, but not how it got there: between two samples
// a partition may have had three leaders. The watch sees every decision in the order in which they
// took effect, so it can check that each step was allowed: who may lead, who may be admitted, and
// what a broker loses with a new incarnation or a new disk.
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

/// A broker as the controller has it.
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
  /// - Unless unclean elections are allowed, an unclean election needs all replicas that last had
  ///   the records to be active, so that their logs can be compared.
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

  /// Call this when a broker has reported at its registration that one of its logs may lack
  /// acknowledged records. `partition` is the state after that report took effect. Checks that the
  /// broker is in neither ISR nor ELR.
  static std::vector<Finding> reported_damage(std::int32_t node, std::int64_t broker_epoch,
                                              const PartitionView& partition);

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
  std::int64_t newest_broker_ = -1;
  std::int64_t next_producer_id_ = -1;
};

}  // namespace faultline::checkers
