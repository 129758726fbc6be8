#include "harness/systems/kafka/steps/consumer_steps.h"

#include <algorithm>
#include <iterator>

#include "broker/client/consumer/group_consumer.h"
#include "harness/systems/kafka/clients/member.h"
#include "harness/systems/kafka/steps/client_values.h"
#include "harness/systems/kafka/steps/stepped_clients.h"

namespace faultline::harness {
namespace {

// A poll that finds only markers and aborted records waits this long, and returns nothing.
constexpr Duration whole_read_wait = 50ms;

TopicPartition partition_in(const ClientStep& step) {
  return {step.topic, static_cast<std::int32_t>(step.partition.value_or(0))};
}

client::ClientResult<Node> read_partition(Env& env, WorkloadState& state, const PostedStep& posted,
                                          const std::string& name, Time deadline) {
  const TopicPartition partition = partition_in(posted.step);
  const Consumer spec{.name = name, .topics = {}, .isolation = posted.step.isolation};
  ConsumerClient consumer(env, state, spec, std::string(step_reader_name), {partition}, name);
  const std::int64_t end = TRY(consumer.client().end_offsets({partition}, deadline)).at(partition);
  TRY(consumer.client().resolve_positions(deadline));

  std::vector<client::ConsumerRecord> records;
  while (!posted.has_ended() && consumer.client().position(partition) < end) {
    client::Polled polled = TRY(consumer.poll(whole_read_wait));
    if (!polled.errors.empty()) return polled.errors.front().error;
    std::ranges::move(polled.records, std::back_inserter(records));
  }
  return records_value(state, records);
}

client::ClientResult<Node> fetch_group_offsets(Env& env, WorkloadState& state,
                                               const std::string& group, const std::string& name,
                                               Time deadline) {
  const std::vector<const Members*> groups = groups_of(state.scenario);
  const Members& members = **std::ranges::find(groups, group, &Members::name);
  const auto& read = state.partitions_of(topics_read_by(state.scenario, members));
  const client::PartitionSet partitions(read.begin(), read.end());

  const std::string node(step_reader_name);
  client::Cluster cluster(env, state.application_config(node, state.own_timeout()), name);
  client::Coordinator coordinator(cluster, client::CoordinatorKind::group, group);
  return offsets_value(
      TRY(record_offset_fetch(state, state.new_process(node), group, partitions, [&] {
        return client::committed_offsets(coordinator, partitions, deadline);
      })));
}

}  // namespace

void perform_consumer_steps(WorkloadState& state, ConsumerClient& consumer, StepInbox& inbox) {
  while (PostedStep* const posted = inbox.await()) {
    const ClientStep& step = posted->step;
    if (step.operation == ClientOperation::poll) {
      posted->may_have_effect();
      const client::ClientResult<client::Polled> polled = consumer.poll(step.wait);
      if (!polled) return;
      posted->succeed(records_value(state, polled->records));
    } else if (std::ranges::count(consumer.partitions(), partition_in(step)) > 0) {
      consumer.seek(partition_in(step), step.offset);
      posted->succeed();
    } else {
      posted->fail("the partition is newer than the consumer's process");
    }
  }
}

void run_step_reader(Env& env, WorkloadState& state, StepInbox& inbox) {
  TaskGroup reads(env.tasks);
  for (std::uint64_t count = 0; PostedStep* const posted = inbox.await(); ++count) {
    reads.spawn("load.read", [&env, &state, posted, name = "read-" + std::to_string(count)] {
      const ClientStep& step = posted->step;
      const Time deadline = after(env.clock.now(), step.timeout);
      const client::ClientResult<Node> value =
          step.operation == ClientOperation::read
              ? read_partition(env, state, *posted, name, deadline)
              : fetch_group_offsets(env, state, step.group, name, deadline);
      if (value) return posted->succeed(*value);
      state.check_coordinator_error(std::string(step_reader_name), value.error());
      posted->fail(to_string(value.error()));
    });
  }
}

}  // namespace faultline::harness
