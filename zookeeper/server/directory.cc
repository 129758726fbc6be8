#include "zookeeper/server/directory.h"

#include <fmt/format.h>

#include "base/crc32c.h"
#include "codec/text_checkpoint.h"
#include "quorum/catalog/bugs.h"
#include "quorum/store/directory_owner.h"
#include "runtime/erase.h"
#include "runtime/small_files.h"
#include "runtime/stray.h"
#include "zookeeper/tree/snapshot.h"

namespace faultline::zookeeper {
namespace {

constexpr TracePoint identity_restored{"zookeeper.identity_restored", TraceLevel::warning};

constexpr std::array<std::string_view, 2> identity_files{"identity", "identity.copy"};
constexpr std::string_view import_file = "imported";
constexpr std::size_t identity_bytes_max = 4096;

// The high half of a directory id says how the server founded its ensemble. A server that joined an
// existing ensemble has a random id.
constexpr std::uint64_t founded_together = 1;
constexpr std::uint64_t founded_alone = 2;

struct ImportFile {
  Import import;
  std::uint32_t crc = 0;  // The checksum of the snapshot.

  static bool fields(auto& io, auto& self) {
    return io(self.import.zxid, self.import.snapshot, self.crc);
  }
};

Time disk_deadline(Env& env) { return after(env.clock.now(), disk_timeout); }

raft::ReplicaKey founder_key(std::int32_t id) {
  return {raft::NodeId(id), {.high = founded_together, .low = static_cast<std::uint64_t>(id)}};
}

Slice encode_identity(const Identity& identity) {
  const raft::DirectoryId& directory = identity.key.directory;
  return codec::seal_checkpoint(
      fmt::format("server {}\ndirectory {} {}\nimported {}\n", identity.key.node.value(),
                  static_cast<std::int64_t>(directory.high),
                  static_cast<std::int64_t>(directory.low), identity.imported));
}

Result<Identity> read_identity_file(Env& env, std::string_view path) {
  const Slice file =
      TRY(read_with_retries(env.disk, env.clock, path, identity_bytes_max, disk_timeout));
  std::vector<std::int64_t> numbers;
  for (const codec::CheckpointLine& line : TRY(codec::open_checkpoint(file)))
    numbers.insert(numbers.end(), line.numbers.begin(), line.numbers.end());
  if (numbers.size() != 4)
    return Error(Errc::corrupt, "expected the lines server, directory and imported");
  const raft::DirectoryId directory{static_cast<std::uint64_t>(numbers[1]),
                                    static_cast<std::uint64_t>(numbers[2])};
  return Identity{{raft::NodeId(static_cast<std::int32_t>(numbers[0])), directory}, numbers[3]};
}

}  // namespace

bool Identity::is_founder() const { return key == founder_key(key.node.value()); }

bool Identity::has_founded_alone() const { return key.directory.high == founded_alone; }

Result<std::optional<Identity>> read_identity(Env& env) {
  const std::array copies{read_identity_file(env, identity_files[0]),
                          read_identity_file(env, identity_files[1])};
  for (const Result<Identity>& copy : copies) {
    if (!copy && !content_is_lost(copy.error())) return copy.error();
  }

  const Result<Identity>& identity = copies[0] ? copies[0] : copies[1];
  if (!identity && copies[0].error() == Errc::not_found && copies[1].error() == Errc::not_found)
    return std::optional<Identity>();
  if (!identity) return Error(Errc::corrupt, "both copies of the file 'identity' are damaged");

  for (std::size_t i = 0; i < copies.size(); ++i) {
    if (copies[i]) continue;
    env.trace.emit(identity_restored,
                   {{"file", identity_files[i]}, {"detail", to_string(copies[i].error())}});
    // One copy is enough for a command that only reads.
    const Result<> written =
        replace_file(env.disk, identity_files[i], encode_identity(*identity), disk_deadline(env));
    if (!written && written.error() != Errc::read_only) return written.error();
  }

  // The process that wrote the identity files may have ended before their names were durable.
  TRY(env.disk.sync_dir("", disk_deadline(env)));
  return std::optional(*identity);
}

Result<> check_directory(Env& env) {
  TRY(quorum::check_directory_owner(env.disk, env.clock, quorum::ServerKind::zookeeper,
                                    disk_timeout));
  for (const std::string_view path : identity_files) {
    if (TRY(exists(env.disk, path, disk_deadline(env)))) return {};
  }
  return bug(bugs::format_overwrites_log) ? Result<>() : quorum::Store::check_unused(env, {});
}

Result<> write_import(Env& env, State& state) {
  if (TRY(read_identity(env)))
    return Error(Errc::already_exists,
                 "a server has run on this directory; import into an empty one");
  const Slice snapshot = encode_snapshot(state);
  if (snapshot.size() > INT32_MAX) return Error(Errc::too_large, "the tree has more than 2 GiB");
  if (TRY(exists(env.disk, import_file, disk_deadline(env))))
    TRY(set_aside(env.disk, env.trace, import_file, "a later import has taken its place",
                  disk_deadline(env)));
  return replace_file(env.disk, import_file,
                      to_jute(ImportFile{{state.zxid, snapshot}, crc32c(snapshot.bytes())}),
                      no_deadline);
}

Result<Import> read_import(Env& env) {
  const Result<Slice> bytes = read_whole(env.disk, import_file, SIZE_MAX, disk_deadline(env));
  if (!bytes && bytes.error() == Errc::not_found) return Import();

  const Result<ImportFile> file = from_jute<ImportFile>(TRY(bytes));
  if (file && file->crc == crc32c(file->import.snapshot.bytes())) return file->import;
  return Error(Errc::corrupt, "the file 'imported' is damaged; import again");
}

Result<Identity> format_directory(Env& env, const ServerConfig& config, Founding how,
                                  const Import& import) {
  Identity identity{founder_key(config.id), import.zxid};
  std::vector<raft::Voter> voters;
  if (how == Founding::found) {
    // The first entry has no addresses, because different configuration files may use different
    // names for the same server. The leader adds the addresses that it finds confirmed.
    for (const auto& [id, member] : config.members) {
      if (!member.is_observer) voters.push_back({founder_key(id), ""});
    }
  } else {
    RandomStream random = env.random.stream("directory");
    // Setting the bit of value 4 keeps a random id distinct from `founded_together` and
    // `founded_alone`.
    identity.key.directory.high = how == Founding::found_alone ? founded_alone : random.next() | 4;
    identity.key.directory.low = random.next();
    if (how == Founding::found_alone) voters.push_back({identity.key, ""});
  }

  const Slice snapshot = how == Founding::found_alone ? import.snapshot : Slice();
  TRY(quorum::Node::format(env, node_config(config, identity.key),
                           raft::VoterSet(std::move(voters)), snapshot));
  for (const std::string_view path : identity_files)
    TRY(replace_file(env.disk, path, encode_identity(identity), disk_deadline(env)));
  if (!snapshot.empty()) {
    TRY(Eraser{env.disk, env.trace, disk_deadline(env)}.remove(import_file, EraseCause::snapshot));
  } else if (!import.snapshot.empty()) {
    TRY(set_aside(env.disk, env.trace, import_file,
                  "the ensemble has begun with the import of another server", disk_deadline(env)));
  }
  return identity;
}

quorum::NodeConfig node_config(const ServerConfig& config, const raft::ReplicaKey& self) {
  quorum::NodeConfig node;
  node.cluster_id = "zookeeper";
  node.self = self;
  node.key = config.cluster_key;
  node.raft.election_timeout = config.tick() / 2;
  node.raft.heartbeat_interval = config.tick() / 10;
  for (const auto& [id, member] : config.members) {
    if (id != config.id || !is_wildcard(member.address))
      node.bootstrap[raft::NodeId(id)] = member.address;
  }
  if (!config.members.empty()) node.listener = config.peer_address();
  node.settings_confirm_moves = !config.is_reconfig_enabled;
  node.admits_replacement_elsewhere = false;  // It would serve clients, and forward their writes.
  node.how_to_confirm_move = config.is_reconfig_enabled
                                 ? "remove it and add it again with `reconfig`"
                                 : "change its line in each zoo.cfg, and restart the servers";

  node.io_timeout = disk_timeout;
  node.snapshot_after_bytes = static_cast<std::uint64_t>(config.snapshot_after_bytes);
  node.piece_bytes = static_cast<std::size_t>(config.snapshot_piece_bytes);
  node.raft.snapshot_chunk_bytes = std::max(node.piece_bytes, std::size_t{256});
  node.accepts_forwards = true;
  return node;
}

}  // namespace faultline::zookeeper
