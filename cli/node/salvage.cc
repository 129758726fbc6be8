#include "cli/node/salvage.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <deque>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "base/names/printable.h"
#include "base/sort.h"
#include "base/text.h"
#include "broker/config/broker_config.h"
#include "broker/config/data_directories.h"
#include "broker/metadata/topic_name.h"
#include "broker/node/format.h"
#include "broker/replica/repair/salvage.h"
#include "cli/node/data_paths.h"
#include "quorum/store/directory_owner.h"
#include "runtime/asio/real_world.h"
#include "runtime/read_only_disk.h"
#include "runtime/stray.h"

namespace faultline::cli {
namespace {

using DamageReports = std::vector<LogDamageReport>;

/// If a log's directory is missing, its name is unknown, so the topic id is used instead.
std::string log_name(const LogDamageReport& log) {
  return log.name.empty() ? fmt::format("id:{}-{}", to_string(log.id.topic_id), log.id.partition)
                          : log.name;
}

std::string_view consequence_of(const LogDamageReport& log) {
  if (log.name.empty()) return "The directory is gone. The partition begins again at offset 0.";
  if (log.lost.empty()) return "No record is given up.";
  if (log.name.starts_with(std::string(metadata::offsets_topic) + "-")) {
    return "These records are offsets and members of groups. Unless a later record has replaced "
           "one, its group goes back to the\n"
           "  offset that it had committed before, and reads records again.";
  }
  if (log.name.starts_with(std::string(metadata::transactions_topic) + "-")) {
    return "These records are states of transactions. Unless a later record has replaced one, its "
           "transaction may stay open:\n"
           "  see `faultline transaction --help`.";
  }
  return "Consumers will skip these offsets. If the marker of a transaction is among them, see "
         "`faultline transaction --help`.";
}

void print_damage(const LogDamageReport& log) {
  fmt::print("{}\n", log_name(log));
  for (const LogDamageReport::Offsets& lost : log.lost) {
    const std::int64_t count = lost.end - lost.begin;
    const std::string offsets = count == 1
                                    ? fmt::format("offset {}", lost.begin)
                                    : fmt::format("offsets {} to {}", lost.begin, lost.end - 1);
    fmt::print("  {}: at most {} record{}{}{}\n", offsets, count, count == 1 ? "" : "s",
               lost.file.empty() ? "" : " in " + lost.file,
               lost.ends_log ? ", at the end of the log" : "");
  }
  if (log.lost_checkpoint)
    fmt::print(
        "  the checkpoint: records that were deleted from the first segment may come back\n");
  fmt::print("  {}\n", consequence_of(log));
}

void print_damage_as_json(const DamageReports& logs, bool given_up) {
  nlohmann::json list = nlohmann::json::array();
  for (const LogDamageReport& log : logs) {
    nlohmann::json lost = nlohmann::json::array();
    for (const LogDamageReport::Offsets& offsets : log.lost)
      lost.push_back({{"begin", offsets.begin}, {"end", offsets.end}, {"file", offsets.file}});
    list.push_back({{"log", log_name(log)},
                    {"lost", std::move(lost)},
                    {"lost_checkpoint", log.lost_checkpoint}});
  }
  fmt::print("{}\n", nlohmann::json{{"damaged", std::move(list)}, {"given_up", given_up}}.dump(2));
}

/// The paths in the data directories by their names, and those of strays by their former names.
struct FoldersByName {
  std::map<std::string, std::vector<std::string>> present;
  std::map<std::string, std::vector<std::string>> former;
};

FoldersByName folders_in(const std::string& data) {
  FoldersByName folders;
  for (const std::string_view directory : list_items(data)) {
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(directory, ignored)) {
      const std::string name = entry.path().filename();
      const std::optional<std::string_view> former = former_name_of_stray(name);
      (former ? folders.former[std::string(*former)] : folders.present[name])
          .push_back(entry.path());
    }
  }
  return folders;
}

/// Names the copies of a log that the broker has set aside, or will set aside at its next start.
void print_copies(FoldersByName& all, const std::string& log) {
  std::vector<std::string> folders = all.present[log];
  folders.append_range(all.former[std::string(name_in_stray(log))]);
  if (folders.size() < 2) return;
  sort_range(folders);
  fmt::print(
      "  Several folders have this log's name: {}.\n"
      "  If another one is intact, move the damaged one away instead: see "
      "docs/guides/servers/recover.md.\n",
      fmt::join(folders, ", "));
}

void list_damage(const SalvageOptions& options, const DamageReports& logs) {
  if (options.json) return print_damage_as_json(logs, false);
  if (logs.empty()) return fmt::print("No log in {} is damaged.\n", options.data);
  fmt::print("{} damaged. Nothing was changed.\n\n",
             logs.size() == 1 ? "1 log is" : fmt::format("{} logs are", logs.size()));
  std::string names;
  FoldersByName folders = folders_in(options.data);
  for (const LogDamageReport& log : logs) {
    print_damage(log);
    print_copies(folders, log.name);
    names += " " + shell_word(log_name(log));
  }
  fmt::print(
      "\nIf another replica has these records, start both brokers instead: the log is repaired "
      "from it.\n"
      "To give them up and keep all others:\nfaultline salvage --data {} --give-up{}\n",
      shell_word(options.data), names);
}

Result<> give_up(const SalvageOptions& options, PartitionDirectories& directories,
                 DamageReports logs) {
  std::set<std::string> damaged;
  for (const LogDamageReport& log : logs) damaged.insert(log_name(log));
  for (const std::string& name : options.give_up) {
    if (!damaged.contains(name))
      return Error(Errc::invalid_argument,
                   "--give-up: there is no damaged log named '" + name + "'; nothing was changed");
  }

  const std::set<std::string> chosen(options.give_up.begin(), options.give_up.end());
  std::erase_if(logs, [&](const LogDamageReport& log) { return !chosen.contains(log_name(log)); });
  for (const LogDamageReport& log : logs) {
    if (!options.json) print_damage(log);
    TRY(salvage_log(directories, log));
  }

  if (options.json) {
    print_damage_as_json(logs, true);
  } else {
    fmt::print("\nThese records are given up. The broker can be started.\n");
  }
  return {};
}

Result<ExitCode> salvage_directory(const SalvageOptions& options, Env& env,
                                   const std::vector<FurtherDisk>& disks) {
  BrokerConfig config;
  TRY(quorum::check_directory_owner(env.disk, env.clock, quorum::ServerKind::broker,
                                    std::chrono::milliseconds(config.disk_timeout_ms)));
  FurtherDirectories further(env, config);
  const std::unique_ptr<DataDirectory> first = TRY(
      DataDirectory::open(env, std::nullopt, std::chrono::milliseconds(config.disk_timeout_ms)));
  if (!first->holds_metadata())
    return Error(Errc::invalid_argument,
                 "--data: name all data directories, the metadata directory first");
  config.node_id = first->node_id();
  TRY(further.open(disks));
  TRY(further.attach_to(*first));

  PartitionDirectories& directories = first->partitions();
  const DamageReports logs = TRY(find_damaged_logs(directories));
  if (options.give_up.empty()) {
    list_damage(options, logs);
    return logs.empty() ? ExitCode::ok : ExitCode::failed;
  }
  TRY(give_up(options, directories, logs));
  return ExitCode::ok;
}

}  // namespace

