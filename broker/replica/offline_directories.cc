// Handles the replicas in a failed data directory. Their logs are closed like damaged logs, and the
// broker registers again, so the controller removes the replicas from all in-sync and eligible
// sets. Unlike damaged logs, these logs are not restored. The failed directory may come back with
// all its data, and new copies could fill up another directory.
#include <utility>

#include "broker/replica/replicas.h"

namespace faultline {

/// Takes the replicas of failed directories offline. Records a disk failure if no directory accepts
/// logs any more.
void Replicas::follow_directories() {
  LogDirectories& directories = directory_.directories();
  for (auto& [id, slot] : slots_) {
    if (!slot.offline && directories.is_offline(id)) take_offline(id, slot);
  }
  if (!directories.can_take_logs() && !disk_failure_)
    disk_failure_ = directories.all().back().failure;
  if (failure_listener_) failure_listener_();
}

/// Does not suspend.
void Replicas::take_offline(const TopicIdPartition& id, Slot& slot) {
  if (!slot.damage) {
    slot.damage =
        Damage{.offset = {},
               .former_end = slot.partition ? written_end_of(slot.partition->log()) : unknown_end};
  }
  if (slot.partition != nullptr) {
    slot.partition->end_role();
    withdraw(slot);
  }

  slot.offline = true;
  set_bad_log(slot, true);
  must_register_ = true;
  ++slot.version;
  // A job without a target would remove the log. The slot has no target until the metadata contains
  // this broker's registration.
  if (slot.job_runs || !slot.target) return;
  start_job(id, slot);
  news_.set();
}

}  // namespace faultline
