// Lists the error codes that Apache Kafka returns for each client request, and whether the request
// has taken effect in each case. This code does no I/O.
//
// Codes that result from a change in the cluster are not listed as retriable, because other faults
// cause that change for real. For example, a leader change causes FENCED_LEADER_EPOCH, and a pause
// causes UNKNOWN_MEMBER_ID.
// Sources: the lists of possible errors in Kafka's response classes; ReplicaManager and the two
// coordinators.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"

namespace faultline::harness {

/// The properties of a request that decide which error codes it can get.
struct RequestTraits {
  protocol::Version version = 0;
  bool has_producer_id = false;    // Applies to Produce.
  bool is_transactional = false;   // Applies to Produce and InitProducerId.
  bool has_fetch_session = false;  // Applies to Fetch, ShareFetch and ShareAcknowledge.
  bool requires_stable = false;    // Applies to OffsetFetch (KIP-447).
};

struct InjectedError {
  /// Whether the broker has carried out the request. A read-only request counts as carried out.
  enum class Effect : std::uint8_t { refused, carried_out, either };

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
