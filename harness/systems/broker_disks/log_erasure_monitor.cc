#include "harness/systems/broker_disks/log_erasure_monitor.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/coordinator/group/records.h"
#include "broker/log/trace_points.h"
#include "broker/metadata/topic_name.h"
#include "broker/node/broker.h"
#include "broker/protocol/record.h"
#include "broker/replica/trace_points.h"

namespace faultline::harness {
namespace {

constexpr checkers::RuleSet deletions_examined{"deleted topics whose files were looked for",
                                               {checkers::anomaly::space_not_freed}};

std::string_view name_in(std::string_view path) { return path.substr(path.rfind('/') + 1); }

std::string path_in(std::string_view folder, std::string_view name) {
  return folder.empty() ? std::string(name) : fmt::format("{}/{}", folder, name);
}

/// The batches with which a file begins, as far as they are intact and follow each other.
struct IntactBatches {
  std::vector<BatchHeader> headers;
  std::size_t bytes = 0;
};

/// The checksum of a batch covers neither its offset nor its leader epoch, so the caller passes the
/// positions at which the disk has flipped a bit.
IntactBatches intact_batches(const Slice& file, std::span<const std::uint64_t> flipped = {}) {
  IntactBatches intact;
  for (;;) {
    const Bytes rest = file.bytes().subspan(intact.bytes);
    const Result<BatchHeader> header = read_batch_header(rest);
    if (!header || header->bytes > rest.size()) return intact;
    if (!batch_checksum_matches(rest.first(header->bytes))) return intact;
    const BatchHeader* before = intact.headers.empty() ? nullptr : &intact.headers.back();
    if (before != nullptr && header->base_offset != before->next_offset()) return intact;
    if (before != nullptr && header->leader_epoch < before->leader_epoch) return intact;
    const auto is_inside = [&](std::uint64_t at) {
      return at >= intact.bytes && at < intact.bytes + header->bytes;
    };
    if (std::ranges::any_of(flipped, is_inside)) return intact;
    intact.headers.push_back(*header);
    intact.bytes += header->bytes;
  }
}

/// The checksum of a batch does not cover its offset. So the offset of a file's first batch is
/// intact only if the file's name or the next batch confirms it.
bool has_damaged_offset(std::string_view path, const std::vector<BatchHeader>& batches) {
  const std::optional<SegmentName> segment = SegmentName::parse(name_in(path));
  if (!segment || batches.size() != 1) return false;
  const std::int64_t offset = batches.front().base_offset;
  const bool is_compacted = segment->next_offset != 0;
  return is_compacted ? offset < segment->base_offset || offset >= segment->next_offset
                      : offset != segment->base_offset;
}

template <class Event>
std::optional<Event> read(const sim::TraceEvent& traced) {
  return read_event<Event>(traced.point, traced.fields);
}

}  // namespace

LogErasureMonitor::LogErasureMonitor(Run& run, ErasureMonitor& erasures)
    : run_(run), erasures_(erasures) {
  erasures.set_further_check(std::bind_front(&LogErasureMonitor::check, this));
  run.world.on_points(
      {&CutOrdered::point, &LogStartRaised::point, &BeganLeading::point, &trace_log_opened},
      std::bind_front(&LogErasureMonitor::note, this));
}

void LogErasureMonitor::note(const sim::TraceEvent& traced) {
  if (const auto raised = read<LogStartRaised>(traced)) {
    std::int64_t& start = log_starts_[std::string(raised->directory)];
    start = std::max(start, raised->log_start);
  } else if (const auto began = read<BeganLeading>(traced)) {
    leaders_[std::string(began->partition)].insert(traced.node);
  } else if (const auto order = read<CutOrdered>(traced)) {
    const std::string name(order->directory);
    // A repair may give up a whole log only for the copy of another broker.
    const std::set<sim::NodeId>& leaders = leaders_[name];
    const bool has_other_leader = leaders.size() > leaders.count(traced.node);
    Cut& cut = cuts_[{traced.node, name}];
    cut.from = std::min(cut.from, order->from);
    cut.drops_log = order->cause == CutOrdered::repair && order->from == 0 && has_other_leader;
  } else {
    cuts_.erase({traced.node, std::string(traced.fields.front().text)});
  }
}

void LogErasureMonitor::note_opened(sim::NodeId node, Broker& broker) {
  erasures_.note_opened(node);
  broker_ids_[node] = broker.node_id();
  broker.metadata().on_records([this, &broker](const std::vector<metadata::Record>& records) {
    for (const metadata::Record& record : records) {
      if (const auto* topic = std::get_if<metadata::TopicRecord>(&record))
        topic_names_[topic->topic_id] = topic->name;
      const auto* removal = std::get_if<metadata::RemoveTopicRecord>(&record);
      if (removal != nullptr && deleted_.insert(removal->topic_id).second)
        to_free_.insert(removal->topic_id);

      const auto* next = std::get_if<metadata::PartitionRecord>(&record);
      const metadata::PartitionRecord* before =
          next == nullptr ? nullptr : broker.image().partition(next->topic_id, next->partition);
      if (before == nullptr) continue;
      for (const std::int32_t replica : before->replicas) {
        if (!metadata::contains(next->replicas, replica))
          moved_away_.emplace(replica, next->topic_id, next->partition);
      }
    }
  });
}

std::optional<Uuid> LogErasureMonitor::topic_id_of(sim::NodeId node,
                                                   std::string_view folder) const {
  constexpr std::string_view prefix = "partition.metadata.";
  for (const DirectoryEntry& entry : run_.world.peek_directory(node, folder)) {
    if (!entry.name.starts_with(prefix)) continue;
    if (const Result<Uuid> id = parse_uuid(entry.name.substr(prefix.size()))) return *id;
  }
  // The operator may have removed the file whose name is the id.
  const Slice file = run_.world.peek(node, path_in(folder, "partition.metadata")).value_or(Slice());
  for (const auto& [id, name] : topic_names_) {
    if (as_text(file).find(to_string(id)) != std::string_view::npos) return id;
  }
  return std::nullopt;
}

/// The cause covers only the folder with the partition's name, and no copy under another name.
bool LogErasureMonitor::may_remove_log(sim::NodeId node, std::string_view folder) const {
  const std::optional<TopicPartition> name = parse_partition_directory(name_in(folder));
  const std::optional<Uuid> id = name ? topic_id_of(node, folder) : std::nullopt;
  if (!id || !topic_names_.contains(*id) || topic_names_.at(*id) != name->topic) return false;
  const auto cut = cuts_.find({node, to_string(*name)});
  return deleted_.contains(*id) || (cut != cuts_.end() && cut->second.drops_log) ||
         (broker_ids_.contains(node) &&
          moved_away_.contains({broker_ids_.at(node), *id, name->partition}));
}

// A process may end between the save of a checkpoint and its trace event, and a fault may destroy
// the checkpoint. So both count.
std::int64_t LogErasureMonitor::log_start_of(sim::NodeId node, std::string_view folder) const {
  const auto traced = log_starts_.find(name_in(folder));
  const Result<LogCheckpoint> saved = LogCheckpoint::decode(
      run_.world.peek(node, path_in(folder, checkpoint_file)).value_or(Slice()));
  return std::max(traced == log_starts_.end() ? 0 : traced->second, saved ? saved->log_start : 0);
}

/// Returns the offset of the first batch after `kept_bytes` whose erasure has no cause. The file
/// `successor` is about to replace the file at `path`.
std::optional<std::int64_t> LogErasureMonitor::first_unexplained(sim::NodeId node,
                                                                 std::string_view path,
                                                                 std::uint64_t kept_bytes,
                                                                 std::string_view successor) const {
  const std::optional<Slice> file = run_.world.peek(node, path);
  // Most erased files are checkpoints, which begin with no batch.
  if (!file || !read_batch_header(file->bytes())) return std::nullopt;
  std::vector<BatchHeader> batches =
      intact_batches(*file, run_.world.file_state(node, path)->flipped_bytes).headers;
  if (batches.empty()) return std::nullopt;
  if (run_.skips(has_damaged_offset(path, batches),
                 "erasures of a single batch with a damaged offset, because it is not intact"))
    return std::nullopt;

  const std::string_view folder = parent_path(path);
  const std::int64_t log_start = log_start_of(node, folder);
  const auto cut = cuts_.find({node, std::string(name_in(folder))});
  const std::int64_t cut_from = cut == cuts_.end() ? INT64_MAX : cut->second.from;
  std::uint64_t position = 0;
  std::erase_if(batches, [&](const BatchHeader& batch) {
    position += batch.bytes;
    return position <= kept_bytes || batch.next_offset() <= log_start ||
           batch.next_offset() > cut_from;
  });

  for (const DirectoryEntry& entry : run_.world.peek_directory(node, folder)) {
    if (batches.empty()) break;
    const std::string other = path_in(folder, entry.name);
    const std::optional<SegmentName> segment = SegmentName::parse(entry.name);
    if (other == path || (!segment && other != successor)) continue;

    // The name of a compacted segment gives its offsets, because it lacks some of their records.
    std::int64_t begin = segment ? segment->base_offset : 0;
    std::int64_t end = segment ? segment->next_offset : 0;
    if (end == 0) {
      const Slice content = run_.world.peek(node, other).value_or(Slice());
      const IntactBatches intact = intact_batches(content);
      const bool is_earlier = segment && begin < batches.front().base_offset;
      const sim::FileState state = run_.world.file_state(node, other).value_or(sim::FileState());
      if (run_.skips(is_earlier && (intact.bytes < content.size() || !state.flipped_bytes.empty()),
                     "erasures after a damaged segment, because a log ends at its first damage"))
        return std::nullopt;
      if (intact.headers.empty()) continue;
      begin = intact.headers.front().base_offset;
      end = intact.headers.back().next_offset();
    }
    std::erase_if(batches, [&](const BatchHeader& batch) {
      return batch.next_offset() > begin && batch.next_offset() <= end;
    });
  }
  return batches.empty() ? std::nullopt : std::optional(batches.front().base_offset);
}

void LogErasureMonitor::check(sim::NodeId node, const sim::Erasure& erasure) {
  const bool renames = erasure.kind == sim::Erasure::Kind::rename;
  if (renames) {
    const bool is_released = erasure.target.ends_with(deleted_suffix)
                                 ? !first_unexplained(node, erasure.path, 0, {})
                                 : may_remove_log(node, erasure.path);
    if (is_released) released_.emplace(erasure.target);
  }

  const std::string_view path = erased_path(erasure);
  // A draft is a copy of data that are elsewhere.
  if (path.ends_with(draft_suffix)) return;
  if (released_.contains(path) || released_.contains(parent_path(path))) return;
  const std::optional<std::int64_t> offset = first_unexplained(
      node, path, erasure.kept_bytes, renames ? erasure.path : std::string_view());
  if (!offset || may_remove_log(node, parent_path(path))) return;

  const auto topic = topic_names_.find(topic_id_of(node, parent_path(path)).value_or(Uuid()));
  erasures_.report(
      node, "records",
      fmt::format("records{} from offset {} on, in {}, without a deletion, a move or another cause",
                  topic == topic_names_.end() ? "" : " of topic " + topic->second, *offset, path));
}

std::optional<std::string> LogErasureMonitor::unfreed_folder(const Disks& broker) const {
  if (to_free_.empty()) return std::nullopt;
  for (const std::string& root : broker.roots) {
    for (const DirectoryEntry& entry : run_.world.peek_directory(broker.node, root)) {
      std::string folder = path_in(root, entry.name);
      const std::optional<Uuid> id = topic_id_of(broker.node, folder);
      if (id && to_free_.contains(*id)) return folder;
    }
  }
  return std::nullopt;
}

void LogErasureMonitor::check_freed(const std::vector<Disks>& brokers, Time deadline) {
  const auto is_freed = [this](const Disks& broker) { return !unfreed_folder(broker); };
  if (!std::ranges::all_of(brokers, is_freed))
    run_.wait_until([&] { return std::ranges::all_of(brokers, is_freed); }, deadline);
  report_unfreed(brokers);
}

void LogErasureMonitor::report_unfreed(const std::vector<Disks>& brokers) {
  if (!to_free_.empty()) run_.count(deletions_examined, to_free_.size() * brokers.size());
  for (const Disks& broker : brokers) {
    const std::optional<std::string> folder = unfreed_folder(broker);
    if (!folder) continue;
    run_.report({.anomaly = std::string(checkers::anomaly::space_not_freed),
                 .sentence = fmt::format("{} still has the folder {} of a deleted topic",
                                         run_.world.name_of(broker.node), *folder)});
  }
}

void LogErasureMonitor::check_offsets(sim::NodeId node) {
  std::vector<std::string> folders{""};
  for (std::size_t i = 0; i < folders.size(); ++i) {
    std::map<group::Key, Uuid> topics;
    const bool has_offsets = name_in(folders[i]).starts_with(metadata::offsets_topic);
    for (const DirectoryEntry& entry : run_.world.peek_directory(node, folders[i])) {
      const std::string path = path_in(folders[i], entry.name);
      if (entry.is_directory) folders.push_back(path);
      if (!has_offsets || entry.is_directory || !SegmentName::parse(entry.name)) continue;

      const Slice file = *run_.world.peek(node, path);
      protocol::BatchIterator batches(file.part(0, intact_batches(file).bytes));
      while (const std::optional<protocol::BatchView> batch = *batches.next()) {
        for (const protocol::Record& logged : *protocol::read_records(*batch)) {
          if (!logged.key) continue;
          coordinator::LoggedRecord raw{logged.key->bytes(), {}};
          if (logged.value) raw.value = logged.value->bytes();
          if (!logged.headers.empty()) raw.header = logged.headers.front().value->bytes();
          const Result<group::Record> record = group::decode(raw);
          if (!record || record->key.type != group::RecordType::offset) continue;

          const group::Key& key = record->key;
          if (record->value) {
            topics[key] = std::get<group::OffsetValue>(*record->value).topic_id;
          } else if (topics.contains(key) && !deleted_.contains(topics.at(key))) {
            return erasures_.report(
                node, "offsets",
                fmt::format("the offset of group {} for {}-{}, although the topic was not deleted",
                            key.group, key.name, key.partition));
          }
        }
      }
    }
  }
}

}  // namespace faultline::harness
