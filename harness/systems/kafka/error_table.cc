#include "harness/systems/kafka/error_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "base/check.h"
#include "broker/client/error.h"

namespace faultline::harness {
namespace {

class ErrorTable {
 public:
  ErrorTable() {
    add_produce();
    add_reads();
    add_offset_requests();
    add_classic_membership();
    add_heartbeat(ApiKey::consumer_group_heartbeat);
    add_transaction_requests();
    add_share_requests();
  }

  std::vector<ErrorRule> rows;

 private:
  using ApiKey = protocol::ApiKey;
  using Codes = std::initializer_list<protocol::ErrorCode>;
  using Causes = std::vector<ErrorCause>;
  using Injection = std::optional<ErrorInjection>;
  using Traits = RequestTraits;
  using enum protocol::ErrorCode;
  using enum ErrorCause;

  struct Place {
    // NOLINTNEXTLINE(google-explicit-constructor): most requests have only the usual field
    Place(ApiKey request, client::ErrorField where = client::ErrorField::usual)
        : api(request), field(where) {}

    ApiKey api;
    client::ErrorField field;
  };
  static Place session_of(ApiKey api) { return {api, client::ErrorField::session}; }
  static Place acknowledgement_in(ApiKey api) { return {api, client::ErrorField::acknowledgement}; }

  static Injection refused(protocol::Version since = 0, bool Traits::* needs = nullptr) {
    return ErrorInjection{ErrorEffect::refused, since, needs};
  }
  static Injection carried_out(protocol::Version since = 0, bool Traits::* needs = nullptr) {
    return ErrorInjection{ErrorEffect::carried_out, since, needs};
  }
  static Injection either(protocol::Version since = 0, bool Traits::* needs = nullptr) {
    return ErrorInjection{ErrorEffect::either, since, needs};
  }

  void retries(Place place, Codes codes, const Injection& injection = {}) {
    for (const auto code : codes)
      rows.push_back({place.api, code, ClientReaction::retries, {}, injection, place.field});
  }
  void recovers(Place place, Codes codes, const Injection& injection = {}) {
    for (const auto code : codes)
      rows.push_back({place.api, code, ClientReaction::recovers, {}, injection, place.field});
  }
  void ends(Place place, Codes codes, const Causes& causes, const Injection& injection = {}) {
    for (const auto code : codes)
      rows.push_back({place.api, code, ClientReaction::ends, causes, injection, place.field});
  }

  /// Adds the retriable errors of a coordinator. The request may take effect despite an error,
  /// because a coordinator can lose its partition between a write and its commit.
  void add_coordinator_errors(ApiKey api, const Injection& injection) {
    retries(api, {coordinator_not_available, not_coordinator}, injection);
    retries(api, {coordinator_load_in_progress},
            injection->effect == ErrorEffect::either ? refused() : injection);
  }

  static Causes causes_of_fencing() {
    return {shared_transactional_id, transaction_timed_out, coordinator_lost_state, late_init};
  }

  // A batch that is refused for good costs a plain producer only its records. In a transaction it
  // is refused again in every attempt.
  void add_produce() {
    constexpr ApiKey api = ApiKey::produce;
    retries(api, {request_timed_out, not_enough_replicas_after_append}, carried_out());
    retries(api, {not_leader_or_follower}, either());
    retries(api, {not_enough_replicas, unknown_topic_or_partition, corrupt_message}, refused());
    retries(api, {kafka_storage_error}, refused(4));
    retries(api, {concurrent_transactions}, refused(12, &Traits::is_transactional));
    retries(api, {unknown_topic_id}, refused(13));

    recovers(api, {out_of_order_sequence_number, unknown_producer_id, invalid_producer_epoch},
             refused(0, &Traits::has_producer_id));
    recovers(api, {transaction_abortable});
    // Under version 2 the end of a transaction changes the epoch. So a write to one that has timed
    // out is refused for its epoch, from which every client can recover (KIP-588, KIP-890).
    ends(api, {invalid_txn_state}, {no_transaction, transaction_version_1},
         refused(0, &Traits::is_transactional));
    ends(api, {invalid_producer_id_mapping}, {transactional_id_expired},
         refused(0, &Traits::is_transactional));
    ends(api, {message_too_large, record_list_too_large}, {record_limited, no_transaction},
         refused());
    ends(api, {invalid_timestamp}, {record_limited, no_transaction});
    ends(api, {invalid_record}, {record_limited, no_transaction}, refused());
    ends(api, {topic_authorization_failed, unknown_server_error}, {no_transaction}, refused());
    ends(api, {producer_fenced}, causes_of_fencing());
    ends(api,
         {cluster_authorization_failed, transactional_id_authorization_failed, unsupported_version},
         {});
  }

