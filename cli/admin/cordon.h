// Reads and sets cordoned.log.dirs (KIP-1066) for `faultline reassign`. A cordoned broker gets no
// new replicas, so it stays empty between its drain and its removal.
#pragma once

#include <cstdint>
#include <set>

#include "cli/admin/admin_command.h"

namespace faultline::cli {

/// Returns those of `brokers` whose directories are all cordoned. A broker that does not respond is
/// skipped. Errors: the user may not read the brokers' settings.
client::ClientResult<std::set<std::int32_t>> find_cordoned(const Administration& cluster,
                                                           const std::set<std::int32_t>& brokers);

/// Cordons all directories of `broker`, and prints on stderr how to undo that. A failure is only
/// printed, because the drain works without the cordon.
void cordon(const Administration& cluster, std::int32_t broker, bool is_serving);

}  // namespace faultline::cli
