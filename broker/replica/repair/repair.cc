#include "broker/replica/repair/repair.h"

#include <algorithm>
#include <set>
#include <utility>

#include "broker/catalog/bugs.h"
#include "broker/log/segment/batch_header.h"
#include "broker/replica/repair/peer_read.h"
#include "broker/replica/repair/recopy.h"
#include "broker/replica/repair/salvage.h"
#include "runtime/small_files.h"

namespace faultline {
namespace {

constexpr TracePoint repair_began{"repair.began", TraceLevel::warning};
constexpr TracePoint repair_done{"repair.done", TraceLevel::warning};
constexpr TracePoint repair_failed{"repair.failed", TraceLevel::error};

constexpr Duration second_chance = 1s;

// The topic may have been compacted under an earlier policy.
bool was_compacted(const PartitionLog& log) {
  return log.config().compaction || log.compaction().reach != 0;
}

// Like was_compacted(), but also counts segments that look thinned. That evidence is uncertain,
// because a damaged header can have the same effect.
bool may_be_compacted(const PartitionLog& log) {
  return was_compacted(log) || std::ranges::any_of(log.segments().all(), &Segment::thinned);
}

/// Reads [`begin`, `end`) from the disk. Returns the first offset whose data is lost, if any.
/// Errors: those of a read that say nothing about the data.
Result<std::optional<std::int64_t>> find_unreadable(PartitionLog& log, std::int64_t begin,
                                                    std::int64_t end) {
  std::size_t read_bytes = 1 << 20;
  for (std::int64_t offset = begin; offset < std::min(end, log.written_end());) {
    const Result<ReadResult> found = log.read(offset, {.upper_bound = INT64_MAX,
                                                       .max_bytes = read_bytes,
                                                       .min_one_batch = true,
                                                       .from_disk = true});
    if (!found && !content_is_lost(found.error())) return found.error();
    if (!found && std::exchange(read_bytes, 1) == 1) return std::optional(offset);
    // Retry batch by batch, because a later batch may have caused the failure.
    if (!found) continue;
    if (found->batches.empty()) break;
    offset = found->next_offset;
  }
  return std::optional<std::int64_t>();
}

/// Like find_unreadable(), but returns nothing after an error.
std::optional<std::int64_t> first_unreadable(PartitionLog& log, std::int64_t begin,
                                             std::int64_t end) {
  const Result<std::optional<std::int64_t>> offset = find_unreadable(log, begin, end);
  return offset ? *offset : std::nullopt;
}

/// Writes the known failures into the log's file, unless it has them. After a disk error, the next
/// call tries again. Suspends.
void save_failures(Partition& partition) {
  ReadRepair& repairs = partition.repairs();
  if (repairs.failures() == repairs.saved()) return;
  UnrepairedRanges ranges = repairs.failures();
  if (partition.edit_log()->save_unrepaired(ranges)) repairs.note_saved(std::move(ranges));
}

/// Suspends.
void keep_failure(Partition& partition, const LogDamage& damage) {
  partition.repairs().failed_at(damage.begin, damage.end);
  save_failures(partition);
}

}  // namespace

std::optional<std::int64_t> first_unrepaired(Partition& partition) {
  std::optional<std::int64_t> offset;
  while (!offset && !partition.repairs().failures().empty()) {
    const auto [begin, end] = *partition.repairs().failures().begin();
    const std::int64_t first = std::max(begin, partition.log_start_offset());
    const Result<std::optional<std::int64_t>> found =
        find_unreadable(*partition.edit_log(), first, end);
    // A read that was interrupted does not show that the damage is gone.
    offset = found ? *found : first;
    if (!offset) partition.repairs().forget_failure(begin);
  }

  if (offset && partition.log().has_damage()) partition.repairs().start();
  save_failures(partition);
  return offset;
}

Repair::Repair(Env& env, const Peers& peers, Partition& partition, RepairConfig config)
    : env_(env), peers_(peers), partition_(partition), config_(std::move(config)) {}

std::optional<std::int64_t> Repair::run() {
  std::optional<std::int64_t> beyond_repair;
  // While this repair queries other replicas, readers of this log may report the same damage again
  // and again.
  std::set<std::int64_t> given_up;
  while (const std::optional<LogDamage> damage =
             beyond_repair ? std::nullopt : partition_.edit_log()->take_damage()) {
    if (given_up.contains(damage->begin)) continue;
    Result<> repaired = attempt(*damage);
    // Retry once before closing the log, because another replica may be catching up, or the disk
    // failure may be transient.
    if (!repaired && calls_for_closing(*damage) &&
        sleep_until(after(env_.clock.now(), second_chance))) {
      repaired = attempt(*damage);
      if (!repaired) beyond_repair = calls_for_closing(*damage);
    }

    if (repaired) continue;
    given_up.insert(damage->begin);
    if (beyond_repair) {
      // The log opens again at the next start, because recovery does not read old segments.
      keep_failure(partition_, *damage);
    } else {
      report_failure(*damage, repaired.error());
    }
  }

  partition_.repairs().ended();
  return beyond_repair;
}

Result<> Repair::attempt(const LogDamage& damage) {
  if (damage.unreadable) return Error(Errc::io_error, "the disk has failed a read");
  if (partition_.repairs().last_failure() != damage.begin)
    env_.trace.emit(
        repair_began,
        {{"partition", partition_.name()}, {"begin", damage.begin}, {"end", damage.end}});
  const BrokerId from = TRY(repair(damage));
  env_.trace.emit(repair_done,
                  {{"partition", partition_.name()}, {"begin", damage.begin}, {"from", from}});
  partition_.repairs().progressed();
  return {};
}

/// Logs damage that could not be repaired. The damage is logged only once, even if readers find it
/// repeatedly.
void Repair::report_failure(const LogDamage& damage, const Error& cause) {
  if (partition_.repairs().last_failure() == damage.begin) return;
  const std::optional<std::int64_t> offset =
      first_unreadable(*partition_.edit_log(), damage.begin, damage.end);
  if (!offset) return;
  const std::string why = to_string(cause);
  env_.trace.emit(
      repair_failed,
      {{"partition", partition_.name()}, {"offset", *offset}, {"why", why}, {"fix", salvage_fix}});
  keep_failure(partition_, damage);
}

// Returns the offset of the damage if the log should be closed. Closing helps in three cases:
// - A replica that can lead has the batch, or has deleted it by retention.
// - The log is not compacted, and any other replica has the batch.
// - This replica leads, and the damaged batch is uncommitted and blocks the followers.
// A leader with the only copy of a committed batch keeps its log open to serve the other records.
std::optional<std::int64_t> Repair::calls_for_closing(const LogDamage& damage) {
  if (config_.others.empty()) return std::nullopt;
  // Known bug, second part: as in Kafka, a leader keeps leading although it cannot read its log.
  if (bug(bugs::kafka_8400)) return std::nullopt;
  const std::optional<std::int64_t> offset =
      first_unreadable(*partition_.edit_log(), damage.begin, damage.end);
  if (!offset) return std::nullopt;

  bool any_responds = false;
  for (const BrokerId other : config_.others) {
    const PeerRead wanted{.partition = partition_.id(),
                          .self_epoch = config_.self_epoch,
                          .offset = *offset,
                          .bytes_max = 1};
    const Result<PeerResponse> response =
        read_from_peer(peers_, other, wanted, after(env_.clock.now(), config_.timeout));
    any_responds = any_responds || response.has_value();
    const replication::Leader* rules = partition_.leading();
    const bool can_lead = rules == nullptr
                              ? other == partition_.leader()
                              : replication::contains(rules->isr().committed().isr, other);
    if (!response) continue;

    const Result<BatchHeader> theirs = read_batch_header(response->records.joined());
    const bool is_same =
        theirs && theirs->leader_epoch == partition_.log().epochs().epoch_at(*offset);
    if (is_same && !theirs->thinned && !was_compacted(partition_.log())) return offset;
    if (!can_lead) continue;
    const bool has_deleted_it =
        rules != nullptr && response->error_code == ErrorCode::offset_out_of_range;
    if (!response->records.empty() || has_deleted_it) return offset;
  }

  // The range may have more than one damaged batch, and a later one may be uncommitted.
  if (!any_responds || !partition_.leads()) return std::nullopt;
  return first_unreadable(*partition_.edit_log(), std::max(*offset, partition_.high_watermark()),
                          damage.end);
}

/// Returns the broker that had an intact copy, or the error from the last broker that was asked.
Result<BrokerId> Repair::repair(const LogDamage& damage) {
  Error last(Errc::not_found, "there is no other replica to ask");
  bool does_not_fit = false;
  for (const BrokerId other : config_.others) {
    const Time deadline = after(env_.clock.now(), config_.timeout);
    // Try two start offsets. Either works if the other replica is intact, but it may be damaged at
    // an earlier offset or lack later batches.
    for (const std::int64_t begin : {damage.met_at, damage.begin}) {
      const Result<Slice> copy = copy_from(other, begin, damage, deadline);
      const Result<bool> repaired =
          copy ? partition_.edit_log()->repair(*copy) : Result<bool>(copy.error());
      if (repaired && *repaired) return other;
      last = repaired ? Error(Errc::not_found, "others hold the same") : repaired.error();
      if (last == Errc::cancelled) return last;
      does_not_fit = does_not_fit || last == Errc::invalid_argument;
    }
  }

  return does_not_fit && may_be_compacted(partition_.log()) ? copy_segments(damage) : last;
}

Result<BrokerId> Repair::copy_segments(const LogDamage& damage) {
  constexpr std::int32_t read_bytes = 1 << 20;
  Result<> copied;
  for (const BrokerId other : config_.others) {
    copied = recopy(partition_, damage.met_at, [&](std::int64_t offset) -> Result<PeerResponse> {
      const PeerRead wanted{.partition = partition_.id(),
                            .self_epoch = config_.self_epoch,
                            .offset = offset,
                            .bytes_max = read_bytes,
                            .committed = true};
      PeerResponse response =
          TRY(read_from_peer(peers_, other, wanted, after(env_.clock.now(), config_.timeout)));
      if (response.error_code != ErrorCode::none)
        return Error(Errc::not_found, std::string(to_string(response.error_code)));
      return response;
    });
    if (copied) return other;
  }
  return copied.error();
}

/// Returns the batches of `other` from `begin` to the end of the damaged range, as far as they can
/// be read.
Result<Slice> Repair::copy_from(BrokerId other, std::int64_t begin, const LogDamage& damage,
                                Time deadline) {
  std::vector<Slice> batches;
  for (std::int64_t offset = begin; offset < damage.end;) {
    const Result<protocol::Records> records = read(other, offset, damage.bytes, deadline);
    if (!records && batches.empty()) return records.error();
    if (!records || records->empty()) break;

    // The batches may begin before `offset` and extend past the damaged range.
    for (Slice rest = records->joined(); !rest.empty() && offset < damage.end;) {
      const BatchHeader header = TRY(read_batch_header(rest));
      if (header.bytes > rest.size() || header.next_offset() <= offset)
        return Error(Errc::malformed, "not the batches asked for");
      batches.push_back(rest.part(0, header.bytes));
      rest = rest.from(header.bytes);
      offset = header.next_offset();
    }
  }

  if (batches.empty()) return Error(Errc::not_found, "the other replica does not have it");
  return concatenate(batches);
}

Result<protocol::Records> Repair::read(BrokerId other, std::int64_t offset, std::size_t bytes,
                                       Time deadline) {
  const PeerRead read{
      .partition = partition_.id(),
      .self_epoch = config_.self_epoch,
      .offset = offset,
      .bytes_max = static_cast<std::int32_t>(std::min<std::size_t>(bytes, INT32_MAX))};
  PeerResponse response = TRY(read_from_peer(peers_, other, read, deadline));
  if (response.error_code != ErrorCode::none)
    return Error(Errc::not_found, std::string(to_string(response.error_code)));
  return std::move(response.records);
}

}  // namespace faultline
