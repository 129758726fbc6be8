#include "broker/health/observation.h"

#include <algorithm>

#include "base/text.h"
#include "broker/client/admin/visibility.h"
#include "broker/client/responder.h"
#include "broker/health/tls_stores.h"
#include "broker/protocol/messages/describe_configs.h"
#include "broker/protocol/messages/metadata.h"
#include "runtime/sync.h"

namespace faultline::health {
namespace {

using client::ClientError;

constexpr const char* min_isr_key = "min.insync.replicas";
constexpr const char* responders_check = "who responds at the advertised addresses";
constexpr const char* unclean_key = "unclean.leader.election.enable";
// An idle voter of Apache Kafka fetches every 500 ms.
constexpr Duration voter_wait_max = 1500ms;
constexpr Duration voter_poll_pause = 100ms;

/// Returns whether the error means that the server is unavailable, rather than that it refuses the
/// request.
bool is_unavailable(const ClientError& error) {
  return error.is_transport() ? error.transport != Errc::unsupported : error.retriable();
}

class Observer {
 public:
  Observer(client::Admin& admin, const std::function<Time()>& deadline)
      : admin_(admin), deadline_(deadline) {}

  client::ClientResult<Observation> run() {
    TRY(ask_for_topics());
    seen_.brokers = admin_.cluster().metadata().brokers;
    ask_for_fenced();
    for (const auto& [id, address] : seen_.brokers) ask_for_directories(id);
    for (const auto& [id, address] : seen_.brokers) check_responder(id);
    ask_for_quorum();
    wait_for_voters();
    ask_for_settings();
    ask_for_reassignments();
    ask_for_hanging();
    ask_for_tls(admin_.cluster(), deadline_, seen_);
    return std::move(seen_);
  }

 private:
  /// Returns whether `result` has a value. If not, records that `check` could not be made.
  template <class Value>
  bool checked(const char* check, const client::ClientResult<Value>& result) {
    if (result) return true;
    seen_.not_checked.try_emplace(check, to_string(result.error()));
    const ClientError& error = result.error();
    if (error.code == protocol::ErrorCode::cluster_authorization_failed) {
      seen_.denied.insert(check);
    } else if (!is_unserved(error)) {
      seen_.failed.insert(check);
    }
    return false;
  }

  client::ClientResult<> ask_for_topics() {
    client::TopicListing listing = TRY(client::list_visible_topics(admin_.cluster(), deadline_()));
    seen_.topics = std::move(listing.topics);
    if (listing.completeness) return {};

    const ClientError& error = listing.completeness.error();
    if (client::is_denial(error)) {
      seen_.missing_rights.push_back(error.detail);
    } else {
      seen_.unknown_total = to_string(error);
    }
    return {};
  }

  void ask_for_fenced() {
    const auto cluster = admin_.describe_cluster(deadline_());
    if (!checked("fenced brokers", cluster)) return;
    cluster_id_ = cluster->cluster_id;
    for (const auto& [id, broker] : cluster->brokers) {
      if (broker.rack && !broker.rack->empty()) seen_.racks[id] = *broker.rack;
      if (!broker.is_fenced) continue;
      seen_.fenced.insert(id);
      seen_.brokers.erase(id);
    }
  }

  void ask_for_directories(std::int32_t broker) {
    const auto status = admin_.describe_status(broker, deadline_());
    if (!status && is_unavailable(status.error())) {
      seen_.unreachable[broker] = to_string(status.error());
    } else if (checked("data directories", status)) {
      seen_.directories[broker] = status->directories;
      seen_.full_directories[broker] = status->full_directories;
      seen_.full_limits[broker] = status->full_limits;
      seen_.strays[broker] = status->strays;
      seen_.stopped_queues[broker] = status->stopped_queues;
      for (const auto& [topic, partition, age_ms] : status->unclean_elections) {
        // A deleted topic has nothing left to check.
        if (!seen_.topics.contains(topic)) continue;
        const std::chrono::milliseconds age(std::clamp<std::int64_t>(age_ms, 0, INT32_MAX));
        Duration& known =
            seen_.unclean_elections.try_emplace({topic, partition}, age).first->second;
        known = std::min<Duration>(known, age);
      }
      if (status->is_quorum_port_open) seen_.open_quorum_ports.insert(broker);
    }
  }

