#include "broker/node/data_directory.h"

#include <map>

#include "broker/config/properties.h"
#include "broker/node/format.h"

namespace faultline {
namespace {

constexpr std::size_t meta_bytes_max = 64 * 1024;

Error bad_meta(const std::string& what) { return Error(Errc::corrupt, std::string(meta_file) + ": " + what); }

}  // namespace

DataDirectory::DataDirectory(Env& env, Duration disk_timeout, std::unique_ptr<DirectoryLock> lock)
    : lock_(std::move(lock)), partitions_(env, disk_timeout) {}

Result<std::unique_ptr<DataDirectory>> DataDirectory::open(Env& env, std::int32_t node_id, Duration disk_timeout) {
  std::unique_ptr<DirectoryLock> lock = TRY(env.disk.lock());
  std::unique_ptr<DataDirectory> directory(new DataDirectory(env, disk_timeout, std::move(lock)));
  TRY(directory->load_identity(env, node_id, disk_timeout));
  return directory;
}

Result<> DataDirectory::load_identity(Env& env, std::int32_t node_id, Duration disk_timeout) {
  const Slice bytes = TRY(read_whole(env.disk, meta_file, meta_bytes_max, after(env.clock.now(), disk_timeout)));
  std::map<std::string, std::string> values;
  const Result<> parsed =
      parse_properties(meta_file, as_text(bytes), [&](std::string_view key, std::string_view value) -> Result<> {
        values[std::string(key)] = std::string(value);
        return {};
      });
  if (!parsed) return Error(Errc::corrupt, parsed.error().detail);
  if (values["version"] != "1") return bad_meta("expected version=1");
  if (values["node.id"] != std::to_string(node_id)) {
    return Error(Errc::invalid_argument,
                 "the data directory belongs to node " + values["node.id"] + ", this is node " + std::to_string(node_id));
  }
  const Result<Uuid> id = parse_uuid(values["directory.id"]);
  if (!id) return bad_meta("directory.id: " + id.error().detail);
  directory_id_ = *id;
  needs_cluster_key_ = values.contains("needs.cluster.key");
  cluster_id_ = values["cluster.id"];
  if (cluster_id_.empty()) return bad_meta("no cluster.id");
  return {};
}

}  // namespace faultline
