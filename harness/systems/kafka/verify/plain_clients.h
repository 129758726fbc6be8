// The clients of a verification that belong to no group. Each function is the body of a fiber, and
// returns when the recording stops.
#pragma once

#include <string>

#include "harness/systems/kafka/verify/recording.h"

namespace faultline::harness::verify {

/// Sends records to the partitions of the topic in turn, at the planned rate, without waiting for
/// their acknowledgements.
void run_writer(Recording& recording, const std::string& name);

/// Reads all partitions of `topic` from their beginning.
void run_reader(Recording& recording, const std::string& name, const std::string& topic);

/// Asks for the leaders of the topic twice a second, and notes their changes.
void watch_leaders(Recording& recording);

}  // namespace faultline::harness::verify
