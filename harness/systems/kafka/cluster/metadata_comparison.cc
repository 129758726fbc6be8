#include "harness/systems/kafka/cluster/metadata_comparison.h"

#include "broker/client/admin/admin.h"
#include "broker/client/admin/admin_error.h"
#include "broker/protocol/messages/api_versions.h"
#include "broker/protocol/messages/describe_configs.h"
#include "checkers/invariants/observed/metadata_agreement.h"
#include "harness/scenario/text_values.h"
#include "harness/systems/kafka/spec/like.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using checkers::ToldMetadata;

constexpr checkers::RuleSet compared_brokers{"comparisons of what all brokers tell as metadata",
                                             {checkers::anomaly::metadata_differ}};

class MetadataReader {
 public:
  MetadataReader(Env& env, RunState& state)
      : state_(state),
        cluster_(env, state.cluster_config(std::string(metadata_reader_name), state.own_timeout()),
                 metadata_reader_name) {}

  /// Returns nothing if a broker has not told everything, and failure() then says why.
  std::vector<ToldMetadata> read_round() {
    std::vector<ToldMetadata> round;
    for (const std::string& broker : broker_names(state_.scenario)) {
      if (const auto asked = ask(round.emplace_back(ToldMetadata{broker})); !asked) {
        failure_ = broker + " did not tell its metadata: " + to_string(asked.error());
        return {};
      }
    }
    return round;
  }
  const std::string& failure() const { return failure_; }

 private:
  template <class Request>
  auto call(const std::string& broker, const Request& request) {
    cluster_.add_broker(state_.id_of(broker), {broker, broker_port});
    return cluster_.call(state_.id_of(broker), request,
                         {.deadline = after(cluster_.clock().now(), state_.own_timeout())});
  }

  client::ClientResult<> ask(ToldMetadata& told) {
    const auto versions = TRY(call(told.node, protocol::ApiVersionsRequest{"faultline", "1"}));
    for (const auto& feature : versions.finalized_features)
      told.features[feature.name] = feature.max_version_level;

    const auto metadata = TRY(call(told.node, protocol::MetadataRequest()));
    for (const auto& broker : metadata.brokers) told.brokers.insert(broker.node_id);
    for (const auto& topic : metadata.topics) {
      ToldMetadata::Topic& own = told.topics[{topic.name.value_or(""), to_string(topic.topic_id)}];
      for (const auto& one : topic.partitions)
        own.partitions[one.partition_index] = {one.leader_id,
                                               one.leader_epoch,
                                               one.replica_nodes,
                                               {one.isr_nodes.begin(), one.isr_nodes.end()}};
    }
    if (told.topics.empty() || !state_.lists(protocol::ApiKey::describe_configs)) return {};
    return ask_for_settings(told);
  }

  client::ClientResult<> ask_for_settings(ToldMetadata& told) {
    constexpr std::int8_t set_for_topic = 1;  // DYNAMIC_TOPIC_CONFIG
    protocol::DescribeConfigsRequest request;
    for (const auto& [key, topic] : told.topics)
      request.resources.push_back(
          {static_cast<std::int8_t>(client::ResourceType::topic), key.first, std::nullopt});

    const auto response = TRY(call(told.node, request));
    for (const auto& resource : response.results) {
      // The topic has been deleted since the broker listed it.
      if (resource.error_code == protocol::ErrorCode::unknown_topic_or_partition) continue;
      TRY(client::admin_outcome(resource, "DescribeConfigs of " + resource.resource_name));
      const auto topic = told.topics.lower_bound({resource.resource_name, ""});
      if (topic == told.topics.end() || topic->first.first != resource.resource_name) continue;
      for (const auto& setting : resource.configs) {
        if (setting.config_source == set_for_topic)
          topic->second.settings[setting.name] = setting.value.value_or("");
      }
    }
    return {};
  }

  RunState& state_;
  client::Cluster cluster_;
  std::string failure_;
};

}  // namespace

bool compare_metadata(Env& env, RunState& state) {
  const Duration bound = catch_up_bound(state.scenario);
  const Time deadline = after(env.clock.now(), bound);
  MetadataReader reader(env, state);
  checkers::MetadataAgreement agreement;
  std::vector<ToldMetadata> round;
  for (;;) {
    round = reader.read_round();
    if (!round.empty()) agreement.observe(round);
    // The difference of a single round may be a change that is on its way.
    const bool is_over = env.clock.now() >= deadline && (round.empty() || agreement.rounds() > 1);
    if (agreement.is_reached() || is_over) break;
    if (!sleep_until(after(env.clock.now(), state.traits.observer_pause))) return false;
  }

  if (!round.empty()) state.run.count(compared_brokers);
  if (agreement.is_reached()) return true;
  const std::string lasted = format_duration(bound) + " after everything had healed";
  std::string silence = lasted + ", " + reader.failure();
  // The difference may be why the broker has failed.
  if (agreement.rounds() > 1) silence += ". " + to_text(agreement.finding("As last told").sentence);
  checkers::Finding finding =
      round.empty() ? checkers::Finding{.anomaly = std::string(checkers::anomaly::no_progress),
                                        .sentence = silence,
                                        .variant = "metadata"}
                    : agreement.finding(lasted);
  finding.seen = checkers::Sighting{Time{}, state.run.since_begin(state.now())};
  state.run.report(std::move(finding));
  return false;
}

}  // namespace faultline::harness
