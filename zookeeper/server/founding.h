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

/// What a server says of its data directory.
struct Standing {
  enum class Phase : std::int8_t {
    empty,
    founded,  // it is one of the first voters, and has seen no election
    running,
    starting,  // it is reading or writing its directory, and will know soon
  };

  Phase phase = Phase::empty;
  Zxid imported = -1;       // the zxid of the import that it holds, or with which its ensemble began; -1: none
  bool is_founder = false;  // as in Identity

  static bool fields(auto& io, auto& self) { return io(self.phase, self.imported, self.is_founder); }
};

enum class Founding : std::uint8_t {
  wait,
  found_soon,  // unless the participants that are silent answer within a short time
  found,
  found_alone,  // with its import
  join,
  refuse_import,  // the ensemble has begun without it, or with an older one
};

/// `answers`: of the other participants that have answered, by id. `imported`: as in Standing.
Founding decide_founding(const Members& members, std::int32_t self, Zxid imported,
                         const std::map<std::int32_t, Standing>& answers);

}  // namespace faultline::zookeeper