  void add_reads() {
    for (const ApiKey api :
         {ApiKey::fetch, ApiKey::list_offsets, ApiKey::offset_for_leader_epoch}) {
      retries(api, {not_leader_or_follower, unknown_topic_or_partition, kafka_storage_error},
              carried_out());
      ends(api, {topic_authorization_failed}, {}, carried_out());
      recovers(api, {unknown_server_error}, carried_out());
    }

    retries(ApiKey::fetch, {unknown_leader_epoch}, carried_out(9));
    retries(ApiKey::fetch, {unknown_topic_id}, carried_out(13));
    retries(session_of(ApiKey::fetch), {fetch_session_id_not_found, invalid_fetch_session_epoch},
            carried_out(7, &Traits::has_fetch_session));
    // In Kafka 3.3.1 this error of one partition can fail a whole fetch that waits.
    retries(session_of(ApiKey::fetch), {offset_out_of_range});
    retries(ApiKey::fetch, {replica_not_available, fenced_leader_epoch, offset_not_available,
                            inconsistent_topic_id});
    recovers(ApiKey::fetch, {offset_out_of_range}, carried_out());
    ends(ApiKey::fetch, {corrupt_message}, {damaged_log}, carried_out());

    retries(ApiKey::list_offsets, {leader_not_available}, carried_out());
    retries(ApiKey::list_offsets, {unknown_leader_epoch}, carried_out(4));
    retries(ApiKey::list_offsets, {offset_not_available}, carried_out(5));
    retries(ApiKey::offset_for_leader_epoch, {unknown_leader_epoch}, carried_out(2));
    ends(ApiKey::metadata, {invalid_topic_exception, topic_authorization_failed}, {});
  }

  void add_offset_requests() {
    retries(ApiKey::find_coordinator, {coordinator_not_available}, carried_out());
    // Release 3.3.1 does not retry COORDINATOR_NOT_AVAILABLE here, but a healthy Kafka returns it.
    add_coordinator_errors(ApiKey::offset_fetch, carried_out());
    retries(ApiKey::offset_fetch, {unstable_offset_commit},
            carried_out(7, &Traits::requires_stable));
    ends(ApiKey::offset_fetch, {group_authorization_failed}, {}, carried_out());

    for (const ApiKey api : {ApiKey::offset_commit, ApiKey::txn_offset_commit}) {
      add_coordinator_errors(api, either());
      retries(api, {request_timed_out}, carried_out());
      retries(api, {unknown_topic_or_partition}, refused());
      recovers(api, {unknown_member_id, illegal_generation}, refused());
      recovers(api, {stale_member_epoch});
      ends(api,
           {group_authorization_failed, offset_metadata_too_large, invalid_commit_offset_size,
            topic_authorization_failed},
           {}, refused());
    }
    retries(ApiKey::offset_commit, {rebalance_in_progress}, refused());
    ends(ApiKey::offset_commit, {fenced_instance_id}, {second_membership, coordinator_lost_state});
    ends(ApiKey::offset_commit, {group_id_not_found}, {group_gone, coordinator_lost_state});

    constexpr ApiKey in_transaction = ApiKey::txn_offset_commit;
    retries(in_transaction, {concurrent_transactions, throttling_quota_exceeded});
    recovers(in_transaction, {fenced_instance_id, group_id_not_found, transaction_abortable});
    ends(in_transaction, {invalid_producer_epoch, producer_fenced}, causes_of_fencing());
    ends(in_transaction, {invalid_producer_id_mapping}, {transactional_id_expired});
    ends(in_transaction, {invalid_txn_state}, {late_end, coordinator_lost_state});
  }

