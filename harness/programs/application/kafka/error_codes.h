// The error codes that Apache Kafka returns for each request of a client, and what it has done with the request by then. Pure.
//
// Codes that follow from a change of the cluster are not among the retriable ones, because the other faults cause the real
// change: FENCED_LEADER_EPOCH after a move, UNKNOWN_MEMBER_ID after a pause.
// Sources: the lists of possible errors in Kafka's response classes; ReplicaManager and the two coordinators.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"

namespace faultline::harness {

/// What decides which codes a request can get.
struct RequestTraits {
  protocol::Version version = 0;
  bool has_producer_id = false;    // a Produce
  bool is_transactional = false;   // a Produce or an InitProducerId
  bool has_fetch_session = false;  // a Fetch
  bool requires_stable = false;    // an OffsetFetch (KIP-447)
};

struct InjectedError {
  /// What the broker has done with the request. A request that only reads counts as carried out.
  enum class Effect : std::uint8_t { refused, carried_out, either };

  protocol::ApiKey api{};
  protocol::ErrorCode code{};
  Effect effect = Effect::refused;
  bool is_fatal = false;  // a correct program need not survive it, or it contradicts the state of the brokers
  protocol::Version since = 0;
  bool RequestTraits::* needs = nullptr;

  bool fits(const RequestTraits& request) const { return request.version >= since && (needs == nullptr || request.*needs); }
  bool is_possible(bool is_carried_out) const { return effect != (is_carried_out ? Effect::refused : Effect::carried_out); }
};

/// Of each request, the usual code comes first.
std::span<const InjectedError> injected_errors();

/// `name`: "NOT_COORDINATOR"; empty: the usual code. Returns: nullptr if such a request never gets it.
const InjectedError* find_injected_error(protocol::ApiKey api, std::string_view name);

}  // namespace faultline::harness
