#include "broker/client/cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace faultline::client {
namespace {

using protocol::ErrorCode;

// The longest pause that a broker can ask for.
constexpr Duration throttle_max = 30s;

// The longest wait for a connection while there are other brokers to try. A broker whose process is
// stopped accepts connections but never responds.
constexpr Duration wait_with_others_max = 1s;

}  // namespace

Cluster::Cluster(const Env& env, ClusterConfig config, std::string_view name)
    : env_(env),
      clock_(env.clock),
      config_(std::move(config)),
      retry_(config_.retry, env.random.child(name).stream("client.retry")),
      reconnect_(config_.reconnect, env.random.child(name).stream("client.reconnect")),
      tasks_(env.tasks) {
  ENSURE(config_.validate().has_value());
  RandomStream first = env.random.child(name).stream("client.bootstrap");
  next_candidate_ = static_cast<std::uint32_t>(first.below(config_.bootstrap.size()));
}

// ---- metadata ----

Time Cluster::expiry_of(const TopicMetadata& topic) const {
  // As in the Java client, metadata last for retry.backoff.ms at least. Otherwise they could expire
  // before the task that waits for them has run.
  return after(topic.fetched_at, std::max(config_.metadata_age_max, config_.retry.min));
}

bool Cluster::is_fresh(const TopicMetadata& topic) const {
  return !topic.is_stale && topic.error == ErrorCode::none && clock_.now() < expiry_of(topic);
}

Time Cluster::fresh_until(std::string_view topic) const {
  const TopicMetadata* found = metadata_.topic(topic);
  return found != nullptr && is_fresh(*found) ? expiry_of(*found) : clock_.now();
}

std::optional<Leader> Cluster::known_leader(const TopicPartition& partition) const {
  const TopicMetadata* topic = metadata_.topic(partition.topic);
  return topic != nullptr && is_fresh(*topic) ? last_leader(partition) : std::nullopt;
}

std::optional<Leader> Cluster::last_leader(const TopicPartition& partition) const {
  const TopicMetadata* topic = metadata_.topic(partition.topic);
  if (topic == nullptr || topic->is_stale || topic->error != ErrorCode::none) return std::nullopt;
  const auto found = topic->partitions.find(partition.partition);
  if (found == topic->partitions.end() || found->second.leader < 0 ||
      !metadata_.brokers.contains(found->second.leader))
    return std::nullopt;
  return Leader{found->second.leader, found->second.leader_epoch, topic->id};
}

ClientResult<Leader> Cluster::leader(const TopicPartition& partition, Time deadline) {
  return retrying(deadline, [&]() -> ClientResult<Leader> {
    if (const std::optional<Leader> known = known_leader(partition)) return *known;
    mark_stale(partition.topic);
    TRY(refresh_if_needed(partition.topic, deadline));
    if (const std::optional<Leader> known = known_leader(partition)) return *known;
    const PartitionMetadata* found = metadata_.partition(partition);
    return ClientError(
        found == nullptr ? ErrorCode::unknown_topic_or_partition : ErrorCode::leader_not_available,
        to_string(partition));
  });
}

ClientResult<std::int32_t> Cluster::partition_count(const std::string& topic, Time deadline) {
  return retrying(deadline, [&]() -> ClientResult<std::int32_t> {
    TRY(refresh_if_needed(topic, deadline));
    const TopicMetadata* found = metadata_.topic(topic);
    if (found == nullptr || found->partitions.empty())
      return ClientError(ErrorCode::unknown_topic_or_partition, topic);
    return static_cast<std::int32_t>(found->partitions.size());
  });
}

void Cluster::mark_stale(std::string_view topic) {
  const auto found = metadata_.topics.find(topic);
  if (found != metadata_.topics.end() && !std::exchange(found->second.is_stale, true))
    ++metadata_changes_;
}