  void add_classic_membership() {
    for (const ApiKey api : {ApiKey::join_group, ApiKey::sync_group, ApiKey::heartbeat}) {
      retries(api, {coordinator_not_available, not_coordinator, rebalance_in_progress}, refused());
      recovers(api, {unknown_member_id}, refused());
      ends(api, {group_authorization_failed}, {}, refused());
      ends(api, {fenced_instance_id}, {second_membership, coordinator_lost_state});
      if (api == ApiKey::join_group) continue;
      recovers(api, {illegal_generation}, refused());
      ends(api, {group_max_size_reached}, {group_bytes_limited});
    }

    // A loading coordinator responds to a Heartbeat without an error, and has to respond to a
    // SyncGroup with REBALANCE_IN_PROGRESS (KAFKA-21468).
    retries(ApiKey::join_group, {coordinator_load_in_progress}, refused());
    ends(ApiKey::sync_group, {coordinator_load_in_progress}, {}, refused());
    ends(ApiKey::join_group, {group_max_size_reached}, {group_full, group_bytes_limited},
         refused(4));
    // A coordinator that has accepted the JoinGroup has no such reason at SyncGroup (KAFKA-21719).
    ends(ApiKey::join_group, {inconsistent_group_protocol}, {mixed_assignors, migration_limited});

    add_coordinator_errors(ApiKey::leave_group, refused());
    recovers(ApiKey::leave_group, {unknown_member_id, fenced_instance_id, group_id_not_found});
  }

  // Adds the heartbeat of a consumer group (KIP-848) or of a share group.
  void add_heartbeat(ApiKey api) {
    add_coordinator_errors(api, refused());
    recovers(api, {unknown_member_id, fenced_member_epoch}, refused());
    ends(api, {group_authorization_failed}, {}, refused());
    ends(api, {group_max_size_reached}, {group_full, group_bytes_limited});
    ends(api, {group_id_not_found},
         {group_gone, leaving, migration_limited, coordinator_lost_state});
    if (api == ApiKey::consumer_group_heartbeat)
      ends(api, {unreleased_instance_id, fenced_instance_id},
           {second_membership, leaving, coordinator_lost_state});
  }

  // A broker counts each request of a session, so only an error that ends the session can refuse
  // one. And it locks no records for a fetch that fails, so `app` gives a ShareFetch no other.
  void add_share_requests() {
    retries(acknowledgement_in(ApiKey::share_acknowledge),
            {not_leader_or_follower, coordinator_not_available}, carried_out());
    for (const ApiKey api : {ApiKey::share_fetch, ApiKey::share_acknowledge}) {
      retries(session_of(api), {share_session_not_found, invalid_share_session_epoch},
              refused(0, &Traits::has_fetch_session));
      retries(session_of(api), {share_session_limit_reached});
      ends(session_of(api), {unsupported_version}, {awaits_upgrade});

      retries(acknowledgement_in(api), {share_session_not_found, invalid_share_session_epoch});
      // The records are delivered again. Their lock may have ended, a leader that has loaded its
      // state again may know no such offsets, and Kafka's leader passes on that a group is gone.
      recovers(acknowledgement_in(api),
               {invalid_record_state, invalid_request, group_id_not_found});
    }
    retries(ApiKey::share_fetch,
            {not_leader_or_follower, replica_not_available, kafka_storage_error,
             fenced_leader_epoch, unknown_leader_epoch, offset_not_available,
             unknown_topic_or_partition, unknown_topic_id, inconsistent_topic_id});
    ends(ApiKey::share_fetch, {corrupt_message}, {damaged_log});

    add_heartbeat(ApiKey::share_group_heartbeat);
    ends(ApiKey::share_group_heartbeat, {unsupported_version}, {awaits_upgrade});
  }

