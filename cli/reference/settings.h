// The reference for the settings of brokers, topics and groups. It is generated from the tables
// that also parse the settings, so its defaults and ranges always match the broker's.
// docs/reference/generated/settings.md is its output, and a test compares the two.
#pragma once

#include <string>

#include "cli/reference/man_page.h"

namespace faultline::cli {

std::string settings_as_markdown();
ManPage settings_as_man_page();

}  // namespace faultline::cli
