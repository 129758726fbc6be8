// Scans a file a second time, line by line and regardless of its format. The parsers cannot cover
// every location where people put settings. Without this scan, a risky value that they missed would
// silently be replaced by Kafka's default.
#pragma once

#include "harness/systems/broker/assess/input/settings_file.h"

namespace faultline::harness::assess {

/// Adds a statement with `doubt` set for each risky value that is in `text` but not in `file`. A
/// `role` limits the search to the settings of the servers, or of that client.
void add_unread_risks(SettingsFile& file, std::string_view text, std::optional<Scope> role);

}  // namespace faultline::harness::assess
