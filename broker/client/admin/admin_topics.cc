// The calls of Admin that concern topics and their records.
#include <algorithm>
#include <map>
#include <string_view>

#include "broker/client/admin/admin.h"
#include "broker/client/admin/admin_error.h"
#include "broker/protocol/messages/create_partitions.h"
#include "broker/protocol/messages/create_topics.h"
#include "broker/protocol/messages/delete_records.h"
#include "broker/protocol/messages/delete_topics.h"

namespace faultline::client {
namespace {

using protocol::ErrorCode;

// The time that a broker may take for a change when the caller has set no deadline.
constexpr std::int64_t broker_timeout_ms_max = 60'000;

// The time that a leader may take to report where a log begins or ends. A dead broker stays the
// leader until its session ends, which takes 9 seconds with Kafka's settings.
constexpr Duration leader_timeout = 2s;

/// Converts the broker's error code for one subject into a result.
ClientResult<> outcome(ErrorCode code, const std::string& subject,
                       const std::optional<std::string>& message) {
  return code == ErrorCode::none ? ClientResult<>() : admin_error(code, subject, message);
}

ClientError left_out(const std::string& subject) {
  return Error(Errc::malformed, "the response leaves out " + subject);
}

}  // namespace

std::int32_t Admin::timeout_ms(Time deadline) const {
  const auto left =
      std::chrono::ceil<std::chrono::milliseconds>(deadline - cluster_.clock().now()).count();
  return static_cast<std::int32_t>(std::clamp<std::int64_t>(left, 1, broker_timeout_ms_max));
}

ClientResult<> Admin::create_topic(const NewTopic& topic, Time deadline, bool validate_only) {
  return create_topics({topic}, deadline, validate_only);
}

ClientResult<> Admin::create_topics(const std::vector<NewTopic>& topics, Time deadline,
                                    bool validate_only) {
  if (topics.empty()) return {};
  protocol::CreateTopicsRequest request;
  request.validate_only = validate_only;
  for (const NewTopic& topic : topics) {
    request.topics.push_back({topic.name, topic.partitions, topic.replication_factor, {}, {}});
    for (const auto& [name, value] : topic.configs)
      request.topics.back().configs.push_back({name, value});
  }

  // A retry asks only for the topics that have failed.
  return retrying(deadline, [&]() -> ClientResult<> {
    request.timeout_ms = timeout_ms(deadline);
    const auto response = TRY(cluster_.call_controller(request, {.deadline = deadline}));
    std::map<std::string_view, ClientResult<>> outcomes;
    for (const auto& said : response.topics)
      outcomes.emplace(said.name, outcome(said.error_code, said.name, said.error_message));
    const auto outcome_of = [&](const auto& topic) -> ClientResult<> {
      const auto found = outcomes.find(topic.name);
      if (found == outcomes.end()) return left_out(topic.name).indefinite_if(true);
      return found->second;
    };
    std::erase_if(request.topics, [&](const auto& topic) { return outcome_of(topic).has_value(); });
    return request.topics.empty() ? ClientResult<>() : outcome_of(request.topics.front());
  });
}

ClientResult<> Admin::delete_topic(const std::string& topic, Time deadline) {
  protocol::DeleteTopicsRequest request;
  request.topics.push_back({topic, {}});
  request.topic_names.push_back(topic);
  return retrying(deadline, [&]() -> ClientResult<> {
    request.timeout_ms = timeout_ms(deadline);
    const auto response = TRY(cluster_.call_controller(request, {.deadline = deadline}));
    for (const auto& said : response.responses) {
      if (said.name == topic) return outcome(said.error_code, topic, said.error_message);
    }
    return left_out(topic).indefinite_if(true);
  });
}

ClientResult<> Admin::delete_topic(const Uuid& id, Time deadline) {
  protocol::DeleteTopicsRequest request;
  request.topics.push_back({std::nullopt, id});
  return retrying(deadline, [&]() -> ClientResult<> {
    request.timeout_ms = timeout_ms(deadline);
    const auto response = TRY(cluster_.call_controller(request, {.deadline = deadline}));
    for (const auto& said : response.responses) {
      if (said.topic_id == id) return outcome(said.error_code, to_string(id), said.error_message);
    }
    return left_out(to_string(id)).indefinite_if(true);
  });
}

ClientResult<> Admin::create_partitions(const std::string& topic, std::int32_t total,
                                        Time deadline) {
  protocol::CreatePartitionsRequest request;
  request.topics.push_back({topic, total, std::nullopt});
  return retrying(deadline, [&]() -> ClientResult<> {
    request.timeout_ms = timeout_ms(deadline);
    const auto response = TRY(cluster_.call_controller(request, {.deadline = deadline}));
    for (const auto& said : response.results) {
      if (said.name == topic) return outcome(said.error_code, topic, said.error_message);
    }
    return left_out(topic).indefinite_if(true);
  });
}

ClientResult<std::map<std::string, TopicMetadata, std::less<>>> Admin::list_topics(Time deadline) {
  Metadata metadata = TRY(cluster_.describe(std::nullopt, deadline));
  return std::move(metadata.topics);
}

ClientResult<TopicMetadata> Admin::describe_topic(const std::string& topic, Time deadline) {
  const Metadata metadata = TRY(cluster_.describe(std::vector<std::string>{topic}, deadline));
  const TopicMetadata* found = metadata.topic(topic);
  if (found == nullptr) return ClientError(ErrorCode::unknown_topic_or_partition, topic);
  if (found->error != ErrorCode::none) return ClientError(found->error, topic);
  return *found;
}

ClientResult<TopicState> Admin::topic_state(const std::string& topic, Time deadline) {
  TopicState state{.metadata = TRY(describe_topic(topic, deadline)), .offsets = {}};
  std::map<TopicPartition, std::int64_t> wanted;
  for (const auto& [index, partition] : state.metadata.partitions) {
    if (partition.leader >= 0) wanted[{topic, index}] = earliest_offset;
  }

  const auto ask = [&] {
    return offsets(wanted, std::min(deadline, after(cluster_.clock().now(), leader_timeout)));
  };
  for (const auto& [partition, start] : TRY(ask())) {
    if (start) {
      wanted[partition] = latest_offset;
      state.offsets[partition.partition].start = start->offset;
    } else {
      wanted.erase(partition);
    }
  }

  for (const auto& [partition, end] : TRY(ask())) {
    if (end) {
      state.offsets[partition.partition].end = end->offset;
    } else {
      state.offsets.erase(partition.partition);
    }
  }

  // Describe the topic again, since leaders may have changed during the wait for the offsets.
  state.metadata = TRY(describe_topic(topic, deadline));
  return state;
}

ClientResult<std::int64_t> Admin::delete_records(const TopicPartition& partition,
                                                 std::int64_t offset, Time deadline) {
  protocol::DeleteRecordsRequest request;
  request.topics.push_back({partition.topic, {{partition.partition, offset}}});
  return retrying(deadline, [&]() -> ClientResult<std::int64_t> {
    const Leader leader = TRY(cluster_.leader(partition, deadline));
    request.timeout_ms = timeout_ms(deadline);
    const auto response = TRY(cluster_.call(leader.broker, request, {.deadline = deadline}));

    for (const auto& topic : response.topics) {
      for (const auto& said : topic.partitions) {
        if (topic.name != partition.topic || said.partition_index != partition.partition) continue;
        if (said.error_code == ErrorCode::none) return said.low_watermark;
        if (wants_metadata(said.error_code)) cluster_.mark_stale(partition.topic);
        return outcome(said.error_code, to_string(partition), std::nullopt).error();
      }
    }
    return left_out(to_string(partition)).indefinite_if(true);
  });
}

ClientResult<std::map<TopicPartition, ClientResult<FoundOffset>>> Admin::offsets(
    const std::map<TopicPartition, std::int64_t>& wanted, Time deadline, Isolation isolation) {
  // Otherwise each topic would cause a request that names all topics before it.
  for (const auto& [partition, timestamp] : wanted) cluster_.want(partition.topic);
  return list_offsets(cluster_, wanted, isolation, deadline);
}

}  // namespace faultline::client