ClientResult<> Cluster::refresh_if_needed(const std::string& topic, Time deadline) {
  want(topic);
  const TopicMetadata* found = metadata_.topic(topic);
  if (found != nullptr && is_fresh(*found)) return {};
  TRY(refresh(deadline));
  found = metadata_.topic(topic);
  if (found == nullptr) return ClientError(ErrorCode::unknown_topic_or_partition, topic);
  if (found->error != ErrorCode::none) return ClientError(found->error, topic);
  return {};
}

ClientResult<> Cluster::refresh(Time deadline) {
  const std::uint64_t seen = refreshes_;
  const Mutex::Guard guard = TRY(refreshing_.lock(deadline));
  // If two more refreshes have completed, the second refresh began after this call, and so included
  // all topics that this call needs.
  if (refreshes_ >= seen + 2) return {};

  // Request only the topics that are still in use. A request for a topic that was deleted long ago
  // could create the topic again. The time is the default of metadata.max.idle.ms.
  constexpr Duration idle_max = 5min;
  std::erase_if(wanted_at_,
                [&](const auto& entry) { return after(entry.second, idle_max) < clock_.now(); });

  protocol::MetadataRequest request;
  request.topics.emplace();
  for (const auto& [topic, when] : wanted_at_) request.topics->push_back({{}, topic});
  request.allow_auto_topic_creation = config_.auto_create_topics_allowed;
  const protocol::MetadataResponse response = TRY(ask_metadata(request, deadline));
  metadata_.merge(response, clock_.now());
  ++metadata_changes_;
  ++refreshes_;
  return {};
}

ClientResult<protocol::MetadataResponse> Cluster::ask_metadata(
    const protocol::MetadataRequest& request, Time deadline) {
  // Ask the brokers in turn, because a broker that is cut off from its cluster always responds with
  // stale metadata.
  protocol::MetadataResponse response = TRY(call_next(informant_, request, {.deadline = deadline}));
  if (response.brokers.empty())
    return ClientError(ErrorCode::broker_not_available, "the broker knows of no broker");
  for (const auto& topic : response.topics) {
    if (topic.error_code != ErrorCode::none)
      observe({protocol::ApiKey::metadata, topic.error_code});
  }
  return response;
}

ClientResult<Metadata> Cluster::describe(std::optional<std::vector<std::string>> topics,
                                         Time deadline) {
  protocol::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  if (topics.has_value()) {
    request.topics.emplace();
    for (std::string& topic : *topics) request.topics->push_back({{}, std::move(topic)});
  }

  const protocol::MetadataResponse response =
      TRY(retrying(deadline, [&] { return ask_metadata(request, deadline); }));
  Metadata fresh;
  fresh.merge(response, clock_.now());
  metadata_.brokers = fresh.brokers;
  ++metadata_changes_;
  metadata_.controller = fresh.controller;
  return fresh;
}

// ---- connections ----

ClientResult<Endpoint> Cluster::endpoint_of(std::int32_t id) const {
  if (id < 0) {
    const auto index = static_cast<std::size_t>(-1 - id);
    ENSURE(index < config_.bootstrap.size());
    return config_.bootstrap[index];
  }
  const auto found = metadata_.brokers.find(id);
  if (found == metadata_.brokers.end())
    return ClientError(ErrorCode::broker_not_available, fmt::format("broker {} is not known", id));
  return found->second;
}

ClientResult<std::shared_ptr<Connection>> Cluster::connection(std::int32_t id, Lane lane,
                                                              Time deadline) {
  return connections_[{id, lane}].get(
      {env_, tasks_, config_.connection, reconnect_}, [&] { return endpoint_of(id); }, deadline);
}

