#include "app/servers/kafka/error_codes.h"

#include <algorithm>
#include <vector>

namespace faultline::harness {
namespace {

class ErrorTable {
 public:
  ErrorTable() {
    add_partition_requests();
    add_group_requests();
    add_transaction_requests();
    add_share_requests();
  }

  std::vector<InjectedError> rows;

 private:
  using ApiKey = protocol::ApiKey;
  using ErrorCode = protocol::ErrorCode;
  using Effect = InjectedError::Effect;
  using Codes = std::initializer_list<ErrorCode>;

  struct Condition {
    protocol::Version since;
    bool RequestTraits::* needs;
  };

  void retriable(ApiKey api, Effect effect, Codes codes, Condition condition = {0, nullptr}) {
    for (const ErrorCode code : codes)
      rows.push_back({api, code, effect, false, condition.since, condition.needs});
  }

  void fatal(ApiKey api, Effect effect, Codes codes, Condition condition = {0, nullptr}) {
    for (const ErrorCode code : codes)
      rows.push_back({api, code, effect, true, condition.since, condition.needs});
  }

  /// Adds the retriable errors of a coordinator. The request may take effect despite an error,
  /// because a coordinator can lose its partition between a write and its commit.
  void add_coordinator_errors(ApiKey api, Effect effect) {
    retriable(api, effect, {ErrorCode::coordinator_not_available, ErrorCode::not_coordinator});
    retriable(api, effect == Effect::either ? Effect::refused : effect,
              {ErrorCode::coordinator_load_in_progress});
  }

  void add_partition_requests() {
    using enum ErrorCode;
    using enum Effect;
    retriable(ApiKey::produce, carried_out, {request_timed_out, not_enough_replicas_after_append});
    retriable(ApiKey::produce, either, {not_leader_or_follower});
    retriable(ApiKey::produce, refused,
              {not_enough_replicas, unknown_topic_or_partition, corrupt_message});
    retriable(ApiKey::produce, refused, {kafka_storage_error}, {4, nullptr});
    retriable(ApiKey::produce, refused, {concurrent_transactions},
              {12, &RequestTraits::is_transactional});
    retriable(ApiKey::produce, refused, {unknown_topic_id}, {13, nullptr});

    fatal(ApiKey::produce, refused,
          {out_of_order_sequence_number, unknown_producer_id, invalid_producer_epoch},
          {0, &RequestTraits::has_producer_id});
    fatal(ApiKey::produce, refused, {invalid_txn_state, invalid_producer_id_mapping},
          {0, &RequestTraits::is_transactional});
    fatal(ApiKey::produce, refused,
          {message_too_large, record_list_too_large, invalid_record, topic_authorization_failed,
           unknown_server_error});

    for (const ApiKey api :
         {ApiKey::fetch, ApiKey::list_offsets, ApiKey::offset_for_leader_epoch}) {
      retriable(api, carried_out,
                {not_leader_or_follower, unknown_topic_or_partition, kafka_storage_error});
      fatal(api, carried_out, {topic_authorization_failed, unknown_server_error});
    }

    retriable(ApiKey::fetch, carried_out, {unknown_leader_epoch}, {9, nullptr});
    retriable(ApiKey::fetch, carried_out, {unknown_topic_id}, {13, nullptr});
    retriable(ApiKey::fetch, carried_out, {fetch_session_id_not_found, invalid_fetch_session_epoch},
              {7, &RequestTraits::has_fetch_session});
    fatal(ApiKey::fetch, carried_out, {offset_out_of_range, corrupt_message});

    retriable(ApiKey::list_offsets, carried_out, {leader_not_available});
    retriable(ApiKey::list_offsets, carried_out, {unknown_leader_epoch}, {4, nullptr});
    retriable(ApiKey::list_offsets, carried_out, {offset_not_available}, {5, nullptr});
    retriable(ApiKey::offset_for_leader_epoch, carried_out, {unknown_leader_epoch}, {2, nullptr});
  }

