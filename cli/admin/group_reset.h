// Implements `faultline group reset-offsets`, with the options of kafka-consumer-groups.sh
// (KIP-122).
#pragma once

#include "cli/admin/admin_command.h"
#include "cli/admin/group.h"

namespace faultline::cli {

/// Prints the old and new offsets, and commits the new offsets if `options.execute` is set. Each
/// new offset is clamped to the range of its log.
client::ClientResult<ExitCode> reset_offsets(const Administration& cluster,
                                             const GroupOptions& options);

}  // namespace faultline::cli
