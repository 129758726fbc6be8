// The reference of the settings of brokers, topics and groups. It is made from the tables that also parse them, so it cannot name
// another default or range than the broker uses. docs/broker/settings.md is its output, and a test compares the two.
#pragma once

#include <string>

#include "cli/reference/man_page.h"

namespace faultline::cli {

std::string settings_as_markdown();
ManPage settings_as_man_page();

}  // namespace faultline::cli
