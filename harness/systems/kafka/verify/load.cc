#include "harness/systems/kafka/verify/load.h"

#include <algorithm>

namespace faultline::harness::verify {
namespace {

// The delivery timeout must outlast the failover of an unresponsive leader, which takes one or two
// request timeouts.
Duration delivery_timeout_of(const Plan& plan) { return 3 * plan.timeout(); }

Producer writer_of(const Plan& plan) {
  Producer writer;
  writer.name = "writer";
  writer.topics = {plan.name};
  writer.rate = plan.records_per_second;
  writer.batch = {1, 1};
  const auto bytes = static_cast<std::int64_t>(plan.record_bytes);
  writer.value_bytes = {bytes, bytes};
  if (plan.acks != checkers::Acks::all)
    writer.acks = plan.acks == checkers::Acks::leader ? Acks::leader : Acks::none;
  // The limit stops one partition from filling the buffer that all partitions share.
  writer.in_flight = 1000;
  writer.request_timeout = plan.timeout();
  writer.delivery_timeout = delivery_timeout_of(plan);
  return writer;
}

Consumer reader_of(const Plan& plan, std::string name, std::string topic, Isolation isolation) {
  // Each poll adds an operation to the history, so a reader pauses. A poll has room for twice the
  // records of that pause.
  constexpr std::int64_t records_of_pause = 250;
  const Duration pause =
      std::min<Duration>(20ms, Duration(1s) * records_of_pause / plan.records_per_second);
  return {.name = std::move(name),
          .topics = {std::move(topic)},
          .every = {pause, pause},
          .isolation = isolation};
}

Members members_of(const Plan& plan, std::string group) {
  Members members;
  members.name = std::move(group);
  members.count = std::min(2, plan.partitions);
  members.topics = {plan.name};
  // Both enums list their values in the same order.
  members.protocols = {static_cast<GroupProtocol>(plan.group_protocol)};
  members.every = {100ms, 100ms};
  members.work = {0s, 0s};
  members.batch = 10'000;
  members.session_timeout = client::GroupConfig().session_timeout;
  members.heartbeat = 1s;
  members.max_poll_interval = std::max<Duration>(1min, 4 * delivery_timeout_of(plan));
  members.request_timeout = plan.timeout();
  members.isolation = Isolation::read_uncommitted;
  return members;
}

}  // namespace

KafkaSpec cluster_without_load() {
  KafkaSpec spec;
  // Only a sole broker promises to keep a record with acks=1, and more brokers may join.
  spec.cluster.brokers = {3, 3};
  spec.spare_last_copy = true;  // No client steps over a damaged record.
  return spec;
}

KafkaSpec load_of(const Plan& plan) {
  KafkaSpec spec = cluster_without_load();
  const auto add_topic = [&](const std::string& name, const char* reader, Isolation isolation) {
    spec.topics.push_back(
        {.name = name, .partitions = {plan.partitions, plan.partitions}, .config = {}});
    spec.consumers.push_back(reader_of(plan, reader, name, isolation));
  };

  add_topic(plan.name, "reader", Isolation::read_uncommitted);
  spec.producers.push_back(writer_of(plan));
  if (plan.groups) spec.groups.push_back({members_of(plan, plan.reading_group()), {}, 500ms});
  if (!plan.transactions) return spec;

  add_topic(plan.copy_topic(), "copy-reader", Isolation::read_committed);
  Pipeline& copiers = spec.pipelines.emplace_back();
  static_cast<Members&>(copiers) = members_of(plan, plan.copying_group());
  copiers.to = plan.copy_topic();
  // A transaction that its client could not end delays the final read for this long.
  copiers.transaction_timeout = 30s;
  copiers.delivery_timeout = delivery_timeout_of(plan);
  return spec;
}

}  // namespace faultline::harness::verify
