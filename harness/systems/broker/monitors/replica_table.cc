#include "harness/systems/broker/monitors/replica_table.h"

#include <algorithm>
#include <bit>
#include <limits>
#include <utility>

#include "base/check.h"

namespace faultline::harness {
namespace {

// Each step is a bijection, so a change of a single number always changes the digest.
class ReplicaDigest {
 public:
  template <class... Numbers>
  constexpr void add(Numbers... numbers) {
    ((value_ = (std::rotl(value_, 29) ^ static_cast<std::uint64_t>(numbers)) * odd_factor), ...);
  }
  constexpr std::uint64_t value() const { return value_; }

 private:
  static constexpr std::uint64_t odd_factor = 0x9e3779b97f4a7c15U;
  std::uint64_t value_ = 1;
};

void add_role(ReplicaDigest& digest, const Partition& partition) {
  if (const replication::Leader* const leader = partition.leading()) {
    const replication::PartitionState& state = leader->isr().committed();
    digest.add(-1, state.leader, state.leader_epoch, state.partition_epoch, state.replicas.size(),
               leader->high_watermark(), leader->isr().may_propose());
    for (const std::int32_t member : state.isr) digest.add(member);
  } else {
    digest.add(-2, partition.leader(), partition.leader_epoch(), partition.high_watermark());
  }
}

void add_log(ReplicaDigest& digest, const PartitionLog& log) {
  digest.add(log.log_start(), log.durable_end(), log.written_end(), log.log_end(),
             log.times_started_over(), log.config().segment_bytes, log.config().retention_bytes);
  for (const EpochStart& start : log.epoch_starts()) digest.add(start.epoch, start.start_offset);
  for (const auto& [id, entry] : log.producers().entries()) {
    digest.add(id, entry.epoch, entry.last_offset, entry.transaction_start.value_or(-1));
    for (const replication::RememberedBatch& batch : entry.batches())
      digest.add(batch.last_sequence, batch.last_offset);
  }
}

// The invariants of a log cover its segments and its checkpoints. To check them costs no more than
// a digest of those would.
bool is_at_odds(const Partition& partition) {
  return !partition.being_cut() && partition.log().check_invariants().has_value();
}

}  // namespace

ReplicaTable::Changes::Changes(ReplicaTable& table)
    : table_(table), reader_(Readers{1} << table.readers_++) {
  ENSURE(table.readers_ < std::numeric_limits<Readers>::digits);
}

void ReplicaTable::Changes::add_all(const RunningServer& server) {
  Process& process = table_.processes_[server.index];
  for (Readers& unseen : process.unseen) unseen |= reader_;
  process.any_unseen |= reader_;
}

void ReplicaTable::refresh(RunningServers servers) {
  if (!servers.empty() && servers.back().index >= processes_.size())
    processes_.resize(servers.back().index + 1);

  for (std::size_t index = 0; index < processes_.size(); ++index) {
    Process& process = processes_[index];
    const bool runs = !servers.empty() && servers.front().index == index;
    if (process.is_running && (!runs || servers.front().incarnation != process.image.incarnation)) {
      process = {};
      ++turnover_;
    }
    if (!runs) continue;
    if (servers.front().has_replicas()) refresh(servers.front(), process);
    servers = servers.subspan(1);
  }
}

void ReplicaTable::refresh(const RunningServer& server, Process& process) {
  const Replicas& replicas = server.broker->replicas();
  held_.clear();
  bool has_same_rows = true;
  replicas.for_each_partition([&](const Partition& partition, bool has_bad_log) {
    has_same_rows = has_same_rows && held_.size() < process.rows.size() &&
                    process.rows[held_.size()].partition == &partition;
    held_.push_back({&partition, has_bad_log});
  });
  if (!has_same_rows || held_.size() != process.rows.size()) follow_held(process);

  if (!std::exchange(process.is_running, true)) ++turnover_;
  const ImageVersion image = ImageVersion::of(server);
  const bool has_new_image = std::exchange(process.image, image) != image;
  for (std::size_t i = 0; i < held_.size(); ++i) {
    Row& row = process.rows[i];
    const Partition& partition = *row.partition;
    if (has_new_image || !row.is_served || held_[i].has_bad_log)
      row.is_served = replicas.partition(row.id.topic_id, row.id.partition).has_value();

    ReplicaDigest digest;
    digest.add(row.is_served, partition.being_cut(), partition.configured());
    add_role(digest, partition);
    add_log(digest, partition.log());
    if (digest.value() == row.digest && scope_ == MonitorScope::changes && !is_at_odds(partition))
      continue;
    row.digest = digest.value();
    process.unseen[i] = process.any_unseen = all_readers;
  }
}

// Makes the rows those of `held_`. A replica that stays keeps its row.
void ReplicaTable::follow_held(Process& process) {
  std::vector<Row> rows = std::exchange(process.rows, {});
  const std::vector<Readers> unseen = std::exchange(process.unseen, {});
  std::size_t kept = 0;
  std::size_t old = 0;
  for (const Held& held : held_) {
    const TopicIdPartition id = held.partition->id();
    while (old < rows.size() && rows[old].id < id) ++old;
    if (old < rows.size() && rows[old].partition == held.partition) {
      process.rows.push_back(std::move(rows[old]));
      process.unseen.push_back(unseen[old++]);
      ++kept;
    } else {
      process.rows.push_back(
          {.partition = held.partition, .id = id, .memory = held.partition->weak_from_this()});
      process.unseen.push_back(process.any_unseen = all_readers);
    }
  }
  turnover_ += rows.size() - kept;
}

void ReplicaTable::touch(const RunningServer& server, const TopicIdPartition& id) {
  if (server.index >= processes_.size()) return;
  Process& process = processes_[server.index];
  const auto row = std::ranges::lower_bound(process.rows, id, {}, &Row::id);
  if (row == process.rows.end() || row->id != id) return;  // It will be new at the next refresh.
  process.unseen[static_cast<std::size_t>(row - process.rows.begin())] = all_readers;
  process.any_unseen = all_readers;
}

}  // namespace faultline::harness
