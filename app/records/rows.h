// Turns the lines that a query or a command prints into records. Pure.
#pragma once

#include <span>
#include "app/records/identity.h"

namespace faultline::harness {

/// Columns separated by tabs or `|` become a JSON object, unless `id` is a pattern. Under the
/// last-value guarantee, the first column is the key.
std::vector<WrittenRecord> rows_in(std::span<const std::string> lines, bool has_header,
                                   const Program& program);

}  // namespace faultline::harness
