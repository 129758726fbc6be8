// Reads the files of Apache ZooKeeper 3.4 to 3.9 into a State: one snapshot, and then the
// transaction logs in their order.
//
// ZooKeeper's snapshots are fuzzy. A snapshot holds all transactions up to the zxid in its name,
// and some that were committed while it was being written. The logs are replayed from that zxid on.
// Transactions store absolute values, so applying one twice is safe.
// Format: docs/internals/formats/zookeeper.md.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "zookeeper/tree/state.h"

namespace faultline::zookeeper {

class Importer {
 public:
  /// Without a snapshot, the logs have to begin with the first transaction.
  Importer();

  /// `zxid` comes from the file's name. Errors: corrupt (the importer is then unchanged).
  Result<> load_snapshot(const Slice& file, Zxid zxid);

  /// Applies the transactions after zxid(). Like ZooKeeper, it ignores a truncated last record.
  /// Errors: corrupt: a record is damaged, or transactions are missing.
  Result<> replay_log(const Slice& file);

  Zxid zxid() const { return zxid_; }
  std::int64_t transactions_replayed() const { return replayed_; }

  /// Builds the final state, without the ensemble's configuration. All sessions get `password`. No
  /// client knows it, so the sessions will expire.
  /// Errors: corrupt (the files do not form a tree).
  Result<State> finish(const std::string& password) &&;

 private:
  struct Header;
  using Znodes = std::map<std::string, Znode, std::less<>>;

  Result<> replay_record(const Slice& record);
  bool replay(JuteReader& reader, const Header& header);
  bool replay_multi(JuteReader& reader, const Header& header);
  bool replay_create(JuteReader& reader, const Header& header);
  void erase(const std::string& path, Zxid zxid);
  Znode* find(std::string_view path);

  Znodes nodes_;  // `child_count` is set only at the end of the import.
  /// The paths of all ephemeral znodes that each session has created, including deleted ones.
  std::multimap<SessionId, std::string> ephemerals_;
  std::map<SessionId, std::int32_t> timeouts_ms_;
  Zxid zxid_ = 0;
  std::int64_t replayed_ = 0;
};

}  // namespace faultline::zookeeper
