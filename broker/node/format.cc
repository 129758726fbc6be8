#include "broker/node/format.h"

#include <algorithm>
#include <vector>

#include "base/properties.h"
#include "broker/config/config_table.h"
#include "broker/node/first_users.h"
#include "broker/replica/folders/log_folders.h"
#include "quorum/node/node.h"
#include "quorum/store/directory_owner.h"
#include "quorum/wire/convert.h"
#include "runtime/erase.h"

namespace faultline {

Result<> check_has_no_logs(Disk& disk, Time deadline) {
  for (const DirectoryEntry& entry : TRY(disk.list("", deadline))) {
    if (!entry.is_directory || !parse_partition_directory(entry.name)) continue;
    if (!TRY(exists(disk, entry.name + "/" + std::string(partition_file), deadline))) continue;
    return Error(Errc::incomplete,
                 "the data directory has the log " + entry.name +
                     ", but no meta.properties, and was not changed. Restore meta.properties and "
                     "quorum/ from the same backup, or move the logs away to begin a new cluster");
  }
  return {};
}

Uuid sample_id(RandomStream& ids) {
  const std::uint64_t high = ids.next();
  const std::uint64_t low = ids.next();
  return Uuid::of(high, low);
}

raft::ReplicaKey replica_key(std::int32_t node, const Uuid& directory) {
  return {raft::NodeId(node), quorum::wire::directory_of(directory)};
}

StorageFormat format_among(const raft::VoterSet& voters, std::int32_t node_id,
                           std::string cluster_id, const Uuid& new_directory) {
  const raft::Voter* own = voters.find(raft::NodeId(node_id));
  if (own == nullptr) return {node_id, std::move(cluster_id), new_directory, raft::VoterSet()};
  return {node_id, std::move(cluster_id), quorum::wire::uuid_of(own->key.directory), voters};
}

Result<> format_storage(Env& env, const StorageFormat& format, Duration disk_timeout) {
  const auto deadline = [&] { return after(env.clock.now(), disk_timeout); };
  if (format.cluster_id.empty() || format.directory_id.is_zero())
    return Error(Errc::invalid_argument,
                 "a data directory needs a cluster id and an id of its own");
  TRY(quorum::check_directory_owner(env.disk, env.clock, quorum::ServerKind::broker, disk_timeout));
  const Result<Slice> present = read_whole(env.disk, meta_file, 0, deadline());
  if (present || present.error() == Errc::too_large)
    return Error(Errc::already_exists, "the data directory is formatted already");
  if (!(present.error() == Errc::not_found)) return present.error();

  quorum::NodeConfig node;
  node.cluster_id = format.cluster_id;
  node.self = replica_key(format.node_id, format.directory_id);
  node.io_timeout = disk_timeout;
  if (format.holds_metadata) {
    if (!format.voters.empty()) TRY(check_has_no_logs(env.disk, deadline()));
    TRY(quorum::Node::format(env, node, format.voters));
    TRY(write_first_users(env.disk, format.first_users, deadline()));
  }

  // This file is written last, because a directory without it counts as new.
  const std::string text =
      "# Written once, when the directory was formatted.\nversion=1\ncluster.id=" +
      property_text(format.cluster_id) + "\nnode.id=" + std::to_string(format.node_id) +
      "\ndirectory.id=" + to_string(format.directory_id) +
      (format.holds_metadata ? "\nneeds.cluster.key=true\n" : "\nholds.metadata=false\n");
  return replace_file(env.disk, meta_file, Slice::copy_of(text), deadline());
}

Result<raft::Voter> parse_voter(std::string_view text) {
  const auto wrong = [&] {
    return Error(Errc::invalid_argument,
                 "expected ID@HOST:PORT:DIRECTORY-ID, got '" + std::string(text) + "'");
  };
  const std::size_t at = text.find('@');
  const std::size_t colon = text.rfind(':');
  if (at == std::string_view::npos || colon == std::string_view::npos || colon < at) return wrong();

  const Result<std::int64_t> id =
      config_detail::parse_integer("node id", text.substr(0, at), 0, INT32_MAX);
  const Result<Endpoint> endpoint = parse_endpoint(text.substr(at + 1, colon - at - 1));
  const Result<Uuid> directory = parse_uuid(text.substr(colon + 1));
  if (id && endpoint && !directory)
    return Error(Errc::invalid_argument,
                 wrong().detail + ": a directory id is 16 bytes as 22 letters of URL-safe base64");
  if (!id || !endpoint || !directory || directory->is_zero()) return wrong();
  return raft::Voter{.key = replica_key(static_cast<std::int32_t>(*id), *directory),
                     .endpoint = to_string(*endpoint)};
}

Result<raft::VoterSet> parse_voters(std::string_view text) {
  std::vector<raft::Voter> voters;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    raft::Voter voter = TRY(parse_voter(text.substr(begin, end - begin)));
    const auto same = [&](const raft::Voter& other) { return other.key.node == voter.key.node; };
    if (std::ranges::any_of(voters, same)) {
      return Error(Errc::invalid_argument,
                   "node " + std::to_string(voter.key.node.value()) + " is named twice");
    }
    voters.push_back(std::move(voter));
    begin = end + 1;
  }
  return raft::VoterSet(std::move(voters));
}

}  // namespace faultline
