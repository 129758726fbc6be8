// Converts stored batches for consumers. Our log holds two things that Kafka's log does not: the
// header `decision` in markers, and the attribute that compaction sets where it has purged
// something. Replicas need both. Clients would display them or fail on them.
#pragma once

#include "codec/records.h"

namespace faultline::protocol {

/// Returns `stored` without the `decision` header and the purge attribute. Changed batches get new
/// checksums. The bytes of records are shared, except in markers. Requires: each part of `stored`
/// is one batch.
codec::Records as_clients_see(codec::Records stored);

}  // namespace faultline::protocol
