// Treats arbitrary bytes as Apache ZooKeeper's files. The files must either be refused as corrupt
// or give a state that a server can run on.
//
// The bytes are tried as a snapshot and as a transaction log. Few mutations pass a checksum, so the
// bytes are also split into buffers: a snapshot's content, followed by transactions. The fuzzer
// wraps these buffers in files with correct checksums.
#include <zlib.h>

#include <array>
#include <string>
#include <vector>

#include "base/check.h"
#include "zookeeper/tree/import.h"
#include "zookeeper/tree/snapshot.h"

namespace faultline::zookeeper {
namespace {

constexpr std::int32_t snapshot_magic = 0x5a4b534e;
constexpr std::int32_t log_magic = 0x5a4b4c47;
constexpr std::int32_t file_version = 2;
constexpr std::int64_t database = 0;
constexpr std::int8_t end_of_record = 0x42;

std::int64_t checksum_of(const Slice& bytes) {
  return static_cast<std::int64_t>(adler32_z(1, bytes.data(), bytes.size()));
}

/// Builds a snapshot file. `content` holds the sessions, the ACLs and the znodes.
Slice snapshot_file(const Slice& content) {
  codec::Encoder header;
  JuteWriter{header}(snapshot_magic, file_version, database);
  const Slice summed =
      concatenate(std::array{joined(std::move(header)), content, to_jute(std::string("/"))});
  return concatenate(std::array{summed, to_jute(checksum_of(summed))});
}

Slice log_file(JuteReader& transactions) {
  codec::Encoder file;
  JuteWriter writer(file);
  writer(log_magic, file_version, database);
  for (Slice transaction; transactions(transaction);)
    writer(checksum_of(transaction), transaction, end_of_record);
  return joined(std::move(file));
}

template <class T>
bool is_accepted(const Result<T>& result) {
  ENSURE(result.has_value() || result.error() == Errc::corrupt);
  return result.has_value();
}

/// Does what a leader does after an import: the sessions expire, and containers and TTL znodes are
/// deleted.
void run_on(State& state) {
  ENSURE(state.apply({.kind = Command::Kind::open, .timeout_ms = 1000}).has_value());
  while (!state.sessions.empty())
    ENSURE(state.apply({.kind = Command::Kind::expire, .session = state.sessions.begin()->first})
               ->ends_session);
  ENSURE(state.tree.ephemerals().empty());
  const DataTree::Paths& candidates = state.tree.containers_and_ttl_znodes();
  for (const std::string& path : std::vector<std::string>(candidates.begin(), candidates.end()))
    ENSURE(state.apply({.kind = Command::Kind::reap, .time_ms = 1'800'000'000'000, .text = path})
               .has_value());
  state.zxid = 0;  // The imported zxid may already be the highest that a snapshot allows.
  ENSURE(decode_snapshot(encode_snapshot(state)).has_value());
}

void import_files(const Slice& snapshot, const Slice& log) {
  Importer importer;
  if (!is_accepted(importer.load_snapshot(snapshot, 0))) ENSURE(importer.zxid() == 0);
  if (is_accepted(importer.replay_log(log))) {
    const std::int64_t replayed = importer.transactions_replayed();
    ENSURE(importer.replay_log(log).has_value());
    ENSURE(importer.transactions_replayed() == replayed);
  }
  Result<State> state = std::move(importer).finish(std::string(password_bytes, 'p'));
  if (is_accepted(state)) run_on(*state);
}

}  // namespace
}  // namespace faultline::zookeeper

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  using namespace faultline::zookeeper;
  const Slice bytes = Slice::copy_of(Bytes(data, size));
  import_files(bytes, bytes);
  JuteReader buffers(bytes);
  if (Slice content; buffers(content)) import_files(snapshot_file(content), log_file(buffers));
  return 0;
}