  void add_transaction_requests() {
    for (const ApiKey api :
         {ApiKey::end_txn, ApiKey::add_offsets_to_txn, ApiKey::add_partitions_to_txn}) {
      const bool is_end = api == ApiKey::end_txn;
      add_coordinator_errors(api, either());
      retries(api, {concurrent_transactions}, refused());
      retries(api, {throttling_quota_exceeded});
      recovers(api, {unknown_producer_id});
      ends(api, {invalid_producer_id_mapping}, {transactional_id_expired}, refused());
      // A commit after the transaction's timeout has to get PRODUCER_FENCED (KAFKA-20785).
      ends(api, {invalid_txn_state},
           is_end ? Causes{late_end, nothing_added, coordinator_lost_state} : Causes{}, refused());
      ends(api, {transactional_id_authorization_failed}, {}, refused());
      ends(api, {producer_fenced}, causes_of_fencing(), refused(2));
      ends(api, {invalid_producer_epoch}, causes_of_fencing());
      if (!is_end) recovers(api, {transaction_abortable});
    }
    ends(ApiKey::end_txn, {transaction_abortable}, {commit});
    retries(ApiKey::add_partitions_to_txn, {unknown_topic_or_partition}, refused());
    ends(ApiKey::add_partitions_to_txn, {topic_authorization_failed}, {}, refused());

    constexpr ApiKey init = ApiKey::init_producer_id;
    retries(init, {coordinator_load_in_progress}, either());
    retries(init, {coordinator_not_available, not_coordinator},
            either(0, &Traits::is_transactional));
    retries(init, {concurrent_transactions}, refused(0, &Traits::is_transactional));
    retries(init, {throttling_quota_exceeded});
    recovers(init, {transaction_abortable});
    ends(init, {transactional_id_authorization_failed}, {}, refused(0, &Traits::is_transactional));
    ends(init, {cluster_authorization_failed}, {}, refused());
    ends(init, {producer_fenced, invalid_producer_epoch}, causes_of_fencing());
  }
};

// What the Java client does with a code that the table does not list for a request.
enum class UnlistedCodes : std::uint8_t {
  fatal,
  retriable_after_3_3,  // Later releases retry all retriable codes.
  retriable,            // It retries those. With another code the request can never succeed.
  harmless,
};

UnlistedCodes unlisted_codes_of(const client::ObservedCall& call) {
  using enum protocol::ApiKey;
  if (call.field != client::ErrorField::usual || call.leaves) return UnlistedCodes::retriable;
  switch (call.api) {
    case produce:
      return call.transaction_version == 0 ? UnlistedCodes::harmless : UnlistedCodes::retriable;
    case list_offsets:
    case offset_for_leader_epoch:
    case metadata: return UnlistedCodes::harmless;
    case find_coordinator:
    case heartbeat:
    case leave_group:
    case add_partitions_to_txn: return UnlistedCodes::retriable;
    case offset_fetch:
    case txn_offset_commit:
    case init_producer_id:
    case add_offsets_to_txn:
    case end_txn: return UnlistedCodes::retriable_after_3_3;
    default: return UnlistedCodes::fatal;
  }
}

// Completes "although".
std::string_view absence_of(ErrorCause cause) {
  using enum ErrorCause;
  switch (cause) {
    case second_membership: return "no other member can have its instance id";
    case mixed_assignors: return "all members have a common assignor";
    case group_full: return "the group is not full";
    case group_bytes_limited: return "the scenario does not limit the bytes of a group";
    case group_gone: return "the group cannot have been deleted or converted";
    case awaits_upgrade: return "the cluster awaits no upgrade";
    case shared_transactional_id: return "no other producer or timeout can have fenced it";
    case late_end: return "no earlier EndTxn of that epoch can have arrived late";
    case commit: return "the request was an abort";
    case transactional_id_expired: return "the transactional id cannot have expired";
    case record_limited: return "the scenario sets no such limit";
    case damaged_log: return "no fault has hit a disk";
    default: return {};
  }
}

}  // namespace

std::span<const ErrorRule> error_rules() {
  static const ErrorTable table;
  return table.rows;
}

std::optional<std::string> mistake_in_response(const client::ObservedCall& call,
                                               const std::function<bool(ErrorCause)>& holds) {
  const protocol::ErrorCode code = call.code.value();
  ENSURE(code != protocol::ErrorCode::none);
  const UnlistedCodes unlisted = unlisted_codes_of(call);
  const auto mistake = [&](std::string_view why) {
    const bool is_in_transaction = call.transaction_version > 0;
    return fmt::format(
        "{}{}{} got {}, which {}",
        call.field == client::ErrorField::acknowledgement ? "an acknowledgement in " : "",
        to_string(call.api),
        is_in_transaction ? fmt::format(" in a transaction of version {}", call.transaction_version)
                          : "",
        to_string(code), why);
  };
  const std::string_view is_fatal =
      unlisted == UnlistedCodes::retriable ? "no retry cures" : "ends the Java client";

  const std::span<const ErrorRule> rules = error_rules();
  const auto rule = std::ranges::find_if(rules, [&](const ErrorRule& one) {
    return one.api == call.api && one.code == code && one.field == call.field;
  });
  if (rule != rules.end()) {
    if (rule->reaction != ClientReaction::ends || std::ranges::any_of(rule->causes, holds))
      return std::nullopt;
    const std::string_view absence = rule->causes.empty() ? "" : absence_of(rule->causes.front());
    return mistake(fmt::format("{}{}{}", is_fatal, absence.empty() ? "" : ", although ", absence));
  }

  if (unlisted == UnlistedCodes::harmless) return std::nullopt;
  if (!client::is_retriable(code) || unlisted == UnlistedCodes::fatal) return mistake(is_fatal);
  if (unlisted == UnlistedCodes::retriable) return std::nullopt;
  return mistake("the Java client 3.3.1 does not retry");
}

}  // namespace faultline::harness