  void check_responder(std::int32_t broker) {
    if (seen_.unreachable.contains(broker)) return;
    const client::ClientResult<client::Responder> responder = identify(broker);
    if (!checked(responders_check, responder)) return;
    if (!responder->node_id)
      seen_.not_checked.try_emplace(responders_check, "a broker does not show its id");

    if (responder->node_id.value_or(broker) != broker) {
      seen_.wrong_responders[broker] = "node " + std::to_string(*responder->node_id);
    } else {
      compare_metadata(broker);
    }
    if (!seen_.wrong_responders.contains(broker)) return;
    // These describe the process that has responded instead.
    seen_.directories.erase(broker);
    seen_.full_limits.erase(broker);
    seen_.strays.erase(broker);
    seen_.stopped_queues.erase(broker);
    seen_.open_quorum_ports.erase(broker);
  }

  client::ClientResult<client::Responder> identify(std::int32_t broker) {
    std::vector<std::int32_t> ids(seen_.fenced.begin(), seen_.fenced.end());
    for (const auto& [id, address] : seen_.brokers) ids.push_back(id);
    const Time deadline = deadline_();
    const auto connection =
        TRY(admin_.cluster().connection(broker, client::Lane::normal, deadline));
    return client::identify_responder(*connection, ids, deadline);
  }

  // A restored copy that still advertises its original's address sends clients to the live cluster.
  // Both have the same cluster id, but they know the other brokers at different addresses.
  void compare_metadata(std::int32_t broker) {
    protocol::MetadataRequest request;
    request.topics.emplace();
    const auto response = admin_.cluster().call(broker, request, {.deadline = deadline_()});
    if (!response && response.error().transport == Errc::unsupported) {
      seen_.wrong_responders[broker] = "a controller's listener";  // It does not serve Metadata.
      return;
    }
    if (!checked("the addresses of the brokers", response)) return;
    if (!cluster_id_.empty() && response->cluster_id.value_or(cluster_id_) != cluster_id_) {
      seen_.wrong_responders[broker] = "a broker of cluster " + *response->cluster_id;
      return;
    }

    for (const auto& other : response->brokers) {
      const Endpoint address{other.host, static_cast<std::uint16_t>(other.port)};
      const auto listed = seen_.brokers.find(other.node_id);
      if (listed != seen_.brokers.end() && listed->second != address)
        seen_.disagreements.try_emplace(broker, other.node_id, address);
    }
  }

  // Apache Kafka and older brokers report only when they last heard from each voter. A voter that
  // has just stopped shows in those times because its time does not advance.
  void wait_for_voters() {
    if (!seen_.quorum || !seen_.quorum->problems.empty()) return;
    const auto leader =
        std::ranges::find(seen_.quorum->voters, seen_.quorum->leader, &client::QuorumReplica::id);
    if (leader == seen_.quorum->voters.end()) return;
    const std::int64_t began_ms = leader->last_fetch_ms;

    const Clock& clock = admin_.cluster().clock();
    const Time give_up = after(clock.now(), voter_wait_max);
    for (bool is_first = true;; is_first = false) {
      seen_.silent_voters.clear();
      if (!seen_.quorum) return;
      for (const client::QuorumReplica& voter : seen_.quorum->voters) {
        if (voter.id != seen_.quorum->leader && voter.last_fetch_ms < began_ms)
          seen_.silent_voters.insert(voter.id);
      }
      if (seen_.silent_voters.empty() || clock.now() >= give_up) return;
      if (!is_first && !sleep_until(after(clock.now(), voter_poll_pause))) return;
      ask_for_quorum();
    }
  }

  void ask_for_quorum() {
    const auto quorum = admin_.describe_quorum(deadline_());
    if (!quorum && is_unavailable(quorum.error())) {
      seen_.quorum.emplace();
    } else if (checked("the metadata quorum", quorum)) {
      seen_.quorum = *quorum;
    }
  }

