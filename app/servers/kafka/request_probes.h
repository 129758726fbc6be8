// The kinds of broker requests that a fault can target (trace/request_kind.h).
#pragma once

#include <string_view>

#include "app/model/request_kind.h"
#include "broker/protocol/api.h"

namespace faultline::harness {

struct RequestProbes : RequestKind {
  protocol::ApiKey api;
};

/// Returns the kinds of request in order of importance.
RequestKinds kafka_request_kinds();
/// Returns nullptr if no fault targets this kind of request.
const RequestProbes* probes_of(protocol::ApiKey api);
/// Returns nullptr if no request probe has this name.
const RequestProbes* probes_named(std::string_view name);

}  // namespace faultline::harness
