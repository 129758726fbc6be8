#include "harness/systems/broker/monitors/replica_table.h"

#include <bit>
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

std::uint64_t replica_digest(const Partition& partition, bool is_served) {
  ReplicaDigest digest;
  digest.add(is_served, partition.being_cut(), partition.configured());
  add_role(digest, partition);
  add_log(digest, partition.log());
  return digest.value();
}

bool is_found_in(const Replicas& replicas, const TopicIdPartition& id) {
  return replicas.partition(id.topic_id, id.partition).has_value();
}

}  // namespace

ReplicaTable::Changes::Changes(ReplicaTable& table) : table_(table), reader_(table.readers_++) {
  ENSURE(reader_ < readers_max);
}

void ReplicaTable::Changes::add_all(const RunningServer& server) {
  Process& process = table_.processes_[server.index];
  for (auto& [id, row] : process.rows) process.add_unseen(row, reader_);
}

void ReplicaTable::Process::add_unseen(Row& row, std::size_t reader) {
  if (!std::exchange(row.is_unseen[reader], true)) unseen[reader].push_back(&row);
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
  if (!std::exchange(process.is_running, true)) ++turnover_;
  // New metadata may lack the topic of a replica that nothing has touched yet.
  const ImageVersion image = ImageVersion::of(server);
  if (std::exchange(process.image, image) != image) {
    for (const auto& [id, row] : process.rows) {
      if (row.is_served && !is_found_in(replicas, id)) process.changed.revisit(id);
    }
  }

  const ChangedReplicas::Taken& taken = process.changed.take(replicas);
  if (taken.is_complete) drop_departed(replicas, process);
  for (const Partition* const partition : taken.replicas) read(replicas, *partition, process);
  if (scope_ == MonitorScope::changes) return;

  // This slow pass does not rely on the journal, and proves that it has missed nothing.
  std::size_t held = 0;
  replicas.for_each_partition([&](const Partition& partition) {
    const auto row = process.rows.find(partition.id());
    ENSURE(row != process.rows.end());
    ENSURE(row->second.digest == replica_digest(partition, is_found_in(replicas, partition.id())));
    count_as_changed(row->second, process);
    ++held;
  });
  ENSURE(held == process.rows.size());
}

// A replica that stays keeps its row.
void ReplicaTable::drop_departed(const Replicas& replicas, Process& process) {
  const auto is_gone = [&](const Row* row) { return replicas.find(row->id) != row->partition; };
  for (std::vector<Row*>& unseen : process.unseen) std::erase_if(unseen, is_gone);
  turnover_ += std::erase_if(process.rows, [&](const auto& row) { return is_gone(&row.second); });
}

void ReplicaTable::read(const Replicas& replicas, const Partition& partition, Process& process) {
  const TopicIdPartition id = partition.id();
  const auto [entry, is_new] = process.rows.try_emplace(id);
  Row& row = entry->second;
  if (is_new) row = {.partition = &partition, .id = id, .memory = partition.weak_from_this()};
  ENSURE(row.partition == &partition);

  row.is_served = is_found_in(replicas, id);
  const std::uint64_t digest = replica_digest(partition, row.is_served);
  const bool is_broken = is_at_odds(partition);
  if (std::exchange(row.digest, digest) != digest || is_new || is_broken)
    count_as_changed(row, process);
  if (is_broken || !row.is_served) process.changed.revisit(id);
}

void ReplicaTable::count_as_changed(Row& row, Process& process) const {
  for (std::size_t reader = 0; reader < readers_; ++reader) process.add_unseen(row, reader);
}

void ReplicaTable::touch(const RunningServer& server, const TopicIdPartition& id) {
  if (server.index >= processes_.size()) return;
  Process& process = processes_[server.index];
  // Without a row, the replica will be new at the next refresh.
  if (const auto row = process.rows.find(id); row != process.rows.end())
    count_as_changed(row->second, process);
}

}  // namespace faultline::harness
