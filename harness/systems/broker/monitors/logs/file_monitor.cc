#include "harness/systems/broker/monitors/logs/file_monitor.h"

#include <algorithm>
#include <set>

#include "broker/log/segment/segment_name.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

// A server keeps its newest snapshot. It may also be sending an older one, and receiving a newer
// one.
constexpr std::ptrdiff_t snapshots_kept_max = 3;
constexpr Duration removal_time_max = 3s;

struct Leftover {
  std::string variant;
  std::string what;
};

// A file whose removal has failed remains until the next start.
bool can_fail_removals(const FaultSpec& fault) {
  return fault.kind >= FaultKind::sync_error && fault.kind < FaultKind::partition;
}

Result<> list_leftover_segments(Disk& disk, const PartitionLog& log,
                                std::vector<Leftover>& leftovers) {
  for (const DirectoryEntry& entry : TRY(disk.list(log.directory(), no_deadline))) {
    const std::string path = log.directory() + "/" + entry.name;
    const auto uses_it = [&](const SegmentPtr& segment) {
      return path == segment->path || path == summary_path_of(segment->path);
    };
    const bool needs_user = SegmentName::parse(entry.name) || entry.name.ends_with(draft_suffix);
    if (needs_user && std::ranges::none_of(log.segments().all(), uses_it))
      leftovers.push_back({"segment", "the file " + path});
  }
  return {};
}

Result<> list_leftovers_of_quorum(Disk& disk, const raft::Log& log,
                                  std::vector<Leftover>& leftovers) {
  const auto is_snapshot = [](const DirectoryEntry& entry) {
    return entry.name.starts_with("snapshot-");
  };
  if (std::ranges::count_if(TRY(disk.list("quorum", no_deadline)), is_snapshot) >
      snapshots_kept_max)
    leftovers.push_back({"snapshot", "old snapshots of the metadata"});

  // The size limit is generous, because the file is trimmed only at record boundaries and a record
  // can hold many entries.
  constexpr std::uint64_t entry_overhead_max = 200;
  std::uint64_t bytes_max = 16 << 10;
  for (std::int64_t index = log.base().index.value() + 1; index <= log.last().index.value();
       ++index) {
    const auto* const command = std::get_if<raft::Command>(&log.at(raft::Index(index)).body);
    bytes_max += 2 * (entry_overhead_max + (command != nullptr ? command->data.size() : 0));
  }

  const std::unique_ptr<File> file = TRY(disk.open("quorum/log", OpenMode::read, no_deadline));
  if (TRY(file->size()) > bytes_max)
    leftovers.push_back({"quorum-log", "entries of the metadata log that a snapshot covers"});
  return {};
}

Result<std::vector<Leftover>> leftovers_of(Disk& disk, const Broker& broker) {
  std::vector<Leftover> leftovers;
  std::set<std::string> in_use;
  const std::vector<std::shared_ptr<Partition>> partitions = broker.replicas().partitions();
  for (const std::shared_ptr<Partition>& partition : partitions) {
    in_use.insert(partition->log().directory());
    TRY(list_leftover_segments(disk, partition->log(), leftovers));
  }

  // A log that is being created or removed has a directory and no partition, for seconds if a sync
  // takes one.
  const bool was_changing = broker.replicas().is_changing_logs();
  for (const DirectoryEntry& entry : TRY(disk.list("", no_deadline))) {
    if (was_changing || broker.replicas().is_changing_logs()) break;
    const bool is_log_directory =
        entry.is_directory && entry.name.find_first_of("-~") != std::string::npos;
    if (is_log_directory && !in_use.contains(entry.name))
      leftovers.push_back({"directory", "the directory " + entry.name});
  }
  TRY(list_leftovers_of_quorum(disk, broker.quorum().core().log(), leftovers));
  return leftovers;
}

}  // namespace

void FileMonitor::read_at_rest(Env& env, Broker& broker) {
  if (state_.run.skips(
          state_.spec.cluster.directories.high > 1,
          "leftover files of brokers with two directories, because only the first is searched") ||
      state_.run.skips(
          std::ranges::any_of(state_.scenario.faults, can_fail_removals),
          "leftover files in runs with faults of disks, because a removal may have failed"))
    return;

  // A leftover is reported only if it persists for all of removal_time_max.
  const Time give_up = after(state_.now(), removal_time_max);
  Result<std::vector<Leftover>> leftovers = leftovers_of(env.disk, broker);
  while (leftovers && !leftovers->empty() && state_.now() < give_up &&
         sleep_until(after(env.clock.now(), 100ms))) {
    const std::vector<Leftover> before = *std::move(leftovers);
    leftovers = leftovers_of(env.disk, broker);
    if (leftovers)
      std::erase_if(*leftovers, [&](const Leftover& one) {
        return std::ranges::count(before, one.what, &Leftover::what) == 0;
      });
  }

  if (!leftovers) return;
  state_.run.count(rule_sets::disks);
  if (leftovers->empty() || state_.now() < give_up) return;
  state_.report(
      {{.anomaly = std::string(checkers::anomaly::never_happened),
        .sentence = checkers::say("{} has not removed {}", checkers::part::Node{broker.node_id()},
                                  leftovers->front().what),
        .variant = "leftover-" + leftovers->front().variant}});
}

}  // namespace faultline::harness
