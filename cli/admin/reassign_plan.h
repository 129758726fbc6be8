// `faultline reassign balance | drain` plans partition reassignments and prints them. With
// --execute, it also carries them out.
#pragma once

#include "cli/admin/admin_command.h"
#include "cli/admin/reassign.h"

namespace faultline::cli {

client::ClientResult<ExitCode> reassign_by_plan(const ReassignOptions& options,
                                                const Administration& cluster);

}  // namespace faultline::cli
