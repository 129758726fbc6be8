// The moments at which a fault can aim at a program: before and after each kind of request.
//
//   "before Produce"   the program has written the request, and no byte of it has left its machine
//   "after Produce"    the broker has carried it out. The response has come back, and the program has not seen it
//
// The program is the `actor` of both probes, and the broker is their `subject`.
#pragma once

#include <span>
#include <string_view>

#include "base/probe.h"
#include "broker/protocol/api.h"

namespace faultline::harness {

struct RequestProbes {
  protocol::ApiKey api;
  bool moves_data;  // records or offsets
  Probe before;
  Probe after;
};

/// In the order of their importance.
std::span<const RequestProbes> request_probes();
/// nullptr if faults do not aim at this kind of request.
const RequestProbes* probes_of(protocol::ApiKey api);
/// nullptr if no probe of a request has this name.
const RequestProbes* probes_named(std::string_view name);
bool is_request_probe(const Probe& probe);

}  // namespace faultline::harness
