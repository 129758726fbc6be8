// Says what `config set` and `config unset` have done. Kafka's protocol has one response for a
// setting that takes effect and for one that is only stored, so the table of keys decides.
#pragma once

#include <vector>

#include "broker/client/admin/admin.h"
#include "cli/admin/config.h"

namespace faultline::cli {

/// Prints "changed" if one of `changes` takes effect, and a line for each of the others.
void print_stored_settings(const ConfigOptions& options, const client::ConfigResource& resource,
                           const std::vector<client::ConfigChange>& changes);

}  // namespace faultline::cli
