#include "broker/node/data_directory.h"

#include <algorithm>
#include <map>

#include "base/properties.h"
#include "broker/config/config_table.h"
#include "broker/node/format.h"
#include "codec/text_checkpoint.h"
#include "runtime/small_files.h"

namespace faultline {
namespace {

constexpr TracePoint meta_restored{"node.identity_restored", TraceLevel::warning};

constexpr std::size_t meta_bytes_max = 64 * 1024;

Error bad_meta(const std::string& what) {
  return Error(Errc::corrupt, std::string(meta_file) + ": " + what);
}

// The sealed copy prefixes each line of the file with a key, and adds a checksum.
Slice seal_meta(std::string_view text) {
  std::string lines;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    lines += "line " + std::string(text.substr(begin, end - begin)) + "\n";
    begin = end + 1;
  }
  return codec::seal_checkpoint(lines);
}

Result<Slice> unseal_meta(const Slice& copy) {
  std::string text;
  for (const codec::CheckpointLine& line : TRY(codec::open_checkpoint(copy)))
    text += line.value + "\n";
  return Slice::copy_of(text);
}

}  // namespace

DataDirectory::DataDirectory(Env& env, Duration disk_timeout, std::unique_ptr<DirectoryLock> lock)
    : lock_(std::move(lock)), partitions_(env, disk_timeout) {}

Result<std::unique_ptr<DataDirectory>> DataDirectory::open(Env& env,
                                                           std::optional<std::int32_t> node_id,
                                                           Duration disk_timeout) {
  std::unique_ptr<DirectoryLock> lock = TRY(env.disk.lock());
  std::unique_ptr<DataDirectory> directory(new DataDirectory(env, disk_timeout, std::move(lock)));
  TRY(directory->load_identity(env, node_id, disk_timeout));
  directory->partitions().inventory().set_owner(directory->directory_id());
  return directory;
}

// meta.properties uses Kafka's format, which has no checksum. So the sealed copy is preferred if it
// is intact. A failure to rewrite either file does not prevent the node from starting.
Result<> DataDirectory::load_identity(Env& env, std::optional<std::int32_t> node_id,
                                      Duration disk_timeout) {
  const auto read = [&](std::string_view name) {
    return read_with_retries(env.disk, env.clock, name, meta_bytes_max, disk_timeout);
  };
  const auto write = [&](std::string_view name, const Slice& content) {
    static_cast<void>(replace_file(env.disk, name, content, after(env.clock.now(), disk_timeout)));
  };

  const Result<Slice> plain = read(meta_file);
  const Result<Slice> sealed = read(meta_copy_file);
  const Result<Slice> copy = sealed ? unseal_meta(*sealed) : sealed;
  if (!copy && !content_is_lost(copy.error())) return copy.error();
  if (!plain && plain.error() == Errc::permission_denied) return plain.error();
  TRY(parse_identity(copy ? *copy : TRY(plain), node_id));

  if (!copy) {
    write(meta_copy_file, seal_meta(as_text(*plain)));
  } else if (!plain || as_text(*plain) != as_text(*copy)) {
    env.trace.emit(meta_restored, {{"file", meta_file}, {"from", meta_copy_file}});
    write(meta_file, *copy);
  }
  return {};
}

Result<> DataDirectory::parse_identity(const Slice& bytes, std::optional<std::int32_t> node_id) {
  std::map<std::string, std::string> values;
  const Result<> parsed = parse_properties(
      meta_file, as_text(bytes), [&](std::string_view key, std::string_view value) -> Result<> {
        values[std::string(key)] = std::string(value);
        return {};
      });
  if (!parsed) return Error(Errc::corrupt, parsed.error().detail);

  if (values["version"] != "1") return bad_meta("expected version=1");
  if (node_id && values["node.id"] != std::to_string(*node_id)) {
    return Error(Errc::invalid_argument, "the data directory belongs to node " + values["node.id"] +
                                             ", this is node " + std::to_string(*node_id));
  }

  const Result<std::int64_t> number =
      config_detail::parse_integer("node.id", values["node.id"], 0, INT32_MAX);
  if (!number) return bad_meta(number.error().detail);
  node_id_ = static_cast<std::int32_t>(*number);
  const Result<Uuid> id = parse_uuid(values["directory.id"]);
  if (!id) return bad_meta("directory.id: " + id.error().detail);
  directory_id_ = *id;

  needs_cluster_key_ = values.contains("needs.cluster.key");
  holds_metadata_ = values["holds.metadata"] != "false";
  cluster_id_ = values["cluster.id"];
  if (cluster_id_.empty()) return bad_meta("no cluster.id");
  return {};
}

}  // namespace faultline
