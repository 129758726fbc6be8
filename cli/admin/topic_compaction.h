// `faultline topic compaction`: asks every broker that has a replica of the topic how far that replica is compacted.
#pragma once

#include <string>

#include "cli/admin/admin_command.h"

namespace faultline::cli {

/// A table, or with `json` an array, with one entry for each replica. That of a broker that does not answer is "unknown".
client::ClientResult<> print_compaction(const Administration& cluster, const std::string& topic, bool json);

}  // namespace faultline::cli
