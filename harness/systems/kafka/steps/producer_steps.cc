#include "harness/systems/kafka/steps/producer_steps.h"

#include <utility>

#include "harness/systems/kafka/steps/client_values.h"

namespace faultline::harness {
namespace {

// `partitions` and `offsets` are empty, or have one entry for each value.
Node sent_records_value(const std::vector<std::int64_t>& values,
                        const std::vector<std::int64_t>& partitions,
                        const std::vector<std::int64_t>& offsets = {}) {
  std::vector<Node> records(values.size());
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (!partitions.empty()) records[i].entries.push_back({"partition", node_of(partitions[i])});
    if (!offsets.empty()) records[i].entries.push_back({"offset", node_of(offsets[i])});
    records[i].entries.push_back({"value", node_of(values[i])});
  }
  return records_value(std::move(records));
}

class ProducerSteps {
 public:
  ProducerSteps(Env& env, WorkloadState& state, ProducerClient& producer)
      : state_(state),
        producer_(producer),
        slots_(static_cast<std::uint64_t>(producer.spec().in_flight)),
        sends_(env.tasks) {}

  // With `in_flight` above 1, the next send need not wait for the responses to the last one.
  void run(StepInbox& inbox) {
    while (slots_.acquire()) {
      PostedStep* const posted = inbox.await();
      if (posted == nullptr) break;
      if (producer_.spec().transactional) {
        perform_in_transaction(*posted);
        slots_.release();
        continue;
      }
      sends_.spawn("load.send", [this, posted, sent = send(*posted)] {
        complete(*posted, sent);
        slots_.release();
      });
    }
    sends_.join();
    if (producer_.is_in_transaction()) std::ignore = producer_.abort();
  }

 private:
  void perform_in_transaction(PostedStep& posted) {
    using enum ClientOperation;
    const ClientOperation operation = posted.step.operation;
    if (operation == begin) return begin_transaction(posted);
    if (!producer_.is_in_transaction()) return posted.fail("no transaction is open");
    if (operation == ClientOperation::send) return complete(posted, this->send(posted));
    if (operation == send_offsets) return add_offsets(posted);

    posted.may_have_effect();
    if (operation == commit) {
      const ProducerClient::Responses ended = producer_.commit();
      return posted.end(step_outcome(ended.outcome, ended.error));
    }
    // Even an abort that is refused ends the transaction for its producer.
    const client::ClientResult<> aborted = producer_.abort();
    if (!aborted) return posted.cut_short(to_string(aborted.error()));
    posted.succeed();
  }

  // A step that has timed out has failed, so it must leave no transaction open.
  void begin_transaction(PostedStep& posted) {
    if (producer_.is_in_transaction()) return posted.fail("a transaction is open already");
    const client::ClientResult<> begun = producer_.begin();
    if (!begun) return posted.fail(to_string(begun.error()));
    if (posted.has_ended()) std::ignore = producer_.abort();
    posted.succeed();
  }

  ProducerClient::Sent send(PostedStep& posted) {
    const ClientStep& step = posted.step;
    const TopicPartition partition{step.topic,
                                   static_cast<std::int32_t>(step.partition.value_or(0))};
    ProducerClient::Target target{.partition = partition};
    if (step.key) {
      target = producer_.target_of_key(step.topic, step.key->bytes, posted.key_number);
    } else if (producer_.spec().keys > 0) {
      target = producer_.sample_target(partition);
    }
    if (step.partition) target = {partition, target.key, target.key_number};

    posted.may_have_effect();
    ProducerClient::Sent sent =
        producer_.send(std::vector(posted.values.size(), target), posted.values);
    posted.value_without_result = sent_records_value(posted.values, partitions_of(sent));
    return sent;
  }

  std::vector<std::int64_t> partitions_of(const ProducerClient::Sent& sent) const {
    std::vector<std::int64_t> partitions;
    for (const checkers::LogRecord& record : sent.records)
      partitions.push_back(
          state_.recorder.history().topic_partitions.at(record.partition).partition);
    return partitions;
  }

  void complete(PostedStep& posted, const ProducerClient::Sent& sent) {
    const ProducerClient::Responses got = producer_.complete(sent);
    if (got.outcome == checkers::Outcome::ok && producer_.spec().acks == Acks::none)
      return posted.cut_short("a send with acks = 0 gets no response");
    posted.end(step_outcome(got.outcome, got.error.empty() ? "its topic was deleted" : got.error,
                            sent_records_value(posted.values, partitions_of(sent), got.offsets)));
  }

  void add_offsets(PostedStep& posted) {
    Member* const member = posted.of_member->member;
    if (member == nullptr) return posted.fail(posted.step.member + " is not in its group");
    const client::Offsets offsets = member->consumer().positions();
    if (offsets.empty()) return posted.fail(posted.step.member + " has no position");
    posted.may_have_effect();
    posted.end(
        step_outcome(producer_.send_offsets(member->begin_commit(), member->consumer().identity(),
                                            *posted.of_member->life),
                     offsets_value(offsets)));
  }

  WorkloadState& state_;
  ProducerClient& producer_;
  Semaphore slots_;
  TaskGroup sends_;
};

}  // namespace

void choose_values(PostedStep& send, MemberLife& producer) {
  const ClientStep& step = send.step;
  while (std::ssize(send.values) < step.count) send.values.push_back(next_value(producer));
  std::vector<std::int64_t> partitions;
  if (step.partition || !step.key)
    partitions.assign(send.values.size(), step.partition.value_or(0));
  send.value_without_result = sent_records_value(send.values, partitions);
}

void perform_producer_steps(Env& env, WorkloadState& state, ProducerClient& producer,
                            StepInbox& inbox) {
  ProducerSteps(env, state, producer).run(inbox);
}

}  // namespace faultline::harness
