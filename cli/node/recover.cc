#include "cli/node/recover.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <iostream>
#include <nlohmann/json.hpp>

#include "base/names/printable.h"
#include "broker/node/data_directory.h"
#include "broker/node/format.h"
#include "quorum/node/recovery.h"
#include "reports/json_text.h"
#include "runtime/asio/real_world.h"
#include "runtime/read_only_disk.h"
#include "zookeeper/server/directory.h"

namespace faultline::cli {
namespace {

constexpr std::string_view broker_losses =
    "  - changes of topics, settings, ACLs and users that had not reached this server\n"
    "  - records, offsets and transactions that only the lost brokers had, even if they were "
    "acknowledged\n";
constexpr std::string_view zookeeper_losses =
    "  - writes that had not reached this server, even if they were acknowledged\n"
    "  - the safety of locks: zxids and sequence numbers of lost writes are given out again\n";

constexpr std::string_view broker_steps =
    "  1. Start this server, with controller in its process.roles.\n"
    "  2. Format the new servers without --initial-voters, and start them.\n"
    "  3. Make them voters with `faultline quorum add NODE --listener HOST:PORT`, and restart all "
    "clients.\n"
    "  4. Run `faultline health`. It names the partitions that wait for a lost broker.\n";
constexpr std::string_view zookeeper_steps =
    "  1. Start this server, and wait until it is ready.\n"
    "  2. Start the new servers on empty directories. They become voters by themselves.\n"
    "     With reconfigEnabled=true, servers with new ids or addresses need a `reconfig`.\n"
    "  3. Restart all clients.\n";

/// The stopped server of a data directory. This object holds the directory's lock.
struct Survivor {
  raft::ReplicaKey key;
  std::unique_ptr<DataDirectory> broker;
  std::unique_ptr<DirectoryLock> zookeeper;
};

bool is_directory_of_broker(const std::filesystem::path& data) {
  return std::filesystem::exists(data / meta_file) ||
         std::filesystem::exists(data / meta_copy_file);
}

Result<Survivor> open_survivor(Env& env, const std::string& data) {
  if (is_directory_of_broker(data)) {
    std::unique_ptr<DataDirectory> directory =
        TRY(DataDirectory::open(env, std::nullopt, zookeeper::disk_timeout));
    if (!directory->holds_metadata())
      return Error(Errc::invalid_argument,
                   data + " has only logs; name the data directory with the metadata");
    const raft::ReplicaKey key = replica_key(directory->node_id(), directory->directory_id());
    return Survivor{key, std::move(directory), nullptr};
  }

  std::unique_ptr<DirectoryLock> lock = TRY(env.disk.lock());
  const std::optional<zookeeper::Identity> identity = TRY(zookeeper::read_identity(env));
  if (!identity)
    return Error(Errc::invalid_argument,
                 data + " has no identity of a broker or a ZooKeeper server");
  return Survivor{identity->key, nullptr, std::move(lock)};
}

std::vector<std::int32_t> voter_ids(const raft::Core& core) {
  std::vector<std::int32_t> ids;
  for (const raft::Voter& voter : core.voters()) ids.push_back(voter.key.node.value());
  return ids;
}

void print_losses(const Survivor& survivor, const raft::Core& core) {
  const raft::Position last = core.log().last();
  fmt::print("Server {} has the quorum's log up to entry {} of term {}. Its voters are {}.\n",
             survivor.key.node.value(), last.index.value(), last.term.value(),
             fmt::join(voter_ids(core), ", "));
  fmt::print("Recovery makes it the only voter, and begins a new history. This may be lost:\n{}",
             survivor.broker ? broker_losses : zookeeper_losses);
  fmt::print(
      "Do this only if the majority is lost permanently, and on one server only: the one with the "
      "latest term, and of those the\n"
      "latest entry. Another survivor joins this server, unless it knows of later commits. Then it "
      "stays out, and keeps its data.\n");
}

bool is_confirmed(const RecoverOptions& options) {
  if (options.yes) return true;
  if (options.json || isatty(STDIN_FILENO) == 0) return false;
  fmt::print("\nType 'recover' to go on: ");
  static_cast<void>(std::fflush(stdout));
  std::string line;
  return std::getline(std::cin, line) && line == "recover";
}

Result<ExitCode> recover_directory(const RecoverOptions& options, Env& env) {
  ReadOnlyDisk read_only(env.disk);
  Env reader = read_only.in(env);
  const Survivor survivor = TRY(open_survivor(reader, options.data));
  quorum::Recovery recovery = TRY(quorum::Recovery::open(env, survivor.key));
  const raft::Core& core = recovery.core();
  nlohmann::ordered_json json{{"server", survivor.key.node.value()},
                              {"term", core.log().last().term.value()},
                              {"index", core.log().last().index.value()},
                              {"voters", voter_ids(core)}};
  if (!options.json) print_losses(survivor, core);

  const bool confirmed = is_confirmed(options);
  if (confirmed) TRY(recovery.force());

  json["recovered"] = confirmed;
  if (options.json) {
    fmt::print("{}\n", reports::json_text(json, 2));
  } else if (confirmed) {
    fmt::print("\nServer {} is the only voter now. Next:\n{}", survivor.key.node.value(),
               survivor.broker ? broker_steps : zookeeper_steps);
  } else {
    fmt::print(
        "\nNothing was changed. To recover without the question:\nfaultline recover --data {} "
        "--yes\n",
        shell_word(options.data));
  }
  return confirmed ? ExitCode::ok : ExitCode::failed;
}

ExitCode fail_to_recover(const std::string& message, ExitCode code) {
  fmt::print(stderr, "faultline recover: {}\n", message);
  return code;
}

}  // namespace

ExitCode recover(const RecoverOptions& options) {
  if (!std::filesystem::is_directory(std::filesystem::path(options.data) / "quorum"))
    return fail_to_recover(
        options.data + " is not the data directory of a server: it has no folder 'quorum'",
        ExitCode::usage);
  // A recovery rewrites the quorum's files, and the server's user must be able to open the
  // new files.
  struct stat status{};
  if (stat((options.data + "/quorum").c_str(), &status) == 0 && status.st_uid != geteuid())
    return fail_to_recover(
        fmt::format("run this as the owner of {}, user {}", options.data, status.st_uid),
        ExitCode::usage);

  const Result<std::unique_ptr<RealWorld>> world = RealWorld::open(
      {.data_directory = options.data, .trace_level = TraceLevel::error, .trace_file = {}});
  if (!world) return fail_to_recover(to_string(world.error()), ExitCode::internal);

  Result<ExitCode> done = ExitCode::ok;
  (*world)->run([&](Env& env) { done = recover_directory(options, env); });
  if (done) return *done;
  if (done.error() == Errc::locked)
    return fail_to_recover("a server runs on " + options.data + "; stop it first", ExitCode::usage);
  if (done.error() == Errc::invalid_argument)
    return fail_to_recover(done.error().detail, ExitCode::usage);
  return fail_to_recover(to_string(done.error()), ExitCode::internal);
}

}  // namespace faultline::cli
