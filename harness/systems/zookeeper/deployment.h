// An ensemble and its clients in one run.
//
// When the faults have ended, every client has to make progress, and the beliefs of the clients have to become true. Then the
// clients are killed, and all sessions have to expire. At last all servers lose power, and have to come back with the same tree.
#pragma once

#include <memory>
#include <string_view>

#include "harness/system.h"

namespace faultline::harness::zk {

namespace role {
inline constexpr std::string_view leader = "leader";
inline constexpr std::string_view follower = "follower";
inline constexpr std::string_view replaceable = "replaceable server";  // the ensemble survives the loss of its disk
inline constexpr std::string_view lock_holder = "lock holder";
}  // namespace role

std::unique_ptr<Deployment> deploy_ensemble(Run& run);

}  // namespace faultline::harness::zk
