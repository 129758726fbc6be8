// The files are in version-2/, or in the named directory itself:
//
//   snapshot.ZXID = "ZKSN" version:int32 database:int64 [session:int64 timeout_ms:int32]
//                   [key:int64 acl] node* "/":string adler32:int64
//   node          = path data acl_key czxid mzxid ctime mtime version cversion aversion owner pzxid
//   log.ZXID      = "ZKLG" version:int32 database:int64 (adler32:int64 transaction:buffer 0x42)*
//   transaction   = session:int64 xid:int32 zxid:int64 time_ms:int64 type:int32 body
//
// The root has the empty path, the ACL key -1 is the open ACL, and `owner` also marks containers
// and TTL znodes. A log ends in zeros. Without a snapshot, the logs must begin with the first
// transaction.
#include "zookeeper/tree/import.h"

#include <fmt/format.h>
#include <zlib.h>

#include <algorithm>

#include "zookeeper/protocol/path.h"
#include "zookeeper/tree/snapshot.h"

namespace faultline::zookeeper {
namespace {

constexpr std::int32_t snapshot_magic = 0x5a4b534e;  // "ZKSN"
constexpr std::int32_t log_magic = 0x5a4b4c47;       // "ZKLG"
constexpr std::int8_t end_of_record = 0x42;
constexpr std::int64_t key_of_open_acl = -1;
// The upper half of a zxid is the leader's epoch, and the lower half counts from 1 in each epoch.
constexpr int epoch_shift = 32;

struct FileHeader {
  std::int32_t magic = 0;
  std::int32_t version = 0;
  std::int64_t database = 0;

  static bool fields(auto& io, auto& self) { return io(self.magic, self.version, self.database); }
};

struct SessionRecord {
  SessionId id = 0;
  std::int32_t timeout_ms = 0;

  static bool fields(auto& io, auto& self) { return io(self.id, self.timeout_ms); }
};

struct AclRecord {
  std::int64_t key = 0;
  Acl acl;

  static bool fields(auto& io, auto& self) { return io(self.key, self.acl); }
};

struct PartOfMulti {
  OpCode code = OpCode::error;
  Slice body;

  static bool fields(auto& io, auto& self) { return io(self.code, self.body); }
};

Error unreadable(const std::string& what) { return {Errc::corrupt, what}; }

std::int64_t adler32_of(Bytes bytes) {
  return static_cast<std::int64_t>(adler32_z(1, bytes.data(), bytes.size()));
}

/// Apache ZooKeeper encodes the kind of a znode in the owner field.
void set_kind(Znode& node, std::int64_t owner) {
  const auto bits = static_cast<std::uint64_t>(owner);
  constexpr int ttl_bits = 40;
  if (owner == INT64_MIN) {
    node.is_container = true;
  } else if (bits >> ttl_bits == 0xff0000) {
    node.ttl_ms = static_cast<std::int64_t>(bits & ((std::uint64_t{1} << ttl_bits) - 1));
  } else {
    node.owner = owner;
  }
}

/// Returns whether the file ends inside the first record of `rest`. An impossible record length
/// counts as damage instead.
bool is_cut_off(Bytes rest) {
  constexpr std::size_t head_bytes = sizeof(std::int64_t) + sizeof(std::int32_t);
  constexpr std::size_t record_bytes_max = 2 << 20;
  if (rest.size() <= head_bytes) return true;
  const std::size_t length = load_be<std::uint32_t>(rest.data() + sizeof(std::int64_t));
  return length <= record_bytes_max && length >= rest.size() - head_bytes;
}

/// Returns whether `zxid` directly follows `last`, in the same epoch or at the start of a later
/// epoch.
bool follows(Zxid zxid, Zxid last) {
  const bool begins_epoch =
      zxid >> epoch_shift > last >> epoch_shift && static_cast<std::uint32_t>(zxid) <= 1;
  return zxid - 1 == last || begins_epoch;
}

}  // namespace

struct Importer::Header {
  SessionId session = 0;
  std::int32_t xid = 0;
  Zxid zxid = 0;
  std::int64_t time_ms = 0;
  OpCode code = OpCode::error;

