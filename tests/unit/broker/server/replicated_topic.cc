#include "replicated_topic.h"

#include "runtime/sync.h"

namespace faultline {

ErrorCode create_replicated(RawClient& client, const std::string& topic,
                            const std::map<std::string, std::string>& configs) {
  protocol::CreateTopicsRequest request;
  auto& wanted = request.topics.emplace_back();
  wanted.name = topic;
  wanted.num_partitions = 1;
  wanted.replication_factor = brokers;
  for (const auto& [key, value] : configs) wanted.configs.push_back({key, value});
  return client.call(request, 7).topics.at(0).error_code;
}

protocol::MetadataResponse::Topic::Partition partition_of(RawClient& client,
                                                          const std::string& topic) {
  return metadata_of(client, {topic}).topics.at(0).partitions.at(0);
}

void produce_to_leader(Env& env, RawClient& leader, const std::string& topic,
                       const std::string& value) {
  for (;;) {
    const ErrorCode code = produce(leader, topic, 0, batch_of({value})).error_code;
    if (code == ErrorCode::none) return;
    REQUIRE((code == ErrorCode::not_leader_or_follower ||
             code == ErrorCode::unknown_topic_or_partition));
    const Result<> slept = sleep_until(env.clock.now() + 100ms);
    REQUIRE(slept.has_value());
  }
}

}  // namespace faultline
