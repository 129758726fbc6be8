// Restores a log that was closed because it is damaged. The controller already knows of the damage,
// so the replica is in no in-sync set and is not eligible. The broker tries these methods in order,
// starting with the one that discards least:
//
// 1. Reopen the log. This works if the disk failure was transient.
// 2. Repair the log, if other replicas have the damaged batches. This needs no leader, and the
// other replicas may lack the later records.
// 3. Trim the log, if another replica has deleted the damaged batches by retention.
// 4. Truncate the log, if another replica leads and has all committed records, or if the damaged
// batches were never committed.
// 5. Drop the log, if another replica leads and the log cannot be truncated.
// 6. Wait for another replica to come back, or for an operator (salvage.h).
//
// Without the truncation, an unreadable batch that was never committed would keep a leader's
// followers out for ever. The repair gives a compacted log only batches that no replica has
// changed.
#include <algorithm>
#include <utility>

#include "broker/catalog/probes.h"
#include "broker/log/trace_points.h"
#include "broker/replica/repair/salvage.h"
#include "broker/replica/replicas.h"

namespace faultline {
namespace {

constexpr TracePoint log_closed{"replicas.log_closed", TraceLevel::warning};
constexpr TracePoint log_repaired{"replicas.log_repaired", TraceLevel::warning};
constexpr TracePoint log_trimmed{"replicas.log_trimmed", TraceLevel::warning};
constexpr TracePoint log_cut{"replicas.log_cut", TraceLevel::warning};
constexpr TracePoint log_dropped{"replicas.log_dropped", TraceLevel::warning};
constexpr TracePoint log_waits{"replicas.log_waits", TraceLevel::error};

constexpr std::string_view damaged_log_reason =
    "the log is damaged, and no other replica has what it lacks";
constexpr std::string_view missing_log_reason =
    "the log is in none of the directories of log.dirs, and no other replica leads";
constexpr std::string_view missing_log_fix =
    "if a directory was left out of log.dirs or is not mounted, put it back and restart the "
    "broker; otherwise start the other replicas; if none has the records, see 'When an operator "
    "is needed' in docs/concepts/durability.md";

constexpr Duration restore_pause = 1s;
// Each attempt reads a whole segment. While a log waits to be restored, these reads take at most a
// tenth of the time.
constexpr int pause_per_inspection = 10;
// A read must fail this many times before the broker discards any data. At that point the broker
// also informs the operator.
constexpr int attempts_before_giving_up = 3;

}  // namespace

controller::LogEnd Replicas::written_end_of(const PartitionLog& log) {
  return {log.epochs().last_written(log.log_start(), log.written_end()).value_or(-1),
          log.written_end()};
}

/// `offset` is the offset of the damage, or -1 to discard the whole log. Does not suspend.
void Replicas::close_damaged(Partition& partition, std::int64_t offset) {
  const auto found = slots_.find(partition.id());
  if (found == slots_.end() || found->second.partition.get() != &partition) return;
  Slot& slot = found->second;
  Damage damage{.offset = offset < 0 ? std::nullopt : std::optional(offset),
                .former_end = written_end_of(partition.log())};
  if (partition.leads() && partition.leading()->latest_offset_known())
    damage.committed_end = partition.high_watermark();

  env_.trace.emit(log_closed, {{"partition", partition.name()}, {"offset", offset}});
  partition.end_role();
  withdraw(slot);
  set_bad_log(slot, true);
  slot.damage = damage;
  ++slot.version;
  if (!slot.job_runs) start_job(found->first, slot);
  news_.set();
  if (offset < 0) return;  // A salvaged log was already reported in the registration.
  report_loss(slot);
}

/// Makes the broker register again, so that the controller learns that the log is closed.
void Replicas::report_loss(Slot& slot) {
  slot.report = Report::due;
  must_register_ = true;
  if (failure_listener_) failure_listener_();
}

/// Sets aside a folder that has the partition's topic id and index, but another name. The inventory
/// did not know the right name when the folder was opened. The partition's own log is missing.
Result<> Replicas::disown(const TopicIdPartition& id, Slot& slot) {
  if (slot.partition != nullptr) {
    slot.damage = Damage{.offset = {}, .former_end = written_end_of(slot.partition->log())};
    withdraw(slot);
  }
  slot.damage =
      Damage{.offset = {}, .former_end = slot.damage ? slot.damage->former_end : unknown_end};
  set_bad_log(slot, true);
  report_loss(slot);
  retire_leaving(slot);

  TRY(directory_.set_log_aside({slot.name, id.topic_id},
                               "it has the id of a topic that has another name"));
  names_.erase(names_.find(std::exchange(slot.name, {})));
  directory_.directories().clear_home(id);
  ++slot.version;
  return {};
}

/// Opens a stray in place of a log that is missing. That happens when an operator replaces restored
/// metadata with newer ones, or removes the damaged one of two copies. Under another leader the
/// stray stays, because that leader's log would replace its records. Returns: whether the slot has
/// changed.
Result<bool> Replicas::take_back_stray(const TopicIdPartition& id, Slot& slot,
                                       const Target& target) {
  const BrokerId leader = target.state.leader;
  if (leader != replication::no_broker && leader != config_.broker_id) return false;
  if (!directory_.strays().find(target.name, id.topic_id)) return false;
  if (slot.name != target.name && names_.contains(target.name)) return false;
  if (std::exchange(slot.name, target.name) != target.name) names_.insert(target.name);

  TRY(directory_.inventory().save());
  if (!TRY(directory_.take_back_stray({target.name, id.topic_id}))) return false;
  slot.damage.reset();
  TRY(open_one(id, slot));
  ++slot.version;
  return true;
}

/// Requires: the targets come from metadata that contains this broker's registration.
void Replicas::note_reports_done() {
  if (self_epoch_ == epoch_before_report_) return;
  epoch_before_report_ = self_epoch_;
  directory_.extents().note_loss_reported();
  for (auto& [id, slot] : slots_) {
    if (slot.report != Report::sent) continue;
    slot.report = Report::done;
    ++slot.version;
  }
  slots_changed_.notify_all();
}

/// Makes one attempt to restore the log, and then pauses if the log is still closed.
Result<> Replicas::restore(const TopicIdPartition& id, Slot& slot, const Target& target) {
  if (slot.report != Report::done || !is_registered())
    return wait_for_other_target(slot, restore_pause);

  const bool has_folder = directory_.directories().home_of(id) != nullptr;
  if (!has_folder && TRY(take_back_stray(id, slot, target))) return {};

  const Damage damage = *slot.damage;
  ++slot.damage->attempts;
  // Returns true if the log is now open, or if recovery rejected it because of another segment.
  const auto reopen = [&](std::int64_t segment) -> Result<bool> {
    TRY(open_one(id, slot));
    return !slot.damage || (!slot.damage->may_pass && slot.damage->offset != segment);
  };
  if (damage.may_pass && TRY(reopen(*damage.offset))) return {};
  const bool may_give_up = !damage.may_pass || damage.attempts >= attempts_before_giving_up;

  Duration pause = restore_pause;
  if (damage.offset) {
    const DamagedLog log = TRY(directory_.open_damaged({slot.name, id.topic_id}));
    const Time began = env_.clock.now();
    const SegmentInspection inspection = TRY(log.inspect(*damage.offset));
    const bool compacted = target.config.compacts() || log.files().compaction.reach != 0;
    pause = std::max(pause, pause_per_inspection * (env_.clock.now() - began));

    Result<> repaired = rewrite_gaps(id, log, inspection, compacted);
    if (!repaired && repaired.error() != Errc::not_found && repaired.error() != Errc::no_space)
      return repaired;
    if (repaired && TRY(reopen(inspection.file.base_offset))) return {};

    const bool has_no_source = !repaired && repaired.error() == Errc::not_found && may_give_up;
    if (const std::optional<std::int64_t> start =
            has_no_source ? deleted_elsewhere(id, target, log, inspection) : std::nullopt) {
      env_.trace.emit(log_trimmed, {{"partition", to_string(slot.name)}, {"log_start", *start}});
      return log.raise_start(*start);
    }

    if (has_no_source && log.can_cut(inspection)) {
      const DamagedLog::Source copy = batches_of_others(id, log);
      // The gaps lie above the compacted part, so filling them brings back no removed record.
      const std::int64_t end = TRY(log.first_lacking(inspection, copy));
      const bool is_uncommitted =
          end >= damage.committed_end || all_others_lack(id, target, log, end);
      if (is_uncommitted || other_leads(id, slot, target)) {
        reachable(probes::damaged_log_cut);
        env_.trace.emit(log_cut, {{"partition", to_string(slot.name)}, {"offset", end}});
        emit_event(env_.trace, CutOrdered{to_string(slot.name), end, CutOrdered::repair});
        if (!is_uncommitted) slot.former_end = damage.former_end;
        TRY(directory_.extents().withdraw(id));
        Result<> cut = log.cut(inspection, end, copy);
        if (!cut && cut.error() != Errc::no_space) return cut;
        if (cut && TRY(reopen(inspection.file.base_offset))) return {};
      }
    }
  }

  // The log is gone, and none of its records is known: it was empty, its extent is lost, or an
  // operator has given it up. Another replica may have records all the same. So the broker keeps
  // the evidence of the loss until the controller has elected a leader, which may be this replica.
  const bool may_begin_anew = !damage.offset && damage.former_end.offset == 0;
  if (may_begin_anew && target.state.leader != replication::no_broker)
    return drop_damaged(id, slot);

  // If the broker has repaired one segment and now fails to read another, it restarts the count of
  // attempts before it drops the log.
  const bool is_other_damage =
      slot.damage->may_pass && (!damage.may_pass || slot.damage->offset != damage.offset);
  if (is_other_damage) slot.damage->attempts = 0;
  if (may_give_up && !is_other_damage && other_leads(id, slot, target))
    return drop_damaged(id, slot);

  if (damage.attempts == attempts_before_giving_up) {
    const bool is_missing = !has_folder;
    std::string fix(is_missing ? missing_log_fix : salvage_fix);
    if (const std::optional<StrayLog> copy = directory_.strays().find(target.name, id.topic_id)) {
      fix = "to use the copy " + copy->home->path + "/" + copy->path +
            ", stop the broker and move the damaged folder away; otherwise " + fix;
    }
    env_.trace.emit(log_waits, {{"partition", to_string(target.name)},
                                {"why", is_missing ? missing_log_reason : damaged_log_reason},
                                {"fix", fix}});
  }
  return wait_for_other_target(slot, pause);
}

/// Returns a source that tries each other replica until one supplies the missing batches.
DamagedLog::Source Replicas::batches_of_others(const TopicIdPartition& id, const DamagedLog& log) {
  return [this, id, &log](const LogGap& gap, std::int64_t offset) -> Result<Slice> {
    const PeerRead wanted{.partition = id,
                          .self_epoch = self_epoch_,
                          .offset = offset,
                          .bytes_max = config_.partition_bytes_max};
    for (const BrokerId other : others_with(id)) {
      const Result<PeerResponse> response =
          read_from_peer(peers_, other, wanted, after(env_.clock.now(), config_.fetch_timeout / 2));
      if (!response && response.error() == Errc::cancelled) return response.error();
      if (!response) continue;
      if (Result<Slice> batches = log.originals(gap, offset, response->records.joined()))
        return batches;
    }
    return Error(Errc::not_found, "no other replica has offset " + std::to_string(offset));
  };
}

/// Errors: not_found (no other replica has supplied the batches of a gap), and disk errors.
Result<> Replicas::rewrite_gaps(const TopicIdPartition& id, const DamagedLog& log,
                                const SegmentInspection& inspection, bool compacted) {
  if (inspection.is_whole()) return {};
  const DamagedLog::Source copy = batches_of_others(id, log);
  TRY(log.check_source(inspection, copy));
  // An append that was under way may lie past the durable end. If the disk cannot read it, nobody
  // can tell, and the rewrite drops it like a torn write.
  if (inspection.unreadable && !inspection.gaps.empty() && inspection.gaps.back().ends_log)
    emit_event(env_.trace, CutOrdered{to_string(slots_.at(id).name), inspection.gaps.back().end,
                                      CutOrdered::repair});
  TRY(log.rewrite(inspection, copy, compacted));
  reachable(probes::damaged_log_repaired);
  env_.trace.emit(log_repaired, {{"partition", to_string(slots_.at(id).name)},
                                 {"segment", inspection.file.text()},
                                 {"gaps", inspection.gaps.size()}});
  return {};
}

Result<PeerResponse> Replicas::first_batch_of(BrokerId other, const TopicIdPartition& id,
                                              std::int64_t offset) {
  const PeerRead wanted{
      .partition = id, .self_epoch = self_epoch_, .offset = offset, .bytes_max = 1};
  return read_from_peer(peers_, other, wanted, after(env_.clock.now(), config_.fetch_timeout / 2));
}

/// Returns a new log start if another replica has already deleted the first records of a gap. The
/// returned offset is inside the gap or at its end.
std::optional<std::int64_t> Replicas::deleted_elsewhere(const TopicIdPartition& id,
                                                        const Target& target, const DamagedLog& log,
                                                        const SegmentInspection& inspection) {
  // If the partition has a leader, the log is copied again from the leader instead.
  if (target.state.leader != replication::no_broker ||
      log.files().checkpoint_state != LogFiles::Checkpoint::read)
    return {};

  for (const LogGap& gap : inspection.gaps) {
    const std::int64_t first = std::max(gap.begin, log.files().checkpoint.log_start);
    if (gap.end <= first) continue;
    for (const BrokerId other : others_with(id)) {
      const Result<PeerResponse> last = first_batch_of(other, id, gap.end - 1);
      if (last && last->error_code == ErrorCode::none && last->log_start_offset > first)
        return last->log_start_offset;
      if (!last || last->error_code != ErrorCode::offset_out_of_range || gap.ends_log) continue;
      // A leader returns the same error for an offset past its log end.
      const Result<PeerResponse> beyond = first_batch_of(other, id, INT64_MAX);
      if (beyond && beyond->error_code == ErrorCode::offset_not_available) return gap.end;
    }
  }
  return {};
}

/// Returns whether the batch at `offset` was never committed. With min.insync.replicas of 2 or
/// more, a committed batch is also on another disk (Alagappan et al., section 3.4: "don't have").
/// If that disk has lost the batch too, the recorded high watermark reveals the loss.
bool Replicas::all_others_lack(const TopicIdPartition& id, const Target& target,
                               const DamagedLog& log, std::int64_t offset) {
  const std::vector<BrokerId> others = others_with(id);
  if (target.config.min_insync_replicas < 2 || target.config.flush_messages != 1) return false;
  if (others.empty() || others.size() + 1 != target.state.replicas.size()) return false;
  if (offset < log.noted_high_watermark().value_or(INT64_MAX)) return false;

  const std::optional<std::int32_t> epoch = log.files().epochs.epoch_at(offset);
  return std::ranges::all_of(others, [&](BrokerId other) {
    const Result<PeerResponse> response = first_batch_of(other, id, offset);
    if (!response || response->error_code != ErrorCode::none)
      return response && response->error_code == ErrorCode::offset_not_available;
    if (response->records.empty()) return true;
    const Result<BatchHeader> theirs = read_batch_header(response->records.joined());
    return theirs && epoch && theirs->leader_epoch != *epoch;
  });
}

// The metadata lists a leader until its session expires, even if it is dead and its disk is lost.
// This log could then be the only copy, so the leader is asked to confirm its role.
bool Replicas::other_leads(const TopicIdPartition& id, const Slot& slot, const Target& target) {
  if (target.state.leader == replication::no_broker || target.state.leader == config_.broker_id)
    return false;
  const Result<> confirmed = confirm_leader(peers_, id, target.state, self_epoch_,
                                            after(env_.clock.now(), config_.fetch_timeout));
  return confirmed && slot.target == target;
}

Result<> Replicas::drop_damaged(const TopicIdPartition& id, Slot& slot) {
  env_.trace.emit(log_dropped, {{"partition", to_string(slot.target->name)},
                                {"leader", slot.target->state.leader}});
  emit_event(env_.trace, CutOrdered{to_string(slot.target->name), 0, CutOrdered::repair});
  slot.former_end = slot.damage->former_end;
  // The files may be gone even if the removal reports a failure.
  slot.damage = Damage{.offset = {}, .former_end = *slot.former_end};
  return release(id, slot, EraseCause::repair);
}

// The damage markers are no longer needed, because the controller knew of this log's possible
// losses when it chose the leader.
void Replicas::forget_notes(Slot& slot) {
  if (slot.partition == nullptr || !(slot.damaged || slot.torn || slot.salvaged)) return;
  slot.damaged = slot.torn = slot.salvaged = false;
  jobs_.spawn("replicas.damage", [partition = slot.partition] {
    static_cast<void>(partition->edit_log()->forget_damage());
  });
}

}  // namespace faultline
