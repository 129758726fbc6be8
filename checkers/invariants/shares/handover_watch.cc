#include "checkers/invariants/shares/handover_watch.h"

namespace faultline::checkers {
namespace {

std::vector<Finding> check_not_ahead(FindingId id, const ShareRecords& one, const char* one_place,
                                     const ShareRecords& other, const char* other_place) {
  std::vector<Finding> findings;
  if (const std::optional<std::int64_t> offset = first_ahead(one, other))
    add_about_record(findings, id, *offset,
                     say("is {} {}, but {} {}", describe(one.at(*offset)), one_place,
                         describe(other.at(*offset)), other_place));
  return findings;
}

}  // namespace

std::vector<Finding> HandoverWatch::written(const ShareRecords& records) const {
  return check_not_ahead({anomaly::share_store_differs, "write"}, records, "in a write", decided_,
                         "at its leader");
}

void HandoverWatch::committed(const ShareRecords& records) {
  if (records.start < 0) began_without_start_ = true;
  add_progress(committed_, records);
}

std::vector<Finding> HandoverWatch::relied_on(std::int32_t leader_epoch,
                                              const ShareRecords& records) {
  relying_epoch_ = std::max(relying_epoch_, leader_epoch);
  add_progress(relied_on_, records);
  return check_not_ahead({anomaly::share_not_stored, "not-committed"}, records,
                         "in what its leader counts as stored", committed_,
                         "in what the coordinator has committed");
}

std::vector<Finding> HandoverWatch::loaded(std::int32_t leader_epoch,
                                           const ShareRecords& records) const {
  // The response to a deposed leader's read may be of any age.
  if (leader_epoch < relying_epoch_) return {};
  std::vector<Finding> findings =
      check_not_ahead({anomaly::share_not_stored, "forgotten"}, relied_on_,
                      "in what a leader has counted as stored", records, "after a load");
  const bool may_choose_start = began_without_start_ && relying_epoch_ < 0;
  if (!findings.empty() || may_choose_start) return findings;
  return check_not_ahead({anomaly::share_store_differs, "load"}, records, "after a load",
                         committed_, "in what the coordinator has committed");
}

Time HandoverWatch::replaced_at(std::int32_t leader_epoch) const {
  Time first = no_deadline;
  for (auto later = confirms_.upper_bound(leader_epoch); later != confirms_.end(); ++later)
    first = std::min(first, later->second);
  return first;
}

std::vector<Finding> HandoverWatch::delivered(std::int32_t leader_epoch, std::int64_t offset,
                                              Time sent) const {
  std::vector<Finding> findings;
  if (needs_stored_start_ && committed_.start < 0)
    add_about_record(findings, {anomaly::share_not_stored, "start"}, offset,
                     "is delivered before the group's first start offset is stored");
  if (sent > replaced_at(leader_epoch))
    add_about_record(findings, {anomaly::share_stale_epoch, "lease"}, offset,
                     say("is delivered in leader epoch {}, for a fetch that was sent after an "
                         "acknowledgement had succeeded at a later leader",
                         leader_epoch));
  return findings;
}

}  // namespace faultline::checkers