  // Sends a single request to a broker that has already responded. The controller listed in the
  // metadata may be down.
  void ask_for_settings() {
    protocol::DescribeConfigsRequest request;
    for (const auto& [name, topic] : seen_.topics)
      request.resources.push_back({static_cast<std::int8_t>(client::ResourceType::topic), name,
                                   std::vector<std::string>{min_isr_key, unclean_key}});
    if (request.resources.empty()) return;

    client::Cluster& cluster = admin_.cluster();
    const client::CallOptions options{.deadline = deadline_()};
    const auto response = seen_.directories.empty()
                              ? cluster.call_any(request, options)
                              : cluster.call(seen_.directories.begin()->first, request, options);
    if (!checked(min_isr_key, response)) return;

    const auto hidden =
        std::ranges::find(response->results, protocol::ErrorCode::topic_authorization_failed,
                          &protocol::DescribeConfigsResponse::Resource::error_code);
    if (hidden != response->results.end())
      seen_.missing_rights.push_back("this user lacks DescribeConfigs on topics such as " +
                                     hidden->resource_name);

    for (const auto& topic : response->results) {
      // A topic may have been deleted meanwhile.
      const bool is_gone = topic.error_code == protocol::ErrorCode::unknown_topic_or_partition;
      if (topic.error_code != protocol::ErrorCode::none) {
        seen_.not_checked.try_emplace(min_isr_key, to_string(topic.error_code));
        if (!is_gone) seen_.failed.insert(min_isr_key);
      }
      for (const auto& entry : topic.configs) {
        if (entry.name == min_isr_key)
          seen_.min_isr[topic.resource_name] =
              integer_value<std::int32_t>(entry.value.value_or("")).value_or(1);
        if (entry.name == unclean_key && entry.value == "true")
          seen_.with_unclean_election.insert(topic.resource_name);
      }
    }
  }

  void ask_for_reassignments() {
    const auto is_short = [](const auto& entry) {
      return entry.second.isr.size() < entry.second.replicas.size();
    };
    const auto has_short_partition = [&](const auto& entry) {
      return std::ranges::any_of(entry.second.partitions, is_short);
    };
    if (std::ranges::none_of(seen_.topics, has_short_partition)) return;
    if (seen_.quorum && seen_.quorum->leader < 0) return;

    const auto moves = admin_.list_reassignments(deadline_());
    if (checked("reassignments", moves)) seen_.reassignments = *moves;
  }

  // The search for hanging transactions needs responses from every leader and every coordinator.
  void ask_for_hanging() {
    std::set<TopicPartition> partitions;
    bool all_respond = seen_.unreachable.empty() && seen_.wrong_responders.empty();
    for (const auto& [name, topic] : seen_.topics) {
      for (const auto& [index, partition] : topic.partitions) {
        partitions.insert({name, index});
        all_respond = all_respond && partition.leader >= 0;
      }
    }
    if (!all_respond) {
      seen_.not_checked["hanging transactions"] = "the search needs the leaders of all partitions";
      return;
    }

    client::TransactionAdmin transactions(admin_);
    auto hanging = transactions.hanging_in(partitions, deadline_());
    if (!hanging && client::is_denial(hanging.error())) {
      // The search needs Read, which a user for monitoring can do without while nothing is open.
      if (const auto unstable = with_open_transactions(partitions))
        hanging = transactions.hanging_in(*unstable, deadline_());
    }
    if (!hanging && client::is_denial(hanging.error())) {
      seen_.missing_rights.push_back(
          "the search for hanging transactions needs Read on their topics, and Describe on "
          "__transaction_state and on all transactional ids (" +
          to_string(hanging.error()) + ")");
    } else if (checked("hanging transactions", hanging)) {
      seen_.hanging = *hanging;
    }
  }

  /// Returns the partitions whose last stable offset is not known to have reached the high
  /// watermark of a moment before.
  client::ClientResult<std::set<TopicPartition>> with_open_transactions(
      std::set<TopicPartition> partitions) {
    std::map<TopicPartition, std::int64_t> wanted;
    for (const TopicPartition& partition : partitions) wanted[partition] = client::latest_offset;
    const auto ends = TRY(admin_.offsets(wanted, deadline_()));
    const auto stable = TRY(admin_.offsets(wanted, deadline_(), client::Isolation::read_committed));

    for (const auto& [partition, found] : stable) {
      const auto end = ends.find(partition);
      if (!found || end == ends.end() || !end->second) continue;
      if (found->offset >= end->second->offset) partitions.erase(partition);
    }
    return partitions;
  }

  client::Admin& admin_;
  const std::function<Time()>& deadline_;
  std::string cluster_id_;  // This is empty if it is not known.
  Observation seen_;
};

}  // namespace

bool is_unserved(const ClientError& error) {
  return error.transport == Errc::unsupported ||
         error.code == protocol::ErrorCode::unsupported_version;
}

client::ClientResult<Observation> observe(client::Admin& admin,
                                          const std::function<Time()>& deadline) {
  return Observer(admin, deadline).run();
}

}  // namespace faultline::health
