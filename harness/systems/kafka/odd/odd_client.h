// The admin action `odd_requests`: a client sends legal requests with odd fields. Each must get a
// readable response without UNKNOWN_SERVER_ERROR, unless a fault explains why none came.
//
// In a round, the client makes its own topic with records, a group with live members, a share
// session and an open transaction. Then it sends random requests about these. If one fails, it
// sends it again with fewer odd fields, to name the one that matters.
#pragma once

#include <string>

#include "broker/client/admin/admin.h"
#include "harness/systems/kafka/odd/ledger.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness::odd {

/// Suspends. Errors: the round has ended early, because a broker could not be reached.
client::ClientResult<> play_round(Env& env, RunState& state, const std::string& node,
                                  client::Admin& admin, RandomStream& random, Ledger& ledger);

/// Deletes the ACLs that a round of this node has made, also in an earlier process. Suspends, until
/// the cluster responds. Errors: the cluster has refused, or the process ends.
client::ClientResult<> restore_rights(Env& env, RunState& state, const std::string& node,
                                      client::Admin& admin, Ledger& ledger);

}  // namespace faultline::harness::odd
