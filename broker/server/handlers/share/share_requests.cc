// ShareFetch and ShareAcknowledge: the checks of a request, its session, its acknowledgements and
// its response. share_poll.h acquires the records.
#include <algorithm>
#include <utility>
#include <vector>

#include "broker/metadata/features.h"
#include "broker/server/handlers/authorization.h"
#include "broker/server/handlers/cluster_view.h"
#include "broker/server/handlers/share/handlers.h"
#include "broker/server/handlers/share/share_poll.h"

namespace faultline {
namespace {

Outcome<share::Sender> share_sender(HandlerContext context, const std::optional<std::string>& group,
                                    const std::optional<std::string>& member) {
  if (level_of(context.broker.image(), metadata::share_version) == 0)
    return ApiError(ErrorCode::unsupported_version, "the feature share.version is 0");
  if (!group || group->size() > INT16_MAX)
    return ApiError(ErrorCode::invalid_request, "the group id is null or too long");
  if (const access::Access access = access_of(context); !access.is_unrestricted())
    TRY(access.require(acl::Operation::read, acl::ResourceType::group, *group));
  if (!member || member->empty() || member->size() > share::MemberId::bytes_max)
    return ApiError(ErrorCode::invalid_request, "a member id must have 1 to 36 bytes");
  return share::Sender{*group, share::MemberId(*member), context.caller.principal};
}

/// The acknowledgements of one request for one partition.
struct PartitionAcks {
  std::vector<protocol::AcknowledgementBatch> batches;
  std::shared_ptr<share::SharePartition> target;
  std::uint64_t version = 0;
  Outcome<> outcome;
};
using RequestAcks = std::map<TopicIdPartition, PartitionAcks>;

/// Joins the ranges of a partition that is named twice, so that they succeed or fail together.
RequestAcks acks_in(const std::vector<protocol::ShareTopic>& topics) {
  RequestAcks acks;
  for (const protocol::ShareTopic& topic : topics) {
    for (const auto& [index, batches] : topic.partitions) {
      if (batches.empty()) continue;
      auto& all = acks[{topic.topic_id, index}].batches;
      all.insert(all.end(), batches.begin(), batches.end());
    }
  }
  return acks;
}

Outcome<> apply_acks(HandlerContext context, const share::Session& session,
                     const TopicIdPartition& id, PartitionAcks& acks, bool is_renewal) {
  TRY(readable_leader(context, id));
  TRY(share::check_form(acks.batches, is_renewal));
  // The member may have lost its right since the fetch, or the group may have got the topic.
  const auto rejects = [](const protocol::AcknowledgementBatch& batch) {
    return std::ranges::count(batch.acknowledge_types, protocol::AcknowledgeType::reject) > 0;
  };
  if (std::ranges::any_of(acks.batches, rejects))
    TRY(check_dead_letter_right(context, session.group));
  acks.target = context.broker.shares().find(session.group, id);
  if (!acks.target || !acks.target->lease().was_ever_renewed()) {
    const auto entry = session.partitions.find(id);
    if (entry != session.partitions.end() && entry->second.was_led)
      return ApiError(ErrorCode::not_leader_or_follower, "the leader or the state has changed");
    return ApiError(ErrorCode::unknown_topic_or_partition, "the group has not fetched it here");
  }
  acks.version = TRY(acks.target->acknowledge(session.member, acks.batches));
  return {};
}

/// Applies `all` before it waits for any, so that one write stores them. Suspends.
template <class Request>
ShareResults acknowledge_shares(HandlerContext context, const Request& request,
                                const share::SessionPtr& session, RequestAcks all, Time deadline) {
  for (auto& [id, acks] : all) {
    acks.outcome = apply_acks(context, *session, id, acks, request.is_renew_ack);
    maybe_yield();
  }
  if (request.share_session_epoch == protocol::closing_share_epoch)
    context.broker.shares().end(session);

  ShareResults results;
  for (auto& [id, acks] : all) {
    if (acks.outcome)
      acks.outcome = acks.target->confirm(session->member, acks.batches, acks.version, deadline);
    auto& result = results[id];
    if (acks.outcome) continue;
    const ApiError& error = acks.outcome.error();
    result.acknowledge_error_code = error.code;
    if (!error.message.empty()) result.acknowledge_error_message = error.message;
  }
  return results;
}

protocol::ShareFetchResponse share_response(HandlerContext context, std::string_view group,
                                            ShareResults results) {
  const metadata::ClusterImage& image = context.broker.image();
  protocol::ShareFetchResponse response;
  response.acquisition_lock_timeout_ms = context.broker.shares().lock_duration_ms(group);
  for (auto& [id, result] : results) {
    result.partition_index = id.partition;
    if (is_elsewhere(result.error_code) || is_elsewhere(result.acknowledge_error_code)) {
      result.current_leader = {-1, -1};
      hint_leader(image, image.partition(id.topic_id, id.partition), result, response,
                  context.caller.listener);
    }
    if (response.responses.empty() || response.responses.back().topic_id != id.topic_id)
      response.responses.push_back({id.topic_id});
    response.responses.back().partitions.push_back(std::move(result));
  }
  return response;
}

Outcome<> check_share_fetch(const protocol::ShareFetchRequest& request, const RequestAcks& acks) {
  const bool has_limits = request.max_bytes != 0 || request.min_bytes != 0 ||
                          request.max_records != 0 || request.max_wait_ms != 0;
  if (request.is_renew_ack && has_limits)
    return ApiError(ErrorCode::invalid_request,
                    "with IsRenewAck, MaxBytes, MinBytes, MaxRecords and MaxWaitMs must be 0");
  if (request.share_acquire_mode != protocol::ShareAcquireMode::batch_optimized &&
      request.share_acquire_mode != protocol::ShareAcquireMode::record_limit)
    return ApiError(ErrorCode::invalid_request, "ShareAcquireMode must be 0 or 1");
  if (request.share_session_epoch == protocol::opening_share_epoch && !acks.empty())
    return ApiError(ErrorCode::invalid_request, "a session's first request cannot acknowledge");
  return {};
}

/// Opens or resumes the session of a fetch, and changes its partitions.
Outcome<share::SessionPtr> share_session_of(HandlerContext context, const share::Sender& sender,
                                            const protocol::ShareFetchRequest& request, Time now) {
  share::Manager& shares = context.broker.shares();
  const std::int32_t epoch = request.share_session_epoch;
  const bool opens = epoch == protocol::opening_share_epoch;
  std::shared_ptr<const std::uint64_t>& connection = context.caller.share_connection;
  if (!connection) connection = shares.new_connection();
  share::SessionPtr session = TRY(opens ? shares.sessions().open(sender, *connection)
                                        : shares.sessions().resume(sender, epoch));
  if (epoch == protocol::closing_share_epoch) return session;

  std::vector<TopicIdPartition> named;
  for (const protocol::ShareTopic& topic : request.topics) {
    for (const auto& one : topic.partitions) named.push_back({topic.topic_id, one.partition_index});
  }
  if (const Outcome<> added = shares.sessions().add(*session, named, now); !added) {
    shares.end(session);
    return added.error();
  }

  if (opens) return session;
  for (const auto& [topic_id, indexes] : request.forgotten_topics_data) {
    for (const std::int32_t index : indexes) shares.sessions().forget(*session, {topic_id, index});
  }
  return session;
}

/// Clients ask again at once for a session, so the refusal takes as long as an empty fetch.
void delay_session_refusal(HandlerContext context, std::string_view group, Time deadline) {
  const bool has_too_many =
      !context.broker.shares().sessions().check_count(*context.caller.share_connection);
  context.broker.replicas().limit_refusals().note(
      context.env, has_too_many ? write_limits::share_sessions : write_limits::shares, group);

  Event ended;
  const LongPolls::Registration registration(context.caller.polls, ended);
  if (context.caller.polls.ended() || context.caller.memory.contended()) return;
  static_cast<void>(ended.wait(deadline));
}

/// Lets the write of a fetch's acknowledgements also renew the leases that the fetch will need.
void renew_share_leases(share::Manager& shares, const share::Session& session, Time arrived) {
  for (const auto& [id, entry] : session.partitions) {
    const std::shared_ptr<share::SharePartition> source = shares.find(session.group, id);
    if (source && source->window() != nullptr && source->next_offset())
      source->renew_lease(arrived - share::Lease::term);
  }
}

Outcome<protocol::ShareFetchResponse> share_fetch(HandlerContext context,
                                                  const protocol::ShareFetchRequest& request,
                                                  MemoryCharge& memory) {
  constexpr std::int32_t wait_ms_max = 10'000;  // As for Fetch.
  const Time arrived = context.env.clock.now();
  const Time deadline =
      after(arrived, std::chrono::milliseconds(std::clamp(request.max_wait_ms, 0, wait_ms_max)));
  const Time store_deadline = context.broker.shares().commons().write_deadline();
  const share::Sender sender = TRY(share_sender(context, request.group_id, request.member_id));
  RequestAcks acks = acks_in(request.topics);
  TRY(check_share_fetch(request, acks));

  const Outcome<share::SessionPtr> found = share_session_of(context, sender, request, arrived);
  if (!found && found.error().code == ErrorCode::share_session_limit_reached)
    delay_session_refusal(context, sender.group, deadline);
  const share::SessionPtr session = TRY(found);
  const std::uint64_t number = ++session->fetches;
  if (!acks.empty()) renew_share_leases(context.broker.shares(), *session, arrived);

  ShareResults results =
      acknowledge_shares(context, request, session, std::move(acks), store_deadline);
  if (request.max_records > 0 && request.max_bytes > 0)
    poll_shares({context, request, *session, number, arrived, deadline, store_deadline, memory},
                results);
  return share_response(context, sender.group, std::move(results));
}

Outcome<protocol::ShareFetchResponse> share_acknowledge(
    HandlerContext context, const protocol::ShareAcknowledgeRequest& request) {
  share::Manager& shares = context.broker.shares();
  const share::Sender sender = TRY(share_sender(context, request.group_id, request.member_id));
  const share::SessionPtr session =
      TRY(shares.sessions().resume(sender, request.share_session_epoch));
  return share_response(context, sender.group,
                        acknowledge_shares(context, request, session, acks_in(request.topics),
                                           shares.commons().write_deadline()));
}

}  // namespace

protocol::ShareFetchResponse handle(HandlerContext context,
                                    const protocol::ShareFetchRequest& request,
                                    MemoryCharge& memory) {
  Outcome<protocol::ShareFetchResponse> done = share_fetch(context, request, memory);
  if (!done) return {.error_code = done.error().code, .error_message = done.error().message};
  return *std::move(done);
}

protocol::ShareAcknowledgeResponse handle(HandlerContext context,
                                          const protocol::ShareAcknowledgeRequest& request) {
  const Outcome<protocol::ShareFetchResponse> done = share_acknowledge(context, request);
  if (!done) return {.error_code = done.error().code, .error_message = done.error().message};

  protocol::ShareAcknowledgeResponse response{
      .acquisition_lock_timeout_ms = done->acquisition_lock_timeout_ms,
      .node_endpoints = done->node_endpoints};
  for (const auto& [topic_id, results] : done->responses) {
    response.responses.push_back({topic_id});
    for (const auto& result : results) {
      response.responses.back().partitions.push_back(
          {result.partition_index, result.acknowledge_error_code, result.acknowledge_error_message,
           result.current_leader});
    }
  }
  return response;
}

}  // namespace faultline
