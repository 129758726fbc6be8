// Znodes are sorted by depth and then by path, and sessions by id. A znode that changes before the
// snapshot has reached it leaves a copy of its old value, so the server neither pauses nor forks.
// Each znode repeats its ACL, and watches and session timers are not stored.
#include "zookeeper/tree/snapshot.h"

#include <array>

#include "zookeeper/catalog/bugs.h"
#include "zookeeper/protocol/path.h"

namespace faultline::zookeeper {
namespace {

constexpr std::int8_t snapshot_version = 1;

bool znode_fields(auto& io, auto& node) {
  return io(node.data, node.czxid, node.mzxid, node.pzxid, node.ctime, node.mtime, node.owner,
            node.ttl_ms, node.version, node.aversion, node.children_created, node.child_count,
            node.is_container);
}

/// Encodes the snapshot's trailer: an empty path that ends the znodes, then the version, the zxid
/// and the sessions.
Slice encode_end(const State& state) {
  codec::Encoder encoder;
  JuteWriter writer(encoder);
  writer(std::string(), snapshot_version, state.zxid,
         static_cast<std::int32_t>(state.sessions.size()));
  for (const auto& [id, session] : state.sessions) writer(id, session);
  return joined(std::move(encoder));
}

Error damaged(const std::string& what) {
  return {Errc::corrupt, "a snapshot of the tree: " + what};
}

Result<> read_znodes(JuteReader& reader, DataTree& tree) {
  std::shared_ptr<const StoredAcl> last_acl = std::make_shared<const StoredAcl>(Acl());
  Acl acl;
  for (std::string path; reader(path);) {
    if (path.empty()) return {};
    Znode node;
    if (!reader(acl) || !znode_fields(reader, node)) break;
    if (!is_valid_path(path)) return damaged("a path is not valid");
    if (acl != last_acl->entries()) last_acl = std::make_shared<const StoredAcl>(acl);
    node.acl = last_acl;
    if (node.data) node.data = Slice::copy_of(node.data->bytes());
    if (tree.exchange(path, std::move(node))) return damaged(path + " is there twice");
  }
  return damaged(to_string(reader.error()));
}

Result<> check_shape(const DataTree& tree) {
  for (const std::string_view path : {root_path, system_path, config_path, quota_path}) {
    const Znode* const node = tree.find(path);
    if (node == nullptr || node->owner != 0 || node->is_container || node->ttl_ms != 0)
      return damaged(std::string(path) + " is missing, or not persistent");
  }

  // For each parent, the difference between its stored child count and the children found.
  std::map<std::string_view, std::int64_t> uncounted;
  bool has_ephemeral_parent = false;
  tree.for_each([&](const std::string& path, const Znode& node) {
    if (node.child_count != 0) uncounted[path] -= node.child_count;
    if (path != root_path) ++uncounted[parent_of(path)];
    has_ephemeral_parent = has_ephemeral_parent || (node.owner != 0 && node.child_count != 0);
  });
  for (const auto& [path, count] : uncounted) {
    if (count != 0)
      return damaged(std::string(path) + " is missing, or does not count its children");
  }
  return has_ephemeral_parent ? damaged("an ephemeral znode has children") : Result<>();
}

}  // namespace

SnapshotWriter::SnapshotWriter(State& state) : state_(&state), end_(encode_end(state)) {
  state.tree.begin_walk();
}

Slice SnapshotWriter::next(std::size_t bytes) {
  if (end_.empty()) return {};

  codec::Encoder encoder(bytes + bytes / 8);
  JuteWriter writer(encoder);
  const DataTree::Visitor write = [&](const std::string& path, const Znode& node) {
    writer(path, node.acl->entries());
    znode_fields(writer, node);
  };
  while (encoder.size() < bytes && state_->tree.walk_on(write)) {
  }
  if (encoder.size() > 0) return joined(std::move(encoder));

  if (bug(bugs::zookeeper_3144)) {
    const Slice later = encode_end(*state_);
    constexpr std::size_t up_to_the_sessions =
        sizeof(std::int32_t) + sizeof snapshot_version + sizeof(Zxid);
    end_ =
        concatenate(std::array{end_.part(0, up_to_the_sessions), later.from(up_to_the_sessions)});
  }
  return std::exchange(end_, {});
}

Slice encode_snapshot(State& state) {
  constexpr std::size_t piece_bytes = 64 << 10;
  SnapshotWriter writer(state);
  std::vector<Slice> pieces;
  do {
    pieces.push_back(writer.next(piece_bytes));
  } while (!pieces.back().empty());
  return concatenate(pieces);
}

Result<State> decode_snapshot(const Slice& snapshot) {
  JuteReader reader(snapshot);
  State state;
  TRY(read_znodes(reader, state.tree));
  TRY(check_shape(state.tree));

  std::int8_t version = 0;
  std::int32_t count = 0;
  if (!reader(version, state.zxid, count)) return damaged(to_string(reader.error()));
  if (version != snapshot_version) return damaged("it is of a newer version of Faultline");

  constexpr std::int64_t counter_max = std::int64_t{1} << 62;
  const auto is_valid_counter = [&](std::int64_t counter) {
    return counter >= 0 && counter < counter_max;
  };
  for (SessionId id = 0; count > 0; --count) {
    if (!reader(id) || !reader(state.sessions[id])) return damaged(to_string(reader.error()));
    const Session& session = state.sessions[id];
    if (id == 0 || !is_valid_counter(session.epoch) || !is_valid_counter(session.sequence))
      return damaged("a session is not valid");
  }
  if (reader.remaining() != 0 || !is_valid_counter(state.zxid))
    return damaged("its end is not valid");
  return state;
}

}  // namespace faultline::zookeeper
