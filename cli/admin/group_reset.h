// Implements `faultline group reset-offsets`, with the options of kafka-consumer-groups.sh
// (KIP-122).
#pragma once

#include "cli/admin/admin_command.h"
#include "cli/admin/group.h"

namespace faultline::cli {

/// Prints old and new offsets, and commits the new ones if `options.execute`. They always lie
/// within their logs.
client::ClientResult<ExitCode> reset_offsets(const Administration& cluster,
                                             const GroupOptions& options);

}  // namespace faultline::cli
