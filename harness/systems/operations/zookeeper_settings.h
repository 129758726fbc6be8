// Reads the settings that the operator has written for a ZooKeeper server.
#pragma once

#include "harness/systems/operations/site.h"
#include "zookeeper/server/config.h"

namespace faultline::harness::operations {

inline constexpr std::string_view superuser = "super:simulated";
inline constexpr std::uint16_t election_port = 3888;

/// Besides the keys of zoo.cfg, `file` has "myid", and all `server.N` lines as one value. Errors:
/// as ServerConfig::set().
Result<zookeeper::ServerConfig> read_zookeeper_file(const Settings& file);

}  // namespace faultline::harness::operations
