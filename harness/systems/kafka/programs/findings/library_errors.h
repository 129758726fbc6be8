// Requests with which a client library has broken Kafka's protocol, whatever the program has asked of it. Pure.
//
// Sources: KIP-98 for sequence numbers and the states of a transaction, KIP-360 for new epochs.
#pragma once

#include <optional>

#include "harness/systems/kafka/programs/findings/story.h"

namespace faultline::harness {

/// The first such error in a run, with the library's name. Two more are certain only with a record that they have lost,
/// so story_of_loss() looks for those: a sequence number that is used twice, and a new epoch within a transaction.
std::optional<Story> find_library_error(const Observation& seen);

}  // namespace faultline::harness
