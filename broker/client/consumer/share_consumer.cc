#include "broker/client/consumer/share_consumer.h"

#include <algorithm>
#include <utility>

#include "broker/catalog/probes.h"
#include "broker/protocol/messages/share_group.h"

namespace faultline::client {
namespace {

using protocol::ErrorCode;

std::string new_share_member_id(RandomStream random) {
  const std::uint64_t high = random.next();
  const std::uint64_t low = random.next();
  return to_string(Uuid::of(high, low));
}

ClientError ended_session_error() {
  return {ErrorCode::share_session_not_found, "the session that held the record has ended"};
}

bool ends_share_membership(ErrorCode code) {
  return code == ErrorCode::unknown_member_id || code == ErrorCode::fenced_member_epoch ||
         code == ErrorCode::group_id_not_found;
}

}  // namespace

ShareConsumer::ShareConsumer(const Env& env, ShareConsumerConfig config, std::string_view name)
    : config_(std::move(config)),
      member_id_(new_share_member_id(env.random.child(name).stream("client.member"))),
      cluster_(env, config_.cluster, name),
      coordinator_(cluster_, CoordinatorKind::group, config_.group_id),
      topics_(config_.topics),
      requests_(env.tasks),
      heartbeats_(env.tasks) {
  heartbeats_.spawn("client.share_heartbeats", [this] { send_heartbeats(); });
}

void ShareConsumer::send_heartbeats() {
  protocol::ShareGroupHeartbeatRequest request{.group_id = config_.group_id,
                                               .member_id = member_id_};
  std::uint32_t failures = 0;
  std::vector<std::string> sent;
  bool has_unanswered = false;
  for (Duration pause{}; sleep_until(after(cluster_.clock().now(), pause));) {
    // The coordinator responds to a full request with the assignment, which may have been lost. And
    // a heartbeat without a response may still arrive, and bring old topics back.
    const bool is_full = failures > 0 || request.member_epoch == 0 || sent != topics_ ||
                         (has_unanswered && has_resubscribed_);
    sent = topics_;
    request.subscribed_topic_names = is_full ? std::optional(sent) : std::nullopt;
    const auto response = coordinator_.call(request, {});
    if (!response) {
      has_unanswered = has_unanswered || response.error().is_transport();
      pause = cluster_.retry_delay(++failures);
      if (request.member_epoch != 0 && ends_share_membership(response.error().code)) {
        request.member_epoch = 0;
        assigned_.clear();
      } else {
        note(response.error());
      }
      continue;
    }

    failures = 0;
    pause = std::chrono::milliseconds(std::max(response->heartbeat_interval_ms, 1));
    request.member_epoch = response->member_epoch;
    if (!response->assignment) continue;
    assigned_.clear();
    for (const auto& topic : response->assignment->topic_partitions) {
      for (const std::int32_t index : topic.partitions)
        assigned_.push_back({topic.topic_id, index});
    }
    changed_.notify_all();
  }
}

void ShareConsumer::subscribe(std::vector<std::string> topics) {
  ENSURE(!topics.empty());
  has_resubscribed_ = has_resubscribed_ || topics != topics_;
  topics_ = std::move(topics);
}

void ShareConsumer::note(const ClientError& error) {
  const bool needs_new_session = error.code == ErrorCode::share_session_not_found ||
                                 error.code == ErrorCode::invalid_share_session_epoch ||
                                 error.code == ErrorCode::share_session_limit_reached;
  if (error.retriable() || needs_new_session) {
    retrying_ = error;
  } else {
    polled_ = error;
    changed_.notify_all();
  }
}

// Stale metadata are used until fresh ones arrive, so that one dead leader does not stop the rest.
void ShareConsumer::route() {
  for (auto& [broker, link] : links_) link.wanted.clear();
  std::size_t known = 0;
  for (const auto& [name, topic] : cluster_.metadata().topics) {
    for (const TopicIdPartition& id : assigned_) {
      if (id.topic_id != topic.id) continue;
      const TopicPartition partition{name, id.partition};
      const PartitionMetadata* found = cluster_.metadata().partition(partition);
      if (found == nullptr || found->leader < 0) continue;
      links_.try_emplace(found->leader, found->leader).first->second.wanted[id] = partition;
      if (cluster_.known_leader(partition)) ++known;
    }
  }
  if (known < assigned_.size() && !std::exchange(is_refreshing_, true))
    requests_.spawn("client.share_metadata", [this] { refresh_metadata(); });
}

bool ShareConsumer::may_fetch_from(std::int32_t broker) const {
  if (!config_.fetches_in_turn) return true;
  const auto turn_of = [this](std::int32_t id) { return std::pair(id <= last_fetched_, id); };
  return std::ranges::none_of(links_, [&](const auto& other) {
    return other.second.is_busy ||
           (!other.second.wanted.empty() && turn_of(other.first) < turn_of(broker));
  });
}

void ShareConsumer::refresh_metadata() {
  const Duration timeout = config_.cluster.connection.request_timeout;
  const std::vector<std::string> topics = topics_;  // subscribe() may come in between.
  for (const std::string& topic : topics) cluster_.mark_stale(topic);
  for (const std::string& topic : topics) {
    const auto refreshed =
        cluster_.refresh_if_needed(topic, after(cluster_.clock().now(), timeout));
    if (!refreshed) note(refreshed.error());
  }
  changed_.notify_all();

  if (!sleep_until(after(cluster_.clock().now(), cluster_.retry_delay(3)))) return;
  is_refreshing_ = false;
  changed_.notify_all();
}

ClientResult<std::vector<AcquiredRecord>> ShareConsumer::poll(Duration wait,
                                                              std::int32_t records_max) {
  ENSURE(records_max > 0);
  records_max_ = records_max;
  const Time deadline = after(cluster_.clock().now(), wait);
  do {
    TRY(std::exchange(polled_, {}));
    route();
    for (const auto& [broker, link] : links_) {
      if (link.is_busy) continue;
      if (acquired_.empty() && !link.wanted.empty() && may_fetch_from(broker)) {
        last_fetched_ = broker;
        start(broker, Purpose::fetch);
      } else if (link.session.has_acknowledgements()) {
        start(broker, Purpose::acknowledge);
      }
    }
    if (!acquired_.empty()) break;
    if (const Result<> woken = changed_.wait(deadline); !woken && woken.error() == Errc::cancelled)
      return woken.error();
  } while (acquired_.empty() && cluster_.clock().now() < deadline);
  return std::exchange(acquired_, {});
}

std::vector<AcquiredRecord> ShareConsumer::await_fetches(Time deadline) {
  const auto is_busy = [](const auto& link) { return link.second.is_busy; };
  std::ignore =
      changed_.wait_until([&] { return std::ranges::none_of(links_, is_busy); }, deadline);
  return std::exchange(acquired_, {});
}

ClientResult<> ShareConsumer::await_assignment(Time deadline) {
  TRY(changed_.wait_until([this] { return !assigned_.empty() || !polled_; }, deadline));
  return std::exchange(polled_, {});
}

void ShareConsumer::acknowledge(const AcquiredRecord& record, protocol::AcknowledgeType type) {
  if (!links_.at(record.broker).session.acknowledge(record, type))
    acknowledged_ = ended_session_error();
}

ClientResult<> ShareConsumer::commit(Time deadline) {
  return flush(Purpose::acknowledge, deadline);
}

ClientResult<> ShareConsumer::close(Time deadline) {
  ClientResult<> flushed = flush(Purpose::close, deadline);
  heartbeats_.cancel();
  heartbeats_.join();
  const protocol::ShareGroupHeartbeatRequest leave{
      .group_id = config_.group_id, .member_id = member_id_, .member_epoch = -1};
  // If this fails, the coordinator removes the member after its session timeout.
  if (const auto left = coordinator_.call(leave, {.deadline = deadline}); !left) note(left.error());
  return flushed;
}

ClientResult<> ShareConsumer::flush(Purpose purpose, Time deadline) {
  const bool closes = purpose == Purpose::close;
  for (;;) {
    bool is_done = true;
    for (const auto& [broker, link] : links_) {
      const bool must_send = closes ? link.session.is_open() : link.session.has_acknowledgements();
      if (must_send && !link.is_busy) start(broker, purpose);
      if (must_send || (closes ? link.is_busy : link.is_acknowledging)) is_done = false;
    }
    if (is_done) return std::exchange(acknowledged_, {});
    if (const Result<> woken = changed_.wait(deadline); !woken)
      return ClientError(woken.error()).indefinite_if(true);
  }
}

void ShareConsumer::start(std::int32_t broker, Purpose purpose) {
  Link& link = links_.at(broker);
  ENSURE(!link.is_busy);
  link.is_busy = true;
  requests_.spawn("client.share_request", [this, broker, purpose, &link] {
    const ClientResult<> sent = send(broker, link, purpose);
    link.failures = sent ? 0 : link.failures + 1;
    if (!sent) {
      note(sent.error());
      for (const std::string& topic : topics_) cluster_.mark_stale(topic);
      changed_.notify_all();
      if (!sleep_until(after(cluster_.clock().now(), cluster_.retry_delay(link.failures)))) return;
    }
    link.is_busy = false;
    changed_.notify_all();
  });
}

void ShareConsumer::end_session(Link& link) {
  if (link.session.has_acknowledgements()) acknowledged_ = ended_session_error();
  link.session.restart();
}

template <class Request>
ClientResult<> ShareConsumer::call(Link& link, Request& request, ShareExchange exchange) {
  request.group_id = config_.group_id;
  request.member_id = member_id_;
  if (config_.on_sent) config_.on_sent(exchange);
  if (link.is_acknowledging) reachable(probes::member_acknowledges, exchange.broker);

  const auto response = cluster_.call(exchange.broker, request,
                                      {.broker_may_wait = config_.fetch_wait_max}, Lane::fetch);
  const ClientResult<> ended = response ? link.session.end(exchange, *response) : response.error();
  if (!ended) exchange.error = ClientError(ended.error()).indefinite_if(response.has_value());
  if (config_.on_ended) config_.on_ended(exchange);
  return conclude(link, exchange);
}

ClientResult<> ShareConsumer::send(std::int32_t broker, Link& link, Purpose purpose) {
  const auto connection = cluster_.connection(broker, Lane::fetch, no_deadline);
  if (!connection || *connection != link.connection) end_session(link);
  if (!connection) return connection.error();
  link.connection = *connection;
  link.is_acknowledging = link.session.has_acknowledgements();

  if (purpose != Purpose::fetch || link.session.has_acknowledgements(link.wanted)) {
    if (!link.session.is_open()) return {};
    protocol::ShareAcknowledgeRequest request;
    return call(link, request, link.session.begin(request, purpose == Purpose::close));
  }
  protocol::ShareFetchRequest request{.max_wait_ms = wire_milliseconds(config_.fetch_wait_max),
                                      .min_bytes = 1,
                                      .max_bytes = config_.fetch_bytes_max,
                                      .max_records = records_max_,
                                      .batch_size = records_max_,
                                      .share_acquire_mode = config_.acquire_mode};
  return call(link, request, link.session.begin(request, link.wanted));
}

// Hands the records and the errors of a response to poll() and commit().
ClientResult<> ShareConsumer::conclude(Link& link, ShareExchange& exchange) {
  const bool has_acknowledged = std::exchange(link.is_acknowledging, false);
  if (exchange.error) {
    end_session(link);
    if (has_acknowledged) acknowledged_ = *exchange.error;
    return *exchange.error;
  }

  ClientResult<> fetched;
  for (auto& [id, part] : exchange.parts) {
    for (AcquiredRecord& record : part.records) acquired_.push_back(std::move(record));
    if (part.fetch_error != ErrorCode::none) {
      const std::string& why = part.fetch_error_message;
      fetched = ClientError(part.fetch_error,
                            to_string(part.partition) + (why.empty() ? "" : ": " + why));
    }
    if (part.acknowledge_error == ErrorCode::none) continue;
    acknowledged_ = ClientError(part.acknowledge_error, to_string(part.partition))
                        .indefinite_if(part.acknowledge_error != ErrorCode::invalid_record_state);
  }
  return fetched;
}

}  // namespace faultline::client
