// Finds out whose data directory a server was given, before the server writes to it.
//
// Operators reuse directories and volumes. The files of another program are not damaged, so the
// error names that program, and the directory stays exactly as it was.
#pragma once

#include <cstdint>

#include "base/result.h"
#include "runtime/clock.h"
#include "runtime/disk.h"

namespace faultline::quorum {

enum class ServerKind : std::uint8_t { broker, zookeeper };

/// Checks that the directory is new or belongs to a server of this kind. Changes nothing.
/// `timeout` applies to each disk operation. Suspends.
/// Errors: invalid_argument (it belongs to the other server, to Apache Kafka or to Apache
/// ZooKeeper); as the disk.
Result<> check_directory_owner(Disk& disk, Clock& clock, ServerKind self, Duration timeout);
/// Checks only that the directory does not belong to Apache Kafka.
Result<> check_is_not_of_kafka(Disk& disk, Clock& clock, Duration timeout);

}  // namespace faultline::quorum
