// What a server with an empty data directory does. Pure.
//
// ZooKeeper's files do not say whether an ensemble is new. But a voter that has lost its disk must not vote as if nothing had
// happened: it has forgotten what it acknowledged. So the server asks the others first.
//
//   found   A majority has never held an election. The server is one of the first voters, under a directory id that follows from
//           its server id, so that all of them write the same first entry.
//   join    The ensemble runs already. The server takes a random directory id, and follows as an observer until the leader has
//           put it in the place of its former self (membership.h).
//
// Imported data may differ from server to server. The server with the newest import founds the ensemble alone, when all others
// have said that they are empty, and they join it.
#pragma once

#include <cstdint>
#include <map>

#include "zookeeper/tree/members.h"

namespace faultline::zookeeper {

/// The state of a server's data directory, as the server reports it.
struct Standing {
  enum class Phase : std::int8_t {
    empty,
    founded,  // the server is one of the first voters, and has seen no election
    running,
    starting,  // the server is reading or writing its directory, and will know its state soon
  };

  Phase phase = Phase::empty;
  /// The zxid of the import that the server holds, or with which its ensemble began; -1 if there is
  /// none.
  Zxid imported = -1;
  bool is_founder = false;  // as in Identity

  static bool fields(auto& io, auto& self) { return io(self.phase, self.imported, self.is_founder); }
};

enum class Founding : std::uint8_t {
  wait,
  found_soon,  // found the ensemble, unless the silent participants respond within a short time
  found,
  found_alone,  // found the ensemble alone, with this server's import
  join,
  refuse_import,  // the ensemble began without this server's import, or with an older one
};

/// `answers` holds the responses of the other participants so far, by id. `imported` is as in
/// Standing.
Founding decide_founding(const Members& members, std::int32_t self, Zxid imported,
                         const std::map<std::int32_t, Standing>& answers);

}  // namespace faultline::zookeeper
