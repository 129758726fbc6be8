// Pure functions that decide what a server with an empty data directory does.
//
// ZooKeeper's files do not say whether an ensemble is new. But a voter that has lost its disk must
// not vote as if nothing had happened: it has forgotten what it acknowledged. So the server asks
// the others first.
//
// - If a majority has never held an election, the server *founds* the ensemble as one of the first
//   voters. Its directory id is derived from its server id, so that all founders write the same
//   first entry.
// - If the ensemble is already running, the server *joins*. It takes a random directory id, and
//   follows as an observer until the leader has replaced the server's old voter entry
//   (membership.h).
//
// Imported data may differ from server to server. The server with the newest import waits until all
// others have reported an empty directory. It then founds the ensemble alone, and the others join.
#pragma once

#include <cstdint>
#include <map>

#include "zookeeper/tree/members.h"

namespace faultline::zookeeper {

/// The state of a server's data directory, as the server reports it.
struct Standing {
  enum class Phase : std::int8_t {
    empty,
    founded,  // The server is one of the first voters, and has seen no election.
    running,
    starting,  // The server is reading or writing its directory, and will know its state soon.
  };

  Phase phase = Phase::empty;
  /// The zxid of the import that the server holds, or with which its ensemble began; -1 if there is
  /// none.
  Zxid imported = -1;
  bool is_founder = false;  // This flag has the same meaning as in Identity.

  static bool fields(auto& io, auto& self) {
    return io(self.phase, self.imported, self.is_founder);
  }
};

enum class Founding : std::uint8_t {
  wait,
  found_soon,  // The server founds the ensemble, unless the silent participants respond soon.
  found,
  found_alone,  // The server founds the ensemble alone, with its own import.
  join,
  refuse_import,  // The ensemble began without this server's import, or with an older import.
};

/// `responses` holds the responses of the other participants so far, by id. `imported` is as in
/// Standing.
Founding decide_founding(const Members& members, std::int32_t self, Zxid imported,
                         const std::map<std::int32_t, Standing>& responses);

}  // namespace faultline::zookeeper
