// An ensemble and its clients in one run.
//
// When the faults have ended, every client must make progress, and each client's view must come to
// match the real state. Then the clients are killed, and all sessions must expire. Finally all
// servers lose power, and must come back with the same tree.
#pragma once

#include <memory>
#include <string_view>

#include "harness/system.h"

namespace faultline::harness::zk {

namespace role {
inline constexpr std::string_view leader = "leader";
inline constexpr std::string_view follower = "follower";
/// A server that can lose its disk without endangering the ensemble.
inline constexpr std::string_view replaceable = "replaceable server";
inline constexpr std::string_view lock_holder = "lock holder";
}  // namespace role

std::unique_ptr<Deployment> deploy_ensemble(Run& run);

}  // namespace faultline::harness::zk
