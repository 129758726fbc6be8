// The program's own tables as one JSON object. tools/reference makes the pages of the manual's
// reference from it, so they cannot differ from the program.
#pragma once

#include <span>
#include <string>

#include "cli/reference/command_tree.h"

namespace faultline::harness {
class System;
}

namespace faultline::cli {

std::string reference_tables(const CommandDescription& program,
                             std::span<const harness::System* const> systems);

}  // namespace faultline::cli
