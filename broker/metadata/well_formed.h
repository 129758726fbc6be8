// What brokers take for granted of a single metadata record. A node checks it before it stores the records of another node.
#pragma once

#include <span>

#include "base/result.h"
#include "broker/metadata/records.h"

namespace faultline::metadata {

/// Errors: malformed, with the first record that no controller makes.
Result<> check_well_formed(std::span<const Record> records);

}  // namespace faultline::metadata
