// Pure functions that find requests in which a client library violates Kafka's protocol, regardless
// of how the program uses the library.
//
// Sources: KIP-98 for sequence numbers and the states of a transaction, KIP-360 for new epochs.
#pragma once

#include <optional>

#include "harness/programs/application/kafka/explanation.h"

namespace faultline::harness {

/// Finds the first protocol error in a run, and names the library. Two other errors are certain
/// only if they lost a record, so explain_loss() looks for them: a sequence number that is used
/// twice, and a new epoch within a transaction.
std::optional<Explanation> find_library_error(const Observation& seen);

/// Finds a running process whose last OffsetFetch failed because the coordinator was unavailable.
std::optional<Explanation> find_forgotten_offset_fetch(const Observation& seen);

/// Finds a failed OffsetFetch that librdkafka never retried, which is an open bug (issue 5586).
/// This is only a warning. Otherwise the bug would fail every consumer's test, and end the search
/// before the program's own mistakes are found.
std::optional<Explanation> find_unavoidable_standstill(const Observation& seen);

}  // namespace faultline::harness
