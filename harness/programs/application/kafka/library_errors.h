// Requests with which a client library has broken Kafka's protocol, whatever the program has asked of it. Pure.
//
// Sources: KIP-98 for sequence numbers and the states of a transaction, KIP-360 for new epochs.
#pragma once

#include <optional>

#include "harness/programs/application/kafka/story.h"

namespace faultline::harness {

/// The first such error in a run, with the library's name. Two more are certain only with a record that they have lost,
/// so story_of_loss() looks for those: a sequence number that is used twice, and a new epoch within a transaction.
std::optional<Story> find_library_error(const Observation& seen);

/// A running process whose last OffsetFetch has failed because the coordinator was away.
std::optional<Story> find_forgotten_offset_fetch(const Observation& seen);

/// The same in librdkafka, where it is an open bug (issue 5586). It would fail the test of each consumer, whatever the program
/// does, and end the search before the program's own mistakes are found. So it is only a warning.
std::optional<Story> find_unavoidable_standstill(const Observation& seen);

}  // namespace faultline::harness
