// Writes files on the real machine for the report on a user's program. The code that runs
// inside a simulation may not do that itself.
#pragma once

#include <string>

namespace faultline::harness {

/// Adds a line to a file in `folder`, which is created if need be. A failure is ignored.
void append_note(const std::string& folder, const std::string& name, const std::string& line);

}  // namespace faultline::harness
