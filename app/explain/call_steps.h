// The steps that the calls to the servers of --with show, in any protocol. Pure.
#pragma once

#include "app/explain/attribution.h"
#include "app/trace/server_log.h"

namespace faultline::harness {

/// `output` is where the record belongs.
void add_call_steps(const AppTrace& trace, const IoChannel& output, const FollowedRecord& followed,
                    const Attribution& attribution, Steps& steps);

}  // namespace faultline::harness
