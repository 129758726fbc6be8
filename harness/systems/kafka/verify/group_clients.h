// The clients of a verification that are members of a group. Each function is the body of a fiber,
// and returns when the recording stops.
#pragma once

#include <string>

#include "harness/systems/kafka/verify/recording.h"

namespace faultline::harness::verify {

/// Reads the partitions that the group assigns to it. It commits twice a second, and before a
/// partition is revoked.
void run_group_reader(Recording& recording, const std::string& name);

/// For each record that it reads, writes a new record to the same partition of the copy topic. It
/// commits the new records and its offsets in one transaction. It aborts every tenth transaction on
/// purpose, and then processes the same records again.
void run_copier(Recording& recording, const std::string& name);

}  // namespace faultline::harness::verify
