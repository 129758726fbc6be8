#include "harness/systems/broker/monitors/logs/segment_monitor.h"

#include <fmt/format.h>

#include "base/endian.h"
#include "broker/log/trace_points.h"
#include "broker/node/clean_shutdown.h"
#include "broker/replica/repair/durable_extents.h"
#include "broker/replica/trace_points.h"
#include "harness/systems/broker/monitors/logs/log_snapshots.h"

namespace faultline::harness {
namespace {

checkers::StoredBatch stored_batch(const BatchHeader& header, std::uint64_t position) {
  using Kind = checkers::StoredBatch::Kind;
  checkers::StoredBatch batch;
  batch.base_offset = header.base_offset;
  batch.last_offset = header.last_offset();
  batch.producer_id = header.producer_id;
  batch.epoch = header.producer_epoch;
  batch.first_sequence = header.base_sequence;
  const std::int64_t last_sequence =
      (std::int64_t{header.base_sequence} + header.last_offset_delta) & INT32_MAX;
  batch.last_sequence = header.base_sequence < 0 ? -1 : static_cast<std::int32_t>(last_sequence);

  if (header.transactional) batch.kind = Kind::transactional;
  if (header.is_marker())
    batch.kind = header.marker && !header.marker->commit ? Kind::abort : Kind::commit;
  if (header.marker) batch.coordinator_epoch = header.marker->coordinator_epoch;
  batch.leader_epoch = header.leader_epoch;
  batch.is_compacted = header.thinned;
  batch.is_empty = header.empty;
  batch.newest_ms = header.newest_record_ms();
  batch.position = position;
  batch.bytes = header.bytes;
  return batch;
}

checkers::SegmentIndex index_of(const Segment& segment) {
  checkers::SegmentIndex index{segment.base_offset, segment.next_offset,
                               segment.index.max_timestamp()};
  for (const SparseIndex::Entry* entry = segment.index.first_after(-1); entry != nullptr;
       entry = segment.index.first_after(entry->offset))
    index.entries.push_back({entry->offset, entry->position, entry->newest_before});
  return index;
}

}  // namespace

SegmentMonitor::SegmentMonitor(WatchedCluster& cluster, const BrokerHost& host, Broker& broker,
                               DiskClaims& claims, const LogEvents& events)
    : state_(cluster.state()),
      damage_(cluster.damage()),
      durability_(claims.of(host)),
      events_(events),
      node_(host.node()),
      broker_(broker),
      first_disk_(broker.log_directories().all().front().disk),
      second_root_(host.mounted_root()) {
  check_recovered();
}

std::vector<const TracePoint*> SegmentMonitor::points() {
  return {&trace_log_synced,       &trace_log_truncated, &trace_log_cleaned,
          &LogCheckpointed::point, &BeganLeading::point, &closes_cleanly};
}

void SegmentMonitor::take(const sim::TraceEvent& traced) {
  if (traced.point == &closes_cleanly) return check_closed();
  Replica* const replica = replica_of(traced.fields.front().text);
  if (replica == nullptr) return;
  const std::shared_ptr<const Partition> partition = replica->partition.lock();
  const PartitionLog& log = partition->log();

  if (traced.point == &LogCheckpointed::point) {
    for (const std::string_view name : {checkpoint_file, epoch_file})
      durability_.check_file("a checkpoint",
                             fmt::format("{}{}/{}", replica->root, log.directory(), name));
    return;
  }
  if (traced.point == &BeganLeading::point) check_epoch_file(*replica, *partition);
  if (traced.point == &trace_log_truncated) check_extent(*partition);
  if (traced.point != &trace_log_synced) replica->compare_at = 0;

  // At these two points the log holds its locks, so no truncation is half done.
  const bool is_claim = traced.point == &trace_log_synced || traced.point == &trace_log_truncated;
  if (state_.run.skips(
          !is_claim && partition->being_cut(),
          "files of logs that were being truncated, because they are compared when that ends") ||
      state_.run.skips(!read_files(*replica, *partition),
                       "files that were damaged or being renamed, because they are not the truth"))
    return;
  if (is_claim) check_durable(*replica, log);
  check_log(*replica, *partition);
}

void SegmentMonitor::check_recovered() {
  for (const std::shared_ptr<Partition>& partition : broker_.replicas().partitions()) {
    replicas_.try_emplace(partition->log().directory(), replica_for(*partition));
    Replica* const replica = replica_of(partition->log().directory());
    if (replica == nullptr || !read_files(*replica, *partition)) continue;
    check_durable(*replica, partition->log());
    check_log(*replica, *partition);
  }
}

// A clean shutdown claims that each log of the process is durable to its end.
void SegmentMonitor::check_closed() {
  for (const auto& [directory, replica] : replicas_) {
    const std::string folder = replica.root + directory;
    // A broker cannot know what became of a log that it has given up with its failed disk.
    const bool is_given_up = !replica.root.empty() && broker_.log_directories().offline_count() > 0;
    for (const DirectoryEntry& entry : state_.world.peek_directory(node_, folder)) {
      if (!SegmentName::parse(entry.name)) continue;
      const std::string path = folder + "/" + entry.name;
      if (is_given_up)
        return report(
            checkers::outdated_file(state_.world.name_of(node_), "a clean shutdown", path));
      durability_.check_file("a clean shutdown", path);
    }
  }
}

SegmentMonitor::Replica SegmentMonitor::replica_for(const Partition& partition) const {
  const bool is_first = &partition.log().context().disk == first_disk_;
  return {partition.weak_from_this(),
          is_first ? "" : second_root_ + "/",
          {broker_.node_id(), partition.topic_partition()}};
}

/// Returns nullptr if the log is not in use, or cannot be checked.
SegmentMonitor::Replica* SegmentMonitor::replica_of(std::string_view directory) {
  auto found = replicas_.find(directory);
  const Partition* partition =
      found == replicas_.end() ? nullptr : found->second.partition.lock().get();
  if (partition == nullptr || partition->is_retired()) {
    partition = replica_in(broker_, directory);
    if (partition == nullptr || partition->is_retired()) return nullptr;
    found = replicas_.insert_or_assign(std::string(directory), replica_for(*partition)).first;
  }
  Run& run = state_.run;
  const bool is_exempt =
      run.skips(damage_.affected_log(partition->topic_partition(), broker_.node_id()),
                "claims of logs that a fault has damaged, because their files are not the truth") ||
      run.skips(partition->log().fenced() || Fiber::current()->cancelled(),
                "claims of logs that have failed or are closing, because a write may be half done");
  return is_exempt ? nullptr : &found->second;
}

/// Brings the model up to date. Returns false if a file is damaged, or is being renamed or cut.
bool SegmentMonitor::read_files(Replica& replica, const Partition& partition) {
  const std::vector<SegmentPtr>& segments = partition.log().segments().all();
  bool has_only_grown = replica.files.size() <= segments.size();
  for (std::size_t i = 0; has_only_grown && i < replica.files.size(); ++i)
    has_only_grown = replica.files[i].segment.lock() == segments[i] &&
                     replica.files[i].cuts == segments[i]->cuts();
  if (!has_only_grown) {
    replica.model = {broker_.node_id(), partition.topic_partition()};
    replica.files.clear();
    replica.compare_at = 0;
  }

  // Only a leader accepts batches. After a truncation or a compaction, none of them is new.
  const bool checks_fences =
      has_only_grown && partition.leads() && !events_.has_expired_producers(partition);
  for (std::size_t i = 0; i < segments.size(); ++i) {
    const Segment& segment = *segments[i];
    if (i == replica.files.size()) replica.files.push_back({segments[i], segment.cuts()});
    std::uint64_t& position = replica.files[i].bytes;
    if (position == segment.written_bytes) continue;

    const std::string_view path = replica.on_disk(segment.path);
    const std::optional<sim::FileState> file = state_.world.file_state(node_, path);
    if (!file || file->is_damaged) return false;
    const Slice unread = *state_.world.peek(node_, path, position);
    for (Bytes rest = unread.bytes(); position < segment.written_bytes;) {
      const Result<BatchHeader> header = read_batch_header(rest);
      if (!header || header->bytes > rest.size()) return false;
      const checkers::StoredBatch batch = stored_batch(*header, position);
      if (checks_fences && batch.leader_epoch == partition.leader_epoch()) {
        state_.run.count(rule_sets::accepted_batches);
        report(replica.model.check_accepted(batch, partition.log_start_offset()));
      }
      replica.model.append(batch);
      position += header->bytes;
      rest = rest.subspan(header->bytes);
    }
  }
  return true;
}

void SegmentMonitor::check_durable(Replica& replica, const PartitionLog& log) {
  const std::int64_t end = log.durable_end();
  const std::int64_t from = std::min(std::exchange(replica.claimed_end, end), end);
  const std::span<const checkers::StoredBatch> unsynced = replica.model.from(end);
  for (const SegmentPtr& segment : log.segments().all()) {
    if (segment->next_offset < from || segment->base_offset > end) continue;
    const std::string_view path = replica.on_disk(segment->path);
    const std::optional<sim::FileState> file = state_.world.file_state(node_, path);
    if (!file || durability_.skips_damaged(*file)) continue;

    const std::uint64_t needed = segment->next_offset <= end || unsynced.empty()
                                     ? segment->written_bytes
                                     : unsynced.front().position;
    durability_.check(
        "the records of a log",
        {path, needed, file->durable_bytes,
         needed > 0 && file->name != sim::FileState::Name::durable, file->may_regrow});
  }
  check_removals(replica, log);
}

// Recovery ignores a segment below the log start, and one that compaction has replaced. It would
// take any other for a part of the log.
void SegmentMonitor::check_removals(Replica& replica, const PartitionLog& log) {
  const std::string_view folder = replica.on_disk(log.directory());
  for (const std::string& name : state_.world.unsynced_removals(node_, folder)) {
    const std::optional<SegmentName> segment = SegmentName::parse(name);
    const bool is_trusted =
        segment ? segment->base_offset >= std::max(log.log_start(), log.compaction().reach)
                : name == producer_file || name == compaction_file;
    if (is_trusted)
      durability_.check("a truncation",
                        {.path = fmt::format("{}/{}", folder, name), .may_return = true});
  }
}

// The next start would take an extent that reaches beyond its log for a loss of records. The layout
// of a slot is that of docs/internals/formats/partition.md.
void SegmentMonitor::check_extent(const Partition& partition) {
  constexpr std::size_t slot_size = 64, partition_field = 16, end_field = 32;
  if (durability_.skips_damaged(
          state_.world.file_state(node_, extents_file).value_or(sim::FileState())))
    return;
  const Slice file = state_.world.peek_durable(node_, extents_file).value_or(Slice());
  for (Bytes slot = file.bytes(); slot.size() >= slot_size; slot = slot.subspan(slot_size)) {
    if (!std::ranges::equal(slot.first(partition_field), partition.id().topic_id.bytes) ||
        load_be<std::int32_t>(&slot[partition_field]) != partition.id().partition ||
        load_be<std::int64_t>(&slot[end_field]) <= partition.log().log_end())
      continue;
    checkers::Finding finding = checkers::outdated_file(
        state_.world.name_of(node_), "the truncation of " + partition.name(), extents_file);
    finding.subject = partition.topic_partition();
    report(std::move(finding));
  }
}

void SegmentMonitor::check_epoch_file(const Replica& replica, const Partition& partition) {
  const std::string path =
      fmt::format("{}{}/{}", replica.root, partition.log().directory(), epoch_file);
  const Result<EpochCache> saved =
      decode_epochs(state_.world.peek_durable(node_, path).value_or(Slice()));
  if (saved && saved->latest() == partition.leader_epoch()) return;
  if (!durability_.skips_damaged(state_.world.file_state(node_, path).value_or(sim::FileState())))
    report(checkers::outdated_file(state_.world.name_of(node_), "its leader epoch", path));
}

// A log that only grows is compared in full each time it has grown by half.
void SegmentMonitor::check_log(Replica& replica, const Partition& partition) {
  const PartitionLog& log = partition.log();
  const std::vector<checkers::StoredBatch>& batches = replica.model.batches();
  if (batches.empty()) return;
  if (state_.run.skips(batches.back().last_offset + 1 != log.log_end(),
                       "logs with appends that were not written yet, because the files lack those"))
    return;

  state_.run.count(rule_sets::rebuilt_logs);
  report(replica.model.check_stable({log.log_start(), partition.last_stable_offset(),
                                     partition.high_watermark(),
                                     events_.highest_watermark(log.directory())}));
  if (batches.size() < replica.compare_at) return;
  replica.compare_at = batches.size() * 3 / 2 + 4;
  compare(replica, partition);
}

void SegmentMonitor::compare(const Replica& replica, const Partition& partition) {
  const PartitionLog& log = partition.log();
  const checkers::RebuiltLog& model = replica.model;
  for (const SegmentPtr& segment : log.segments().all())
    report(model.check_index(index_of(*segment)));

  std::vector<checkers::EpochMark> epochs;
  for (const EpochStart& start : log.epoch_starts())
    epochs.push_back({start.epoch, start.start_offset});
  report(model.check_epochs(epochs, log.log_start()));

  std::vector<checkers::StoredTransaction> aborted;
  for (const replication::EndedTransaction& one :
       log.producers().transactions().ended_below(INT64_MAX)) {
    if (one.aborted) aborted.push_back({one.producer_id, one.first_offset, one.marker_offset});
  }
  report(model.check_aborted(aborted, log.log_start()));

  std::vector<checkers::NumberedBatch> numbered;
  std::optional<std::int64_t> cached_from;
  for (const checkers::StoredBatch& batch : model.from(log.log_start())) {
    if (batch.producer_id >= 0) numbered.push_back(batch);
    if (!cached_from && log.tail().holds(batch.base_offset)) cached_from = batch.base_offset;
  }
  compare_producers(state_, events_, broker_.node_id(), partition, std::move(numbered));
  if (!cached_from) return;
  for (const Slice& cached : log.tail().read(*cached_from, {INT64_MAX, INT32_MAX}).batches)
    report(model.check_cached(stored_batch(read_batch_header(cached.bytes()).value(), 0)));
}

void SegmentMonitor::report(std::optional<checkers::Finding> finding) {
  if (finding) state_.report({*std::move(finding)});
}

}  // namespace faultline::harness
