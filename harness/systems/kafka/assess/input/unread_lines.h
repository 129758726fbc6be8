// A second look at a file, line by line and without regard to its format. No reader knows every place in which people write a
// setting, and a risky value that none has taken must not become Kafka's default.
#pragma once

#include "harness/systems/kafka/assess/input/settings_file.h"

namespace faultline::harness::assess {

/// Adds a statement with a doubt for each risky value of `text` that `file` lacks. With a `role` it looks only for the settings
/// of the servers or only for those of that client.
void add_unread_risks(SettingsFile& file, std::string_view text, std::optional<Scope> role);

}  // namespace faultline::harness::assess
