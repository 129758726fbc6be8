// The error codes of each request of a client: what Kafka's Java client does with the code, what
// entitles a broker to return it, and whether the request has then taken effect. The workloads
// check responses against this table, and `app` injects errors from it. This code does no I/O.
//
// The protocol guide calls many codes retriable. But the Java client handles a list of codes for
// each request, and throws for the others. Brokers therefore translate their errors into those
// lists (KIP-890, "Compatibility"), which were shorter up to release 3.3.1.
// Sources, in Kafka 4.4.0 and 3.3.1: the response handlers of AbstractCoordinator,
// ConsumerCoordinator, AbstractHeartbeatRequestManager, CommitRequestManager, FetchCollector,
// FetchSessionHandler, ShareFetchCollector, ShareSessionHandler, ShareConsumeRequestManager,
// OffsetFetcherUtils, Metadata, Sender and TransactionManager. For the effects: ReplicaManager,
// SharePartition and the two coordinators.
//
// The table leaves out what cannot end that client: administrative requests, ApiVersions, and the
// codes of Metadata other than a topic's.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/client/observed_call.h"

namespace faultline::harness {

enum class ClientReaction : std::uint8_t {
  retries,   // The same call can be made again.
  recovers,  // The client goes on, but loses its membership, transaction, position or batch.
  ends,      // The application gets an exception that it cannot handle.
};

/// A state of a client or of its cluster that entitles a broker to return a fatal code.
enum class ErrorCause : std::uint8_t {
  leaving,
  second_membership,  // The coordinator may know a static member by another member id.
  mixed_assignors,
  migration_limited,
  group_full,
  group_bytes_limited,
  group_gone,  // The member may have been expelled, and its group deleted or converted.
  awaits_upgrade,
  shared_transactional_id,
  transaction_timed_out,
  late_init,  // An InitProducerId without a response may have arrived later.
  late_end,   // So may the EndTxn of an earlier transaction in the same epoch.
  nothing_added,
  commit,
  transactional_id_expired,
  no_transaction,
  transaction_version_1,
  record_limited,
  coordinator_lost_state,
  damaged_log,
};

/// The properties of a request that decide which error codes `app` can give it.
struct RequestTraits {
  protocol::Version version = 0;
  bool has_producer_id = false;    // Applies to Produce.
  bool is_transactional = false;   // Applies to Produce and InitProducerId.
  bool has_fetch_session = false;  // Applies to Fetch, ShareFetch and ShareAcknowledge.
  bool requires_stable = false;    // Applies to OffsetFetch (KIP-447).
};

/// Whether the broker has carried out the request. A read-only request counts as carried out.
enum class ErrorEffect : std::uint8_t { refused, carried_out, either };

struct ErrorInjection {
  ErrorEffect effect = ErrorEffect::refused;
  protocol::Version since = 0;
  bool RequestTraits::* needs = nullptr;
};

struct ErrorRule {
  protocol::ApiKey api{};
  protocol::ErrorCode code{};
  ClientReaction reaction = ClientReaction::ends;
  std::vector<ErrorCause> causes;  // Any of these excuses a code that ends the client.
  /// It is unset for a code that `app` does not inject. A leader change, for example, causes
  /// FENCED_LEADER_EPOCH for real.
  std::optional<ErrorInjection> injection;
  client::ErrorField field = client::ErrorField::usual;
};

/// For each kind of request, the usual code comes first.
std::span<const ErrorRule> error_rules();

/// Returns why the code of `call` is a mistake of the broker, such as "SyncGroup got
/// COORDINATOR_LOAD_IN_PROGRESS, which ends the Java client". Returns nothing if the client
/// survives the code, or if one of its causes holds. Requires: `call` has an error code.
std::optional<std::string> mistake_in_response(const client::ObservedCall& call,
                                               const std::function<bool(ErrorCause)>& holds);

}  // namespace faultline::harness