ExitCode salvage(const SalvageOptions& options) {
  const auto fail = [](const std::string& message, ExitCode code) {
    fmt::print(stderr, "faultline salvage: {}\n", message);
    return code;
  };

  BrokerConfig named;
  named.log_dirs = options.data;
  const std::vector<std::string> paths = data_directories(named);
  for (const std::filesystem::path data : paths) {
    if (!std::filesystem::exists(data / meta_file) &&
        !std::filesystem::exists(data / meta_copy_file))
      return fail(fmt::format("{} is not a data directory: it has no {}", data.string(), meta_file),
                  ExitCode::usage);
  }

  const Result<std::unique_ptr<RealWorld>> world = RealWorld::open(
      {.data_directory = paths.front(), .trace_level = TraceLevel::error, .trace_file = {}});
  if (!world) return fail(to_string(world.error()), ExitCode::internal);

  Result<ExitCode> done = ExitCode::ok;
  (*world)->run([&](Env& env) {
    std::vector<FurtherDisk> disks = open_further_disks(**world, paths);
    if (!options.give_up.empty()) {
      done = salvage_directory(options, env, disks);
      return;
    }

    std::deque<ReadOnlyDisk> read_only;
    for (FurtherDisk& further : disks) {
      if (further.disk) further.disk = static_cast<Disk*>(&read_only.emplace_back(**further.disk));
    }
    Env reader = read_only.emplace_back(env.disk).in(env);
    done = salvage_directory(options, reader, disks);
  });
  if (done) return *done;
  if (done.error() == Errc::locked)
    return fail("a broker runs on " + options.data + "; stop it first", ExitCode::usage);
  if (done.error() == Errc::invalid_argument) return fail(done.error().detail, ExitCode::usage);
  return fail(to_string(done.error()), ExitCode::internal);
}

}  // namespace faultline::cli
