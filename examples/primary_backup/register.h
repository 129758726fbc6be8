// The system under test: one number, kept by a primary and a backup. It knows nothing of the
// simulator.
//
// An arbiter stores the view, which says which replica is the primary and whether the other replica
// is its backup. A view changes only by compare-and-set. The rules follow "Vertical Paxos"
// (Lamport, Malkhi and Zhou, 2009):
//
// - A replica starts to lead with a view that has no backup. Only the primary or the backup of the
//   last view may do so.
// - The primary first sends the number to the other replica, and then makes that replica its
//   backup.
// - A primary with a backup responds to a client only after the backup has accepted the number.
//   This applies to reads too. A backup that has taken over refuses the number, and so the old
//   primary learns that it has been replaced.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "base/bug.h"
#include "base/result.h"
#include "runtime/env.h"

namespace primary_backup {

/// The planted bug.
inline constexpr faultline::Bug stale_read{"stale-read",
                                           "the primary serves a read without asking its backup",
                                           "it asks, because the backup may have taken over"};

/// The type of all requests and responses.
struct Message {
  enum class Kind : std::uint32_t {
    read,
    write,
    replicate,
    ping,
    get_view,
    change_view,
    ok,
    refused
  };

  Kind kind = Kind::ok;
  std::uint16_t primary = 0;     // The primary of a view.
  std::uint16_t has_backup = 0;  // Whether the view has a backup.
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;  // The sequence of a replicated number within its view.
  std::int64_t value = 0;
};

/// Replica 0 and replica 1 are on the hosts "replica-0" and "replica-1", and the arbiter on
/// "arbiter".
std::string replica_host(int replica);

/// Called when a replica has installed `view` as the primary, and with `leads` false when it stops
/// serving.
using Observer = std::function<void(bool leads, const Message& view)>;

struct Settings {
  /// A faulty variant: each replica serves reads from its own copy, even if it has been replaced.
  bool local_reads = false;
};

void run_arbiter(faultline::Env& env);
void run_replica(faultline::Env& env, int self, const Settings& settings, const Observer& observer);

/// Sends a request and returns the response. Errors: any connection error, after which the request
/// may still have taken effect.
faultline::Result<Message> call(faultline::Env& env, const std::string& host,
                                const Message& request, faultline::Duration timeout);

}  // namespace primary_backup
