// What the harness itself asks of the brokers for a program's share group.
//
// Where a share group starts, and whether it gets aborted records, are settings of the group on the
// brokers, and clients refuse both. So the harness does the operator's part. Its requests leave
// from the program's node, reach no probe, and end with the program's process.
#pragma once

#include "app/protocols/interceptor.h"
#include "app/servers/kafka/shares/share_log.h"

namespace faultline::harness {

/// Sets share.auto.offset.reset=earliest and share.isolation.level=read_committed, except for one
/// that the group already has, and notes its settings in `log`. Does nothing if `log` has them.
/// Suspends. Errors: cancelled; timed_out if the brokers are out of reach; unsupported, which also
/// fails the run, if the brokers are not our own.
Result<> prepare_share_group(Interceptor& interceptor, const std::string& group, ShareLog& log);

}  // namespace faultline::harness