/// Returns the ids of the brokers to try. Leaves out `avoided` unless there is no alternative.
std::vector<std::int32_t> Cluster::candidates(std::optional<std::int32_t> avoided) const {
  std::vector<std::int32_t> ids;
  for (const auto& [id, endpoint] : metadata_.brokers) ids.push_back(id);
  for (std::size_t i = 0; i < config_.bootstrap.size(); ++i)
    ids.push_back(-1 - static_cast<std::int32_t>(i));

  if (config_.like_java) {
    // The Java client has one connection per broker and prefers open connections. It falls back to
    // the bootstrap list only when no broker is left, so it avoids a broker that has just timed
    // out. Without this filter, our client would try that broker again on another connection.
    std::vector<std::int32_t> unbroken = ids;
    std::erase_if(unbroken, [](std::int32_t id) { return id < 0; });
    for (const auto& [key, kept] : connections_) {
      if (!kept.usable()) std::erase(unbroken, key.first);
    }
    if (!unbroken.empty()) ids = std::move(unbroken);
  }

  const auto found = avoided ? std::ranges::find(ids, *avoided) : ids.end();
  if (found == ids.end()) return ids;
  const Endpoint left_out = *endpoint_of(*avoided);
  // Start with the brokers after the avoided broker, so that repeated calls try all brokers.
  std::ranges::rotate(ids, found);
  std::vector<std::int32_t> others = ids;
  std::erase_if(others, [&](std::int32_t id) { return *endpoint_of(id) == left_out; });
  return others.empty() ? ids : others;
}

ClientResult<std::int32_t> Cluster::any_broker(Time deadline, std::optional<std::int32_t> avoided) {
  const std::vector<std::int32_t> candidates = this->candidates(avoided);
  for (const std::int32_t id : candidates) {
    const auto found = connections_.find({id, Lane::normal});
    if (found != connections_.end() && found->second.usable()) return id;
  }

  // Each attempt begins with a different broker. Otherwise the client might only ever try a broker
  // that accepts connections but never responds.
  ClientError last;
  const std::size_t start = next_candidate_++;
  for (std::size_t i = 0; i < candidates.size(); ++i) {
    const std::int32_t id = candidates[(start + i) % candidates.size()];
    const bool is_last = i + 1 == candidates.size();
    const Time attempt_deadline =
        is_last ? deadline : std::min(deadline, after(clock_.now(), wait_with_others_max));
    ClientResult<std::shared_ptr<Connection>> opened =
        connection(id, Lane::normal, attempt_deadline);
    if (opened) return id;
    last = std::move(opened).error();
    // Stop if the login is refused, because every broker would refuse it. Also stop at the
    // deadline, so that the untried brokers are not counted as failed and get no reconnect delay.
    const bool is_refused = !last.is_transport() && !last.retriable();
    if (last.is_cancelled() || is_refused || clock_.now() >= deadline) break;
  }
  return last;
}

ClientResult<std::int32_t> Cluster::next_broker(std::optional<std::int32_t>& last, Time deadline) {
  const std::optional<std::int32_t> before = std::exchange(last, std::nullopt);
  const Time attempt_deadline =
      before ? std::min(deadline, after(clock_.now(), wait_with_others_max)) : deadline;
  ClientResult<std::int32_t> next = any_broker(attempt_deadline, before);
  // Allow the previous broker again, because the other brokers may be dead.
  if (!next && before && !next.error().is_cancelled()) next = any_broker(deadline);
  if (next) last = *next;
  return next;
}

ClientResult<std::int32_t> Cluster::controller(Time deadline) {
  const auto usable = [&] {
    return metadata_.brokers.contains(metadata_.controller) &&
           metadata_.controller != avoided_controller_;
  };
  if (!usable()) TRY(refresh(deadline));
  if (usable()) return metadata_.controller;
  return any_broker(deadline, avoided_controller_);
}

void Cluster::note_throttle(std::int32_t id, std::int32_t throttle_time_ms) {
  if (throttle_time_ms <= 0) return;
  const Time until = after(
      clock_.now(), std::min<Duration>(std::chrono::milliseconds(throttle_time_ms), throttle_max));
  for (const Lane lane : {Lane::normal, Lane::fetch}) connections_[{id, lane}].pause_until(until);
}

}  // namespace faultline::client
