#include "cli/zookeeper/import.h"

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>

#include "base/text.h"
#include "cli/node/key_file.h"
#include "cli/node/server_process.h"
#include "reports/json_text.h"
#include "zookeeper/server/directory.h"
#include "zookeeper/tree/import.h"

namespace faultline::cli {
namespace {

using FilesByZxid = std::map<zookeeper::Zxid, std::string>;

/// Returns the files named PREFIX.ZXID in the directory, or in its subdirectory version-2.
Result<FilesByZxid> apache_files(std::filesystem::path directory, std::string_view prefix) {
  std::error_code error;
  if (std::filesystem::is_directory(directory / "version-2", error)) directory /= "version-2";

  FilesByZxid files;
  for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
       entry.increment(error)) {
    const std::string name = entry->path().filename().string();
    if (!name.starts_with(prefix)) continue;
    if (const auto zxid = integer_value<zookeeper::Zxid>(
            name.substr(prefix.size(), name.find('.', prefix.size()) - prefix.size()), 16))
      files[*zxid] = entry->path().string();
  }
  if (error) return Error(Errc::not_found, directory.string() + ": " + error.message());
  return files;
}

/// Loads the newest readable snapshot, and replays the transaction logs after it.
Result<zookeeper::Importer> read_apache_files(const ImportOptions& options) {
  const FilesByZxid snapshots = TRY(apache_files(options.from, "snapshot."));
  const FilesByZxid logs =
      TRY(apache_files(options.logs.empty() ? options.from : options.logs, "log."));
  if (logs.empty()) {
    return Error(
        Errc::not_found,
        "there is no transaction log (version-2/log.*) in " +
            (options.logs.empty() ? options.from : options.logs) +
            "; a snapshot alone lacks the latest writes. --logs names ZooKeeper's dataLogDir");
  }

  zookeeper::Importer importer;
  for (auto snapshot = snapshots.rbegin(); snapshot != snapshots.rend(); ++snapshot) {
    const Result<> loaded =
        importer.load_snapshot(Slice::copy_of(TRY(read_file(snapshot->second))), snapshot->first);
    if (loaded) break;
    fmt::print(stderr, "faultline zookeeper import: {} is left out, because {}\n", snapshot->second,
               loaded.error().detail);
  }

  // A log is named after its first transaction. The very first transaction is 0x1 on a standalone
  // server, and 0x100000001 in an ensemble.
  const bool logs_are_whole = logs.contains(0x1) || logs.contains(0x1'0000'0001);
  if (importer.zxid() == 0 && !logs_are_whole && !snapshots.contains(0)) {
    return Error(Errc::corrupt,
                 "no snapshot can be read, and the logs do not begin with the first transaction; "
                 "try the files of another server");
  }

  auto log = logs.upper_bound(importer.zxid());
  if (log != logs.begin()) --log;
  for (; log != logs.end(); ++log) {
    const Result<> replayed = importer.replay_log(Slice::copy_of(TRY(read_file(log->second))));
    if (!replayed)
      return Error(Errc::corrupt, log->second + ": " + replayed.error().detail +
                                      "; try the files of another server");
  }

  if (!snapshots.empty() && importer.zxid() < snapshots.rbegin()->first)
    return Error(
        Errc::corrupt,
        "the logs end before the snapshot that was left out; try the files of another server");
  return importer;
}

Result<> import_files(const ImportOptions& options) {
  zookeeper::Importer importer = TRY(read_apache_files(options));
  const std::int64_t replayed = importer.transactions_replayed();
  const ClusterKey random = sample_key();
  zookeeper::State state = TRY(std::move(importer).finish(
      std::string(as_text(random.secret).substr(0, zookeeper::password_bytes))));

  TRY(run_until_signal({.data_directory = options.data, .trace_file = {}},
                       [&](RealWorld&, Env& env, Event&) -> Result<> {
                         const std::unique_ptr<DirectoryLock> lock = TRY(env.disk.lock());
                         return write_import(env, state);
                       }));

  const std::string zxid = zookeeper::hex(state.zxid);
  const std::size_t quotas = state.tree.children_of("/zookeeper/quota").size();
  if (quotas > 0)
    fmt::print(stderr,
               "faultline zookeeper import: the znodes below /zookeeper/quota are kept, but quotas "
               "are not enforced\n");

  if (options.json) {
    const nlohmann::ordered_json json{{"znodes", state.tree.size()},
                                      {"sessions", state.sessions.size()},
                                      {"zxid", zxid},
                                      {"replayed", replayed}};
    fmt::print("{}\n", reports::json_text(json, 2));
    return {};
  }

  fmt::print("imported {} znodes up to zxid {}, with {} transactions from the logs\n",
             state.tree.size(), zxid, replayed);
  if (!state.sessions.empty())
    fmt::print(
        "sessions that cannot be resumed: {}; their ephemeral znodes stay until they expire\n",
        state.sessions.size());
  return {};
}

}  // namespace

ExitCode import_zookeeper(const ImportOptions& options) {
  const Result<> imported = import_files(options);
  if (imported) return ExitCode::ok;
  const Error error = imported.error();
  fmt::print(stderr, "faultline zookeeper import: {}\n",
             error.detail.empty() ? to_string(error) : error.detail);
  return error == Errc::not_found || error == Errc::already_exists || error == Errc::locked
             ? ExitCode::usage
             : ExitCode::failed;
}

}  // namespace faultline::cli