  void add_group_requests() {
    using enum ErrorCode;
    using enum Effect;
    retriable(ApiKey::find_coordinator, carried_out, {coordinator_not_available});
    add_coordinator_errors(ApiKey::offset_fetch, carried_out);
    retriable(ApiKey::offset_fetch, carried_out, {unstable_offset_commit},
              {7, &RequestTraits::requires_stable});
    fatal(ApiKey::offset_fetch, carried_out, {group_authorization_failed});

    for (const ApiKey api : {ApiKey::offset_commit, ApiKey::txn_offset_commit}) {
      add_coordinator_errors(api, either);
      retriable(api, carried_out, {request_timed_out});
      retriable(api, refused, {unknown_topic_or_partition});
      fatal(api, refused,
            {unknown_member_id, illegal_generation, group_authorization_failed,
             offset_metadata_too_large});
      fatal(api, refused, {invalid_commit_offset_size, topic_authorization_failed});
    }
    retriable(ApiKey::offset_commit, refused, {rebalance_in_progress});

    for (const ApiKey api : {ApiKey::join_group, ApiKey::sync_group, ApiKey::heartbeat}) {
      retriable(api, refused, {coordinator_not_available, not_coordinator, rebalance_in_progress});
      fatal(api, refused, {unknown_member_id, group_authorization_failed});
      if (api != ApiKey::join_group) fatal(api, refused, {illegal_generation});
    }

    // A loading coordinator responds to a Heartbeat without an error. The Java client does not
    // retry a SyncGroup that fails because the coordinator is loading.
    retriable(ApiKey::join_group, refused, {coordinator_load_in_progress});
    fatal(ApiKey::sync_group, refused, {coordinator_load_in_progress});
    fatal(ApiKey::join_group, refused, {group_max_size_reached}, {4, nullptr});
    add_coordinator_errors(ApiKey::leave_group, refused);
    add_coordinator_errors(ApiKey::consumer_group_heartbeat, refused);
    fatal(ApiKey::consumer_group_heartbeat, refused,
          {unknown_member_id, fenced_member_epoch, group_authorization_failed});
  }

  // A broker counts each request of a session, so only an error that ends the session can refuse
  // one. And it locks no records for a fetch that fails, so no error follows a ShareFetch.
  void add_share_requests() {
    using enum ErrorCode;
    using enum Effect;
    retriable(ApiKey::share_acknowledge, carried_out,
              {not_leader_or_follower, coordinator_not_available});
    for (const ApiKey api : {ApiKey::share_fetch, ApiKey::share_acknowledge})
      retriable(api, refused, {share_session_not_found, invalid_share_session_epoch},
                {0, &RequestTraits::has_fetch_session});
    add_coordinator_errors(ApiKey::share_group_heartbeat, refused);
    fatal(ApiKey::share_group_heartbeat, refused,
          {unknown_member_id, fenced_member_epoch, group_authorization_failed});
  }

  void add_transaction_requests() {
    using enum ErrorCode;
    using enum Effect;
    for (const ApiKey api :
         {ApiKey::end_txn, ApiKey::add_offsets_to_txn, ApiKey::add_partitions_to_txn}) {
      add_coordinator_errors(api, either);
      retriable(api, refused, {concurrent_transactions});
      fatal(
          api, refused,
          {invalid_producer_id_mapping, invalid_txn_state, transactional_id_authorization_failed});
      fatal(api, refused, {producer_fenced}, {2, nullptr});
    }
    retriable(ApiKey::add_partitions_to_txn, refused, {unknown_topic_or_partition});
    fatal(ApiKey::add_partitions_to_txn, refused, {topic_authorization_failed});

    const Condition is_transactional{0, &RequestTraits::is_transactional};
    retriable(ApiKey::init_producer_id, either, {coordinator_load_in_progress});
    retriable(ApiKey::init_producer_id, either, {coordinator_not_available, not_coordinator},
              is_transactional);
    retriable(ApiKey::init_producer_id, refused, {concurrent_transactions}, is_transactional);
    fatal(ApiKey::init_producer_id, refused, {transactional_id_authorization_failed},
          is_transactional);
    fatal(ApiKey::init_producer_id, refused, {cluster_authorization_failed});
  }
};

}  // namespace

std::span<const InjectedError> injected_errors() {
  static const ErrorTable table;
  return table.rows;
}

const InjectedError* find_injected_error(protocol::ApiKey api, std::string_view name) {
  const std::span<const InjectedError> errors = injected_errors();
  const auto found = std::ranges::find_if(errors, [&](const InjectedError& error) {
    return error.api == api && (name.empty() || to_string(error.code) == name);
  });
  return found == errors.end() ? nullptr : &*found;
}

}  // namespace faultline::harness
