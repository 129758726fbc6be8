// What consumers get of stored batches. A log holds two things that Kafka's has not: the header `decision` in markers, and the
// attribute that compaction sets where it has purged something. Replicas need both. Clients would show them or stumble over them.
#pragma once

#include "codec/records.h"

namespace faultline::protocol {

/// `stored` without those two, and with new checksums where that has changed a batch. The bytes of records are shared, but for
/// those of markers. Requires: each part of `stored` is one batch.
codec::Records as_clients_see(codec::Records stored);

}  // namespace faultline::protocol
