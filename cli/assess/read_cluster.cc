#include "cli/assess/read_cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "broker/client/admin/visibility.h"

namespace faultline::cli {
namespace {

class ClusterReader {
 public:
  explicit ClusterReader(const Administration& cluster) : cluster_(cluster) {}

  client::ClientResult<harness::assess::SettingsFile> read(std::string topic) && {
    TRY(read_brokers());
    const client::TopicsByName topics = TRY(list_topics(topic));
    std::vector<std::string> user_topics;
    for (const auto& [name, metadata] : topics) {
      if (!name.starts_with("__")) user_topics.push_back(name);
    }

    if (topic.empty() && user_topics.size() == 1) topic = user_topics.front();
    if (topic.empty() && user_topics.size() > 1)
      return Error(Errc::invalid_argument,
                   fmt::format("the cluster has {} topics. Choose one with --topic NAME; "
                               "`faultline health` names the risky ones",
                               user_topics.size()));
    if (!topic.empty() && !topics.contains(topic))
      return Error(Errc::invalid_argument,
                   fmt::format("--topic {}: the cluster has no such topic", topic));

    for (const auto& [name, metadata] : topics) {
      if (name == topic || name.starts_with("__")) add_replicas(name, metadata);
    }
    if (topic.empty()) return std::move(file_);

    count_racks_in_use(topics.find(topic)->second);
    TRY(read_settings(Scope::topic, {client::ResourceType::topic, topic}));
    return std::move(file_);
  }

 private:
  using Scope = harness::assess::Scope;

  /// Fails if a topic is hidden on which the assessment depends: any topic while none is `chosen`,
  /// and otherwise that topic and the internal ones.
  client::ClientResult<client::TopicsByName> list_topics(const std::string& chosen) {
    client::Cluster& brokers = cluster_.admin.cluster();
    if (chosen.empty()) return client::list_all_topics(brokers, cluster_.deadline());

    const std::vector<std::string> needed{chosen, "__consumer_offsets", "__transaction_state"};
    const client::Metadata described = TRY(brokers.describe(needed, cluster_.deadline()));
    for (const auto& [name, topic] : described.topics) {
      if (topic.error == protocol::ErrorCode::topic_authorization_failed)
        return client::ClientError(topic.error, "this user lacks Describe on the topic " + name);
    }
    return cluster_.admin.list_topics(cluster_.deadline());
  }

  client::ClientResult<> read_brokers() {
    const client::ClusterDescription described =
        TRY(cluster_.admin.describe_cluster(cluster_.deadline()));
    std::set<std::string> racks;
    std::int32_t living = -1;
    for (const auto& [id, broker] : described.brokers) {
      if (broker.rack && !broker.rack->empty()) racks.insert(racks_[id] = *broker.rack);
      if (living < 0 && !broker.is_fenced) living = id;
    }
    file_.brokers = std::ssize(described.brokers);
    file_.racks = std::ssize(racks);
    return read_settings(Scope::broker, {client::ResourceType::broker, std::to_string(living)});
  }

  // Skips inherited topic values, so that a broker settings file can override them. Broker defaults
  // are skipped too. The exception is simulated settings, whose defaults differ between Faultline
  // and Kafka.
  client::ClientResult<> read_settings(Scope scope, const client::ConfigResource& resource) {
    for (const client::ConfigEntry& entry :
         TRY(cluster_.admin.describe_configs(resource, cluster_.deadline()))) {
      const bool is_needed =
          !entry.is_default ||
          (scope == Scope::broker && harness::assess::is_simulated({scope, entry.name}));
      if (is_needed && entry.value)
        file_.statements.push_back(
            {scope, entry.name, *entry.value, 0, scope == Scope::topic ? resource.name : ""});
    }
    return {};
  }

  // The replication factor is taken from the partition with the fewest replicas.
  void add_replicas(const std::string& name, const client::TopicMetadata& topic) {
    std::size_t replicas = SIZE_MAX;
    for (const auto& [index, partition] : topic.partitions)
      replicas = std::min(replicas, partition.replicas.size());
    file_.statements.push_back(
        {Scope::topic, "partitions", std::to_string(topic.partitions.size()), 0, name});
    file_.statements.push_back(
        {Scope::topic, "replication.factor", std::to_string(replicas), 0, name});
  }

  // The simulation spreads replicas over all racks. If a real partition uses fewer racks, the
  // simulation gets only that number of racks.
  void count_racks_in_use(const client::TopicMetadata& topic) {
    for (const auto& [index, partition] : topic.partitions) {
      std::set<std::string> racks;
      for (const std::int32_t replica : partition.replicas) racks.insert(racks_[replica]);
      if (racks.size() < partition.replicas.size())
        file_.racks = std::min<std::int64_t>(file_.racks, std::ssize(racks));
    }
  }

  const Administration& cluster_;
  harness::assess::SettingsFile file_{"running cluster"};
  std::map<std::int32_t, std::string> racks_;
};

}  // namespace

client::ClientResult<harness::assess::SettingsFile> read_cluster(const Administration& cluster,
                                                                 std::string topic) {
  return ClusterReader(cluster).read(std::move(topic));
}

}  // namespace faultline::cli
