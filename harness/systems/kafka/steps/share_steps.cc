#include "harness/systems/kafka/steps/share_steps.h"

#include <algorithm>
#include <iterator>
#include <span>

#include "harness/systems/kafka/shares/share_load.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/steps/client_values.h"

namespace faultline::harness {
namespace {

protocol::AcknowledgeType wire_type_of(Acknowledging type) {
  if (type == Acknowledging::accept) return protocol::AcknowledgeType::accept;
  return type == Acknowledging::release ? protocol::AcknowledgeType::release
                                        : protocol::AcknowledgeType::reject;
}

}  // namespace

bool ShareSteps::await_join() {
  while (PostedStep* const posted = life_.steps->await()) {
    const ClientOperation operation = posted->step.operation;
    if (operation == ClientOperation::join || operation == ClientOperation::poll) {
      first_ = posted;
      return true;
    }
    posted->fail("the member is not in its group");
  }
  return false;
}

bool ShareSteps::serve(client::ShareConsumer& consumer) {
  for (PostedStep* posted = std::exchange(first_, nullptr); posted != nullptr;
       posted = life_.steps->await()) {
    const ClientOperation operation = posted->step.operation;
    if (operation == ClientOperation::acknowledge) {
      acknowledge(consumer, *posted);
      continue;
    }

    posted->may_have_effect();
    if (operation == ClientOperation::leave) {
      leaving_ = posted;
      return false;
    }
    operation == ClientOperation::join ? join(consumer, *posted) : poll(consumer, *posted);
  }
  return true;
}

void ShareSteps::note_left(const client::ClientResult<>& closed) {
  PostedStep* const posted = std::exchange(leaving_, nullptr);
  if (posted != nullptr) closed ? posted->succeed() : posted->cut_short(to_string(closed.error()));
}

// After an error the consumer still tries to join.
void ShareSteps::join(client::ShareConsumer& consumer, PostedStep& posted) {
  const client::ClientResult<> joined =
      consumer.await_assignment(after(clock_.now(), posted.step.timeout));
  if (joined) return posted.succeed();
  state_.check_coordinator_error(life_.node, joined.error());
  posted.cut_short(to_string(joined.error()));
}

// A fetch that is still under way would lock records of which the step has said nothing. So the
// step waits for it, unless its broker is overdue.
void ShareSteps::poll(client::ShareConsumer& consumer, PostedStep& posted) {
  auto polled = consumer.poll(posted.step.wait, static_cast<std::int32_t>(ledger_.spec().batch));
  if (!polled) {
    state_.check_coordinator_error(life_.node, polled.error());
    return posted.cut_short(to_string(polled.error()));
  }
  std::ranges::move(consumer.await_fetches(after(clock_.now(), 2 * share_fetch_wait)),
                    std::back_inserter(*polled));

  std::vector<Node> records;
  for (client::AcquiredRecord& record : *polled) {
    records.push_back(record_value(state_, record));
    records.back().entries.push_back({"deliveries", node_of(std::int64_t{record.delivery_count})});
    std::erase_if(held_, [&](const client::AcquiredRecord& earlier) {
      return earlier.partition == record.partition && earlier.offset == record.offset;
    });
    held_.push_back(std::move(record));
  }
  posted.succeed(records_value(std::move(records)));
}

void ShareSteps::acknowledge(client::ShareConsumer& consumer, PostedStep& posted) {
  const std::vector<std::int64_t>& values = posted.step.values;
  if (held_.empty()) return posted.fail("the member holds no record");
  for (const std::int64_t value : values) {
    if (std::ranges::none_of(held_, [&](const auto& record) { return value_of(record) == value; }))
      return posted.fail("the member holds no record with the value " + std::to_string(value));
  }

  posted.may_have_effect();
  const std::size_t first_request = ledger_.history().requests.size();
  std::vector<client::AcquiredRecord> held_before = held_;
  std::erase_if(held_, [&](const client::AcquiredRecord& record) {
    const bool is_named = values.empty() || std::ranges::count(values, value_of(record)) > 0;
    if (is_named) consumer.acknowledge(record, wire_type_of(posted.step.type));
    return is_named;
  });

  const client::ClientResult<> sent = consumer.commit(after(clock_.now(), posted.step.timeout));
  if (sent) return posted.succeed();
  // The consumer reports only the last error, although other partitions may have succeeded.
  if (!sent.error().definite || may_have_acknowledged(first_request))
    return posted.cut_short(to_string(sent.error()));
  held_ = std::move(held_before);
  posted.fail(to_string(sent.error()));
}

bool ShareSteps::may_have_acknowledged(std::size_t first_request) const {
  const auto may_count = [](const checkers::SharePart& part) {
    return !part.acks.empty() && part.ack_outcome != checkers::Outcome::fail;
  };
  return std::ranges::any_of(std::span(ledger_.history().requests).subspan(first_request),
                             [&](const checkers::ShareRequest& request) {
                               return request.process == life_.process &&
                                      std::ranges::any_of(request.parts, may_count);
                             });
}

std::int64_t ShareSteps::value_of(const client::AcquiredRecord& record) const {
  return state_.history_record(record).value;
}

}  // namespace faultline::harness
