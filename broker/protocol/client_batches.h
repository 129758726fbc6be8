// Converts stored batches for consumers. Our log has two extensions to Kafka's format: markers have
// a `decision` header, and compaction sets an attribute where it has purged data. Replicas need
// both, but clients would display them or fail on them.
#pragma once

#include "codec/records.h"

namespace faultline::protocol {

/// Returns `stored` without the `decision` header and the purge attribute. Changed batches get new
/// checksums. The bytes of records are shared, except in markers. Requires: each part of `stored`
/// is one batch.
codec::Records as_clients_see(codec::Records stored);

}  // namespace faultline::protocol
