// What a client tells ClusterConfig::observer about its requests. The meaning of an error code
// depends on the request and on what the client has sent before, and a client hides both when it
// retries.
#pragma once

#include <cstdint>
#include <optional>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"

namespace faultline::client {

/// The place of a code in its response. The same code has another meaning in each.
enum class ErrorField : std::uint8_t {
  usual,
  session,          // The code of a whole Fetch, ShareFetch or ShareAcknowledge.
  acknowledgement,  // The code of a partition's acknowledgements in the last two.
};

/// A request to a coordinator is reported when it is sent, and again when its response arrives. Any
/// other request is reported only for each error code in its response.
struct ObservedCall {
  protocol::ApiKey api{};
  std::optional<protocol::ErrorCode> code{};  // It is unset while the request is being sent.
  bool is_withdrawn = false;  // The request has failed before any byte of it was written.

  bool joins = false;   // The client asks for a new membership of a group.
  bool leaves = false;  // A heartbeat ends the membership.
  bool aborts = false;  // Applies to EndTxn.
  ErrorField field = ErrorField::usual;
  /// A coordinator's response has this code besides the call's result, which is reported next.
  bool is_additional = false;
  /// Applies to Produce and EndTxn. It is 0 for a producer without transactions.
  std::int16_t transaction_version = 0;
  /// These two apply to the requests of a transaction that go to a coordinator.
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
};

}  // namespace faultline::client
