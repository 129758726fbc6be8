#include "cli/node/stray.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <deque>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <span>

#include "base/names/printable.h"
#include "base/text.h"
#include "broker/log/recovery/log_files.h"
#include "broker/protocol/record.h"
#include "broker/replica/folders/log_folders.h"
#include "cli/client/record_printer.h"
#include "cli/common/table.h"
#include "reports/json_text.h"
#include "runtime/asio/real_world.h"
#include "runtime/erase.h"
#include "runtime/read_only_disk.h"
#include "runtime/stray.h"

namespace faultline::cli {
namespace {

constexpr Duration stray_disk_timeout = 10min;

struct FoundStray {
  Disk* disk;
  std::string directory;
  std::string path;  // The path in `directory`.
  bool is_folder = false;

  std::string whole_path() const { return directory + "/" + path; }
  std::string former_name() const {
    return std::string(*former_name_of_stray(path.substr(path.rfind('/') + 1)));
  }
};

Result<bool> is_data_directory(Disk& disk) {
  for (const std::string_view name : {"meta.properties", "meta.copy", "identity", "imported"}) {
    if (TRY(exists(disk, name, no_deadline))) return true;
  }
  return false;
}

/// Strays are in a data directory itself, or in the folder of a log.
Result<> find_strays(Disk& disk, const std::string& directory, std::vector<FoundStray>& found) {
  for (const DirectoryEntry& entry : TRY(disk.list("", no_deadline))) {
    if (former_name_of_stray(entry.name)) {
      found.push_back({&disk, directory, entry.name, entry.is_directory});
    } else if (entry.is_directory && parse_partition_directory(entry.name)) {
      // A running broker may remove the folder at any moment.
      const Result<std::vector<DirectoryEntry>> files = disk.list(entry.name, no_deadline);
      if (!files && files.error() == Errc::not_found) continue;
      for (const DirectoryEntry& file : TRY(files)) {
        if (former_name_of_stray(file.name))
          found.push_back({&disk, directory, entry.name + "/" + file.name, file.is_directory});
      }
    }
  }
  return {};
}

/// Returns the strays that `names` name, by their whole path or by their path in a directory.
Result<std::vector<FoundStray>> select_strays(const std::vector<FoundStray>& all,
                                              const std::vector<std::string>& names) {
  const auto absolute = [](const std::string& path) {
    return std::filesystem::absolute(path).lexically_normal().string();
  };
  // A path in a directory is relative, so the two kinds of key cannot collide.
  std::map<std::string, std::set<std::size_t>> by_name;
  for (std::size_t i = 0; i < all.size(); ++i) {
    by_name[all[i].path].insert(i);
    by_name[absolute(all[i].whole_path())].insert(i);
  }

  std::vector<FoundStray> selected;
  std::set<std::size_t> seen;
  for (std::string name : names) {
    while (name.ends_with('/')) name.pop_back();
    std::set<std::size_t> named = by_name[name];
    named.insert_range(by_name[absolute(name)]);
    if (named.size() != 1) {
      return Error(
          Errc::invalid_argument,
          fmt::format("{} '{}'; `faultline stray list` prints their paths",
                      named.empty() ? "there is no stray named" : "several strays are named",
                      name));
    }
    if (seen.insert(*named.begin()).second) selected.push_back(all[*named.begin()]);
  }
  return selected;
}

Result<> list_strays(Env& env, const StrayOptions& options, const std::vector<FoundStray>& strays) {
  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  Table table({"STRAY", "WAS", "BYTES", "TOPIC ID"});
  for (const FoundStray& one : strays) {
    const std::uint64_t bytes = TRY(bytes_below(*one.disk, one.path, no_deadline));
    const Result<LogFolder> folder =
        LogFolder::read(*one.disk, {env.clock, stray_disk_timeout}, one.path);
    const std::string id = folder && folder->topic_id ? to_string(*folder->topic_id) : "";
    table.add({one.whole_path(), one.former_name(), std::to_string(bytes), id.empty() ? "-" : id});
    list.push_back(
        {{"path", one.whole_path()},
         {"was", one.former_name()},
         {"bytes", bytes},
         {"topic_id", id.empty() ? nlohmann::ordered_json() : nlohmann::ordered_json(id)}});
  }

  if (options.json) {
    fmt::print("{}\n", reports::json_text({{"strays", std::move(list)}}, 2));
  } else if (strays.empty()) {
    fmt::print("There is no stray in {}.\n", options.data);
  } else {
    table.print();
    fmt::print(
        "\nBefore you run `faultline stray remove`, see in docs/guides/servers/recover.md how to "
        "get "
        "the "
        "records back.\nTo read one:\nfaultline stray print --data {} {}\n",
        shell_word(options.data), shell_word(strays.back().whole_path()));
  }
  return {};
}

/// Prints the records from the offset `start` on, up to the first batch that fails its check.
Result<> print_segment(Env& env, Disk& disk, const std::string& path, std::int64_t start,
                       const TopicPartition& partition, const RecordPrinter& printer) {
  const std::unique_ptr<File> file = TRY(disk.open(path, OpenMode::read, no_deadline));
  BatchWalker walker(*file, {env.clock, stray_disk_timeout}, 0, TRY(file->size()));
  while (const std::optional<BatchHeader> header =
             TRY(walker.next(BatchWalker::Depth::checksums))) {
    if (header->control) continue;
    const protocol::BatchView batch = TRY(protocol::BatchView::parse(walker.batch()));
    for (const protocol::Record& stored : TRY(protocol::read_records(batch))) {
      if (stored.offset < start) continue;
      client::ConsumerRecord record;
      record.partition = partition;
      record.offset = stored.offset;
      record.timestamp_ms = stored.timestamp;
      record.leader_epoch = header->leader_epoch;
      record.key = stored.key;
      record.value = stored.value;
      for (const protocol::RecordHeader& one : stored.headers)
        record.headers.push_back({one.key, one.value});
      printer.print(record);
    }
  }
  return {};
}

/// Returns whether every segment could be read to its end.
Result<bool> print_stray(Env& env, const FoundStray& stray, const RecordPrinter& printer) {
  std::vector<std::string> segments;
  std::int64_t start = 0;
  if (stray.is_folder) {
    const LogFiles files =
        TRY(LogFiles::read(*stray.disk, {env.clock, stray_disk_timeout}, stray.path, std::nullopt));
    start = files.checkpoint.log_start;
    for (const LogFiles::SegmentFile& segment : files.segments)
      segments.push_back(stray.path + "/" + segment.text());
    for (const std::string& name : files.names) {
      if (SegmentName::parse(former_name_of_stray(name).value_or("")))
        segments.push_back(stray.path + "/" + name);
    }
  } else if (SegmentName::parse(stray.former_name())) {
    segments.push_back(stray.path);
  }
  if (segments.empty())
    fmt::print(stderr, "faultline stray: {} has no segment with records\n", stray.whole_path());

  const TopicPartition partition =
      parse_partition_directory(stray.is_folder ? stray.former_name()
                                                : std::string(parent_path(stray.path)))
          .value_or(TopicPartition{});
  bool is_whole = true;
  for (const std::string& segment : segments) {
    const Result<> printed = print_segment(env, *stray.disk, segment, start, partition, printer);
    if (printed) continue;
    is_whole = false;
    fmt::print(stderr, "faultline stray: the rest of {}/{} is skipped: {}\n", stray.directory,
               segment, to_string(printed.error()));
  }
  return is_whole;
}

/// Removes strays of one folder, with one sync. Also after an error, it prints what is gone.
Result<> remove_neighbours(Env& env, std::span<const FoundStray> strays) {
  Disk& disk = *strays.front().disk;
  std::string removed;
  Result<> erased = [&]() -> Result<> {
    for (const FoundStray& one : strays) {
      const std::uint64_t bytes = TRY(bytes_below(disk, one.path, no_deadline));
      TRY(Eraser{disk, env.trace, no_deadline}.remove_all(one.path, EraseCause::operator_order));
      removed += fmt::format("removed {} ({} bytes)\n", one.whole_path(), bytes);
    }
    return {};
  }();
  TRY(disk.sync_dir(parent_path(strays.front().path), no_deadline));
  fmt::print("{}", removed);
  return erased;
}

Result<> remove_strays(Env& env, const std::vector<FoundStray>& strays) {
  std::map<std::string, std::vector<FoundStray>> by_folder;
  for (const FoundStray& one : strays)
    by_folder[std::string(parent_path(one.whole_path()))].push_back(one);
  for (const auto& [folder, neighbours] : by_folder) TRY(remove_neighbours(env, neighbours));
  if (strays.empty()) fmt::print("There is no stray to remove.\n");
  return {};
}

Result<ExitCode> act_on_strays(StrayOptions::Action action, const StrayOptions& options,
                               RealWorld& world, Env& env) {
  using Action = StrayOptions::Action;
  std::deque<ReadOnlyDisk> read_only;
  std::vector<FoundStray> strays;
  for (std::string_view directory : list_items(options.data)) {
    while (directory.size() > 1 && directory.ends_with('/')) directory.remove_suffix(1);
    // Opening a disk would create a directory that is missing.
    if (std::error_code ignored; !std::filesystem::is_directory(directory, ignored))
      return Error(Errc::invalid_argument, fmt::format("--data: {} is not a directory", directory));
    Disk* disk = TRY(world.open_disk(std::string(directory)));
    if (action != Action::remove) disk = &read_only.emplace_back(*disk);
    const std::size_t before = strays.size();
    TRY(find_strays(*disk, std::string(directory), strays));
    if (strays.size() == before && !TRY(is_data_directory(*disk)))
      return Error(Errc::invalid_argument,
                   fmt::format("--data: {} is not a server's data directory", directory));
  }

  if (action == Action::list) {
    TRY(list_strays(env, options, strays));
    return strays.empty() ? ExitCode::ok : ExitCode::failed;
  }
  if (options.all == !options.names.empty())
    return Error(Errc::invalid_argument, "name the strays to remove, or pass --all");
  if (!options.all) strays = TRY(select_strays(strays, options.names));
  if (action == Action::remove) {
    TRY(remove_strays(env, strays));
    return ExitCode::ok;
  }

  const RecordPrinter printer = TRY(RecordPrinter::of(options.format));
  bool is_whole = true;
  for (const FoundStray& one : strays) is_whole = TRY(print_stray(env, one, printer)) && is_whole;
  if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0)
    return Error(Errc::io_error, "cannot write to stdout");
  return is_whole ? ExitCode::ok : ExitCode::failed;
}

}  // namespace

ExitCode stray(StrayOptions::Action action, const StrayOptions& options) {
  const Result<std::unique_ptr<RealWorld>> world =
      RealWorld::open({.data_directory = {}, .trace_level = TraceLevel::error, .trace_file = {}});
  Result<ExitCode> done = world.error();
  if (world) (*world)->run([&](Env& env) { done = act_on_strays(action, options, **world, env); });
  if (done) return *done;

  const bool is_usage = done.error() == Errc::invalid_argument;
  fmt::print(stderr, "faultline stray: {}\n",
             is_usage ? done.error().detail : to_string(done.error()));
  return is_usage ? ExitCode::usage : ExitCode::internal;
}

}  // namespace faultline::cli
