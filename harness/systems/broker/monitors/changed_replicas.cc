#include "harness/systems/broker/monitors/changed_replicas.h"

#include <algorithm>
#include <utility>

namespace faultline::harness {

const ChangedReplicas::Taken& ChangedReplicas::take(const Replicas& replicas) {
  std::shared_ptr<const ChangeJournal> journal = replicas.journal();
  taken_.is_complete = journal != journal_ || journal->withdrawals() != withdrawals_;
  taken_.replicas.clear();
  if (taken_.is_complete) {
    replicas.for_each_partition([&](const Partition& one) { taken_.replicas.push_back(&one); });
  } else {
    journal->for_each_since(position_, [&](const TopicIdPartition& id) { due_.push_back(id); });
    std::vector<const Partition*>& taken = taken_.replicas;
    taken.swap(at_work_);
    for (const TopicIdPartition& id : due_) {
      const auto place = std::ranges::lower_bound(taken, id, {}, &Partition::id);
      if (place != taken.end() && (*place)->id() == id) continue;
      if (const Partition* const replica = replicas.find(id)) taken.insert(place, replica);
    }
  }
  position_ = journal->position();
  withdrawals_ = journal->withdrawals();
  journal_ = std::move(journal);
  due_.clear();

  // A fiber that resumes inside a replica sets no mark.
  at_work_.clear();
  for (const Partition* const replica : taken_.replicas) {
    if (replica->is_at_work()) at_work_.push_back(replica);
  }
  return taken_;
}

}  // namespace faultline::harness
