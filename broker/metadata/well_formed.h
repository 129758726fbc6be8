// The assumptions that brokers make about a single metadata record. A node checks them before it
// stores the records of another node.
#pragma once

#include <span>

#include "base/result.h"
#include "broker/metadata/records.h"

namespace faultline::metadata {

/// Errors: malformed; the error names the first record that no controller would produce.
Result<> check_well_formed(std::span<const Record> records);

}  // namespace faultline::metadata
