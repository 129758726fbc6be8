// `faultline topic compaction`: asks every broker that has a replica of the topic how far that
// replica is compacted.
#pragma once

#include <string>

#include "cli/admin/admin_command.h"

namespace faultline::cli {

/// Prints one entry for each replica, as a table or, with `json`, as an array. The entry is
/// "unknown" if the replica's broker does not respond.
client::ClientResult<> print_compaction(const Administration& cluster, const std::string& topic,
                                        bool json);

}  // namespace faultline::cli
