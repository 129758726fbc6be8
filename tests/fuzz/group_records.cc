// Treats arbitrary bytes as a __consumer_offsets log, in which each key and value follows a length
// byte. A state machine loads the records, including their subscriptions and assignments, and
// accepts a member of each protocol. No member may remain after all sessions have ended.
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "broker/config/group_config.h"
#include "broker/coordinator/group/group_machine.h"
#include "broker/protocol/consumer_protocol.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  Bytes rest(data, size);
  const auto next = [&] {
    if (rest.empty()) return rest;
    const Bytes piece = rest.subspan(1, std::min<std::size_t>(rest[0], rest.size() - 1));
    rest = rest.subspan(1 + piece.size());
    return piece;
  };
  const BrokerConfig config;
  group::GroupMemory memory{1 << 20};
  group::GroupMachine machine(config, memory);
  while (!rest.empty()) {
    const Bytes key = next();
    const Bytes value = next();
    ENSURE(reset_duration_ms("by_duration:" + std::string(as_text(key))).value_or(0) >= 0);
    (void)machine.replay({key, value.empty() ? std::nullopt : std::optional(value)});
  }

  metadata::ClusterImage image;
  metadata::PartitionRecord partition;
  partition.topic_id = Uuid::of(1, 1);
  partition.replicas = {1};
  image.apply(metadata::TopicRecord{partition.topic_id, "t"}).value();
  image.apply(partition).value();
  RandomStream random;
  coordinator::Step step{Time(), 0, image, random};
  machine.loaded(step);
  (void)machine.heartbeat(
      step, {"g", "new", 0, {}, {}, 1000, std::vector<std::string>{"t"}, {}, {}, {}}, {});
  machine.join(
      step,
      {"g", 10'000, 1000, "", {}, "consumer", {{"range", protocol::encode_subscription({})}}, {}},
      {}, machine.deferred().open());
  (void)machine.share_heartbeat(step, {"g", "new", 0, {}, std::vector<std::string>{"t"}}, {});
  machine.share_state(step, protocol::WriteShareGroupStateRequest{
                                "g", {{partition.topic_id, {{0, 1, 1, 2, -1, {{3, 9, 2, 1}}}}}}});
  machine.describe_share(step, "g");
  machine.describe_starts(step, {"g"});
  machine.describe_classic("g", 0);
  machine.describe_consumer(step, "g");
  for (int month = 0; month < 4; ++month) {
    for (step.now += 30 * 24h; machine.next_deadline() <= step.now;) machine.tick(step);
  }
  ENSURE(machine.delete_group(step, "g") != ErrorCode::non_empty_group);
  for (const coordinator::StateRecord& record : step.records)
    ENSURE(group::decode({record.key, record.value}).has_value());
  return 0;
}