  static bool fields(auto& io, auto& self) {
    return io(self.session, self.xid, self.zxid, self.time_ms, self.code);
  }
};

Importer::Importer() {
  State::initial().tree.for_each(
      [&](const std::string& path, const Znode& node) { nodes_[path] = node; });
}

Result<> Importer::load_snapshot(const Slice& file, Zxid zxid) {
  JuteReader reader(file);
  FileHeader header;
  if (!reader(header) || header.magic != snapshot_magic)
    return unreadable("it is no uncompressed snapshot of ZooKeeper");

  std::vector<SessionRecord> sessions;
  std::vector<AclRecord> acl_records;
  if (!reader(sessions, acl_records)) return unreadable("it is cut off");
  std::map<std::int64_t, std::shared_ptr<const StoredAcl>> acls{
      {key_of_open_acl, std::make_shared<const StoredAcl>(open_acl())}};
  for (const AclRecord& record : acl_records)
    acls[record.key] = std::make_shared<const StoredAcl>(record.acl);

  Importer loaded;
  for (std::string path; reader(path) && path != root_path;) {
    Znode node;
    std::int64_t acl_key = 0;
    std::int64_t owner = 0;
    if (!reader(node.data, acl_key, node.czxid, node.mzxid, node.ctime, node.mtime, node.version,
                node.children_created, node.aversion, owner, node.pzxid))
      break;
    // An ACL that is newer than the snapshot's ACL table is missing from that table. The
    // transaction log has the ACL.
    node.acl = acls.contains(acl_key) ? acls.at(acl_key) : nullptr;
    set_kind(node, owner);
    if (node.owner != 0) loaded.ephemerals_.emplace(node.owner, path);
    loaded.nodes_[path.empty() ? std::string(root_path) : path] = std::move(node);
  }

  const Bytes summed = file.bytes().first(file.size() - reader.remaining());
  std::int64_t checksum = 0;
  if (!reader(checksum) || checksum != adler32_of(summed))
    return unreadable("it is cut off, or its checksum is wrong");

  for (const SessionRecord& session : sessions)
    loaded.timeouts_ms_[session.id] = session.timeout_ms;
  loaded.zxid_ = zxid;
  *this = std::move(loaded);
  return {};
}

Result<> Importer::replay_log(const Slice& file) {
  JuteReader reader(file);
  FileHeader header;
  // A missing header means that the server stopped while creating the file.
  if (!reader(header) || header.magic == 0) return {};
  if (header.magic != log_magic) return unreadable("it is no transaction log of ZooKeeper");

  for (;;) {
    const std::size_t at = file.size() - reader.remaining();
    if (is_cut_off(file.bytes().subspan(at))) return {};

    std::int64_t checksum = 0;
    Slice record;
    std::int8_t end = 0;
    const bool is_read = reader(checksum, record, end);
    if (is_read && end == end_of_record && checksum == adler32_of(record)) {
      TRY(replay_record(record));
      continue;
    }

    // The file is filled with zeros in advance. Only zeros may follow a partly written record.
    const auto is_zero = [](std::uint8_t byte) { return byte == 0; };
    if (is_read && end == 0 && std::ranges::all_of(file.bytes().last(reader.remaining()), is_zero))
      return {};
    return unreadable(
        fmt::format("the record at byte {}, after zxid {}, is damaged", at, hex(zxid_)));
  }
}

Result<> Importer::replay_record(const Slice& record) {
  JuteReader reader(record);
  Header header;
  if (!reader(header)) return unreadable("a transaction has no header");
  if (header.zxid <= zxid_) return {};
  if (!follows(header.zxid, zxid_))
    return unreadable(fmt::format("the transactions between zxid {} and {} are missing", hex(zxid_),
                                  hex(header.zxid)));
  if (!replay(reader, header))
    return unreadable(fmt::format("transaction {} cannot be read", hex(header.zxid)));
  zxid_ = header.zxid;
  ++replayed_;
  return {};
}

bool Importer::replay(JuteReader& reader, const Header& header) {
  if (is_create(header.code)) return replay_create(reader, header);
  std::string path;
  switch (header.code) {
    case OpCode::create_session: return reader(timeouts_ms_[header.session]);
    case OpCode::close: {
      // Since 3.6 the record lists the deleted paths. The snapshot may already lack these znodes,
      // while their parents still have an old pzxid.
      std::vector<std::string> paths;
      if (reader.remaining() > 0 && !reader(paths)) paths.clear();
      for (auto [it, end] = ephemerals_.equal_range(header.session); it != end;
           it = ephemerals_.erase(it)) {
        if (find(it->second) != nullptr && find(it->second)->owner == header.session)
          paths.push_back(it->second);
      }
      for (const std::string& ephemeral : paths) erase(ephemeral, header.zxid);
      timeouts_ms_.erase(header.session);
      return true;
    }
    case OpCode::remove:
    case OpCode::delete_container:
      if (!reader(path)) return false;
      erase(path, header.zxid);
      return true;
    case OpCode::set_data:
    case OpCode::reconfig: {
      // A fuzzy snapshot may already lack the znode. The record is then read into a dummy.
      Znode missing;
      if (!reader(path)) return false;
      Znode& node = find(path) != nullptr ? *find(path) : missing;
      node.mzxid = header.zxid;
      node.mtime = header.time_ms;
      return reader(node.data, node.version);
    }
    case OpCode::set_acl: {
      Znode missing;
      Acl acl;
      if (!reader(path, acl)) return false;
      Znode& node = find(path) != nullptr ? *find(path) : missing;
      node.acl = std::make_shared<const StoredAcl>(std::move(acl));
      return reader(node.aversion);
    }
    case OpCode::multi: return replay_multi(reader, header);
    default: return header.code == OpCode::error || header.code == OpCode::check;
  }
}

bool Importer::replay_multi(JuteReader& reader, const Header& header) {
  std::vector<PartOfMulti> parts;
  if (!reader(parts)) return false;
  // A multi that contains an error was not applied.
  if (std::ranges::count(parts, OpCode::error, &PartOfMulti::code) > 0) return true;
  return std::ranges::all_of(parts, [&](const PartOfMulti& part) {
    JuteReader body(part.body);
    Header own = header;
    own.code = part.code;
    return part.code != OpCode::multi && replay(body, own);
  });
}

bool Importer::replay_create(JuteReader& reader, const Header& header) {
  Znode node{.czxid = header.zxid,
             .mzxid = header.zxid,
             .pzxid = header.zxid,
             .ctime = header.time_ms,
             .mtime = header.time_ms};
  node.is_container = header.code == OpCode::create_container;
  const bool has_ttl = header.code == OpCode::create_ttl;

  std::string path;
  Acl acl;
  bool is_ephemeral = false;
  std::int32_t children_created = 0;  // The parent's count after this create.
  if (!reader(path, node.data, acl)) return false;
  if (!node.is_container && !has_ttl && !reader(is_ephemeral)) return false;
  if (!reader(children_created)) return false;
  if (has_ttl && !reader(node.ttl_ms)) return false;
  if (!is_valid_path(path)) return false;

  Znode* const parent = find(parent_of(path));
  if (parent == nullptr) return true;  // A later transaction deletes both the parent and the child.
  parent->children_created = std::max(parent->children_created, children_created);
  parent->pzxid = std::max(parent->pzxid, header.zxid);

  node.acl = parent->acl != nullptr && parent->acl->entries() == acl
                 ? parent->acl
                 : std::make_shared<const StoredAcl>(std::move(acl));
  node.owner = is_ephemeral ? header.session : 0;
  if (is_ephemeral) ephemerals_.emplace(header.session, path);
  // If the snapshot already has a newer version of the znode, the later transactions restore that
  // version.
  nodes_[path] = std::move(node);
  return true;
}

void Importer::erase(const std::string& path, Zxid zxid) {
  if (!is_valid_path(path)) return;
  nodes_.erase(path);
  if (Znode* const parent = find(parent_of(path))) parent->pzxid = std::max(parent->pzxid, zxid);
}

Znode* Importer::find(std::string_view path) {
  const auto found = nodes_.find(path);
  return found == nodes_.end() ? nullptr : &found->second;
}

Result<State> Importer::finish(const std::string& password) && {
  State state = State::initial();
  const Znode* const config = find(config_path);
  Znode empty_config = *state.tree.find(config_path);
  if (config != nullptr && config->acl != nullptr) empty_config.acl = config->acl;
  nodes_[std::string(config_path)] = empty_config;

  for (auto& [path, node] : nodes_) node.child_count = 0;
  for (const auto& [path, node] : nodes_) {
    if (!is_valid_path(path) || find(parent_of(path)) == nullptr)
      return unreadable("the znode " + path + " has no parent");
    if (node.acl == nullptr) return unreadable("the znode " + path + " has no ACL");
    if (path != root_path) ++find(parent_of(path))->child_count;
    // If the session of an ephemeral znode is unknown, create the session, so that its expiry
    // deletes the znode.
    if (node.owner != 0) timeouts_ms_.try_emplace(node.owner, 1);
  }

  for (auto& [path, node] : nodes_) state.tree.exchange(path, std::move(node));
  for (const auto& [id, timeout_ms] : timeouts_ms_)
    state.sessions[id] = {.password = password, .timeout_ms = timeout_ms};
  state.zxid = zxid_;
  // The round trip validates the imported state.
  return decode_snapshot(encode_snapshot(state));
}

}  // namespace faultline::zookeeper
