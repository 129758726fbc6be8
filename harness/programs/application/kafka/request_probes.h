// The kinds of request to a broker at which a fault can aim (protocols/request_kind.h).
#pragma once

#include <span>
#include <string_view>

#include "base/probe.h"
#include "broker/protocol/api.h"
#include "harness/programs/application/protocols/request_kind.h"

namespace faultline::harness {

struct RequestProbes : RequestKind {
  protocol::ApiKey api;
};

/// Returns the kinds of request in order of importance.
std::span<const RequestProbes> request_probes();
/// nullptr if faults do not aim at this kind of request.
const RequestProbes* probes_of(protocol::ApiKey api);
/// nullptr if no probe of a request has this name.
const RequestProbes* probes_named(std::string_view name);

}  // namespace faultline::harness
