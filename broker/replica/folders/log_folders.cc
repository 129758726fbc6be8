#include "broker/replica/folders/log_folders.h"

#include <algorithm>
#include <charconv>

#include "broker/catalog/counters.h"
#include "broker/log/recovery/log_files.h"
#include "broker/metadata/topic_name.h"
#include "codec/text_checkpoint.h"
#include "runtime/erase.h"
#include "runtime/small_files.h"
#include "runtime/stray.h"

namespace faultline {
namespace {

constexpr TracePoint link_removed{"node.link_removed", TraceLevel::warning};

constexpr std::string_view topic_id_key = "topic-id";
constexpr std::string_view deleted_prefix = "deleted~";  // No topic name contains a '~'.
constexpr std::size_t partition_file_bytes_max = 64 * 1024;

Result<Uuid> decode_partition_metadata(Bytes bytes) {
  const codec::CheckpointLines lines = TRY(codec::open_checkpoint(bytes));
  if (lines.size() != 1 || lines[0].key != topic_id_key)
    return Error(Errc::corrupt, "expected one topic-id");
  Result<Uuid> id = parse_uuid(lines[0].value);
  if (!id || id->is_zero()) return Error(Errc::corrupt, "not a topic id: " + lines[0].value);
  return id;
}

/// Returns the id that follows `prefix`, if that is all of `name` and is written as a broker would.
std::optional<Uuid> id_after(std::string_view prefix, std::string_view name) {
  if (!name.starts_with(prefix)) return std::nullopt;
  name.remove_prefix(prefix.size());
  const Result<Uuid> id = parse_uuid(name);
  return id && to_string(*id) == name ? std::optional(*id) : std::nullopt;
}

std::optional<Uuid> topic_id_in(std::string_view name) {
  return id_after("partition.metadata.", name);
}

bool is_brokers_file(const DirectoryEntry& entry) {
  return !entry.is_directory && !former_name_of_stray(entry.name) &&
         (is_name_of_log_file(entry.name) || entry.name == partition_file ||
          entry.name == "partition.metadata.tmp" || topic_id_in(entry.name));
}

}  // namespace

std::optional<TopicPartition> parse_partition_directory(std::string_view directory) {
  const std::size_t dash = directory.rfind('-');
  if (dash == std::string_view::npos) return std::nullopt;

  TopicPartition name;
  name.topic = directory.substr(0, dash);
  const std::string_view digits = directory.substr(dash + 1);
  const auto [end, error] =
      std::from_chars(digits.data(), digits.data() + digits.size(), name.partition);
  const bool whole = error == std::errc() && end == digits.data() + digits.size();
  if (!whole || to_string(name) != directory || !metadata::check_topic_name(name.topic))
    return std::nullopt;
  return name;
}

std::string name_of_deleted_folder(const Uuid& id) {
  return std::string(deleted_prefix) + to_string(id);
}

bool is_name_of_deleted_folder(std::string_view name) {
  return id_after(deleted_prefix, name).has_value();
}

Result<LogFolder> LogFolder::read(Disk& disk, DiskTimeout timeout, std::string path) {
  LogFolder folder;
  folder.files = TRY(disk.list(path, timeout.deadline()));
  folder.path = std::move(path);
  for (const DirectoryEntry& entry : folder.files) {
    if (const std::optional<Uuid> id = topic_id_in(entry.name)) folder.topic_id = id;
  }

  const Result<Slice> bytes =
      read_with_retries(disk, timeout.clock, folder.path + "/" + std::string(partition_file),
                        partition_file_bytes_max, timeout.duration);
  const Result<Uuid> written = bytes ? decode_partition_metadata(*bytes) : bytes.error();
  if (written) {
    if (!folder.topic_id)
      folder.lost_id_copy = Error(Errc::not_found, "the file named after the id");
    folder.topic_id = *written;
    return folder;
  }
  // A read that fails may succeed later, so it does not show that the only copy is lost.
  if (!content_is_lost(written.error()) || (!folder.topic_id && written.error() == Errc::io_error))
    return written.error();
  folder.lost_id_copy = written.error();
  return folder;
}

bool LogFolder::has_checkpoint() const {
  return std::ranges::find(files, checkpoint_file, &DirectoryEntry::name) != files.end();
}

bool LogFolder::has_log() const {
  const auto is_segment = [](const DirectoryEntry& file) { return is_name_of_records(file.name); };
  return has_checkpoint() || std::ranges::any_of(files, is_segment);
}

Result<bool> LogFolder::is_blank(Disk& disk, DiskTimeout timeout) const {
  for (const DirectoryEntry& entry : files) {
    if (entry.is_link || !is_brokers_file(entry)) return false;
    if (!is_name_of_records(entry.name)) continue;
    const std::unique_ptr<File> segment =
        TRY(disk.open(path + "/" + entry.name, OpenMode::read, timeout.deadline()));
    if (TRY(segment->size()) > 0) return false;
  }
  if (!has_checkpoint()) return true;

  // A log whose records have all expired still holds its end offset.
  const std::optional<Slice> saved =
      TRY(read_log_file(disk, timeout, path + "/" + std::string(checkpoint_file)));
  const Result<LogCheckpoint> checkpoint = LogCheckpoint::decode(saved.value_or(Slice()));
  return checkpoint && checkpoint->recovery_point == first_value<std::int64_t>(counters::offset, 0);
}

Result<> write_topic_id(Disk& disk, const std::string& folder, const Uuid& topic_id,
                        Time deadline) {
  const std::string path = folder + "/" + std::string(partition_file);
  TRY(disk.open(path + "." + to_string(topic_id), OpenMode::create, deadline));
  const std::string line = std::string(topic_id_key) + " " + to_string(topic_id) + "\n";
  return replace_file(disk, path, codec::seal_checkpoint(line), deadline);
}

// There is no deadline, because a large log can take a minute.
Result<> remove_log_folder(Disk& disk, Trace& trace, const std::string& folder) {
  const Eraser eraser{disk, trace, no_deadline};
  // This succeeds only if the folder is a link.
  Result<> unlinked = eraser.remove(folder, EraseCause::own_file);
  if (unlinked) {
    trace.emit(link_removed, {{"path", folder},
                              {"why", "the folder of a removed log was a symbolic link"},
                              {"fix", "remove the link's target yourself to free its space"}});
  }
  if (unlinked || unlinked.error() != Errc::invalid_argument) return unlinked;

  for (const DirectoryEntry& entry : TRY(disk.list(folder, no_deadline))) {
    if (entry.is_link || is_brokers_file(entry))
      TRY(eraser.remove(folder + "/" + entry.name, EraseCause::own_file));
  }
  return remove_empty_directory(disk, folder, no_deadline);
}

}  // namespace faultline
