// Selects the error codes that a fault can give a request, from the table that the workloads share
// (harness/systems/kafka/error_table.h). This code does no I/O.
#pragma once

#include <span>
#include <string_view>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "harness/systems/kafka/error_table.h"

namespace faultline::harness {

struct InjectedError {
  using Effect = ErrorEffect;

  protocol::ApiKey api{};
  protocol::ErrorCode code{};
  Effect effect = Effect::refused;
  /// True if a correct program need not survive the error, or if the error contradicts the state of
  /// the brokers.
  bool is_fatal = false;
  protocol::Version since = 0;
  bool RequestTraits::* needs = nullptr;

  bool fits(const RequestTraits& request) const {
    return request.version >= since && (needs == nullptr || request.*needs);
  }
  bool is_possible(bool is_carried_out) const {
    return effect != (is_carried_out ? Effect::refused : Effect::carried_out);
  }
};

/// For each kind of request, the usual code comes first.
std::span<const InjectedError> injected_errors();

/// `name` is a code such as "NOT_COORDINATOR", or empty for the usual code. Returns: nullptr if
/// this kind of request never gets the code.
const InjectedError* find_injected_error(protocol::ApiKey api, std::string_view name);

}  // namespace faultline::harness
