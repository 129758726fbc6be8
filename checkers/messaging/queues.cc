// Checks queues as unordered multisets of messages, like Jepsen's checkers total-queue and queue
// (with its unordered model).
//
// Jepsen assumes that the test has drained the queue, but this checker requires evidence. A missing
// message counts as lost only if a read began after its acknowledgement and reached the end of the
// queue. Otherwise the message may still be in the queue.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/sort.h"
#include "checkers/messaging/object.h"

namespace faultline::messaging {

namespace {

// The history of one value. A test may enqueue the same value several times.
struct Message {
  std::int64_t value = 0;
  std::uint32_t attempts = 0;
  std::uint32_t failed = 0;
  std::uint32_t acknowledged = 0;
  // The number of copies that must be delivered, because they were acknowledged before the last
  // draining read began.
  std::uint32_t due = 0;
  std::uint32_t delivered = 0;
  std::uint32_t enqueue = no_row;  // The enqueue that a finding cites. A due enqueue is preferred.
  std::uint32_t first_delivery = no_row;
  std::uint32_t last_delivery = no_row;
};

std::uint32_t excess(std::uint32_t count, std::uint32_t bound) {
  return count - std::min(count, bound);
}

// Returns whether the queue provably held a message during `empty_read`. Such a message was
// acknowledged before that read and first delivered after it.
bool is_refuted(const Object& queue, const Operation& empty_read) {
  struct Seen {
    std::int64_t value = 0;
    bool is_waiting = false;
  };

  ValueTable<Seen> messages;
  for (const std::uint32_t index : queue.operations) {
    const Operation& operation = queue.at(index);
    for (const std::int64_t value : queue.values(index)) {
      const bool was_waiting = std::exchange(messages[value].is_waiting, false);
      if (operation.function == Function::write) {
        messages[value].is_waiting = operation.ok() && operation.end < empty_read.begin;
      } else if (was_waiting && operation.begin > empty_read.end) {
        return true;
      }
    }
  }
  return false;
}

// Returns the last read that reached the end of the queue, or no_row. A consumer's last fetch
// counts too, if it succeeded and followed all writes. This rule is for Jepsen's NATS test, which
// has no drain: each consumer just fetches until it has caught up.
std::uint32_t last_read_to_end(const Object& queue) {
  std::vector<std::uint32_t> ends;
  std::uint32_t last_empty = no_row;
  // Each process's last read since the last write.
  std::map<std::int32_t, std::uint32_t> last_reads;
  for (const std::uint32_t index : queue.operations) {
    const Operation& read = queue.at(index);
    if (read.function == Function::write) {
      last_reads.clear();
      continue;
    }

    const bool takes_all =
        read.function == Function::drain || (read.is_final && read.function == Function::fetch);
    if ((read.ok() || read.found_empty) && takes_all) ends.push_back(index);
    if (read.found_empty) last_empty = index;
    last_reads[read.process] = index;
  }

  if (last_empty != no_row && !is_refuted(queue, queue.at(last_empty))) ends.push_back(last_empty);
  for (const auto& [process, index] : last_reads) {
    if (queue.at(index).function == Function::fetch && queue.at(index).ok()) ends.push_back(index);
  }
  return ends.empty() ? no_row : std::ranges::max(ends);
}

std::string_view how_it_ended(const Operation& read) {
  const bool is_stated = read.found_empty || read.is_final || read.function == Function::drain;
  return is_stated ? "read the queue to its end"
                   : "was the last fetch of its consumer, which counts as a drain";
}

// Counts the enqueues and deliveries of each value. A message is due for delivery if it was
// acknowledged before the event `due_before`.
ValueTable<Message> messages_of(const Object& queue, std::uint32_t due_before) {
  ValueTable<Message> messages;
  for (const std::uint32_t index : queue.operations) {
    const Operation& operation = queue.at(index);
    for (const std::int64_t value : queue.values(index)) {
      Message& message = messages[value];
      if (operation.function != Function::write) {
        if (message.delivered++ == 0) message.first_delivery = index;
        message.last_delivery = index;
        continue;
      }

      const bool due = operation.ok() && operation.end < due_before;
      if (message.attempts++ == 0 || due) message.enqueue = index;
      message.failed += operation.outcome == Outcome::fail ? 1 : 0;
      message.acknowledged += operation.ok() ? 1 : 0;
      message.due += due ? 1 : 0;
    }
  }
  return messages;
}

// Computes the counts that both checkers report. Returns the loss among the acknowledged messages.
checkers::Loss count_deliveries(const Object& queue, std::span<const Message> messages) {
  checkers::Loss loss;
  std::uint64_t attempted = 0;
  std::uint64_t delivered = 0;
  std::uint64_t recovered = 0;
  for (const Message& message : messages) {
    const std::uint32_t gone = excess(message.due, message.delivered);
    loss += {message.acknowledged, gone, excess(message.acknowledged, message.delivered) - gone};
    attempted += message.attempts;
    delivered += message.delivered;
    recovered += excess(std::min(message.delivered, message.attempts), message.acknowledged);

    if (message.attempts == 0 || message.failed < message.attempts || message.delivered == 0)
      continue;
    queue.found(anomaly::aborted_read, [&] {
      return Finding{
          .witness = {message.enqueue, message.first_delivery},
          .sentence =
              say("{} received message {}, although {}, which enqueued it, had failed",
                  op(message.first_delivery), queue.named(message.value), op(message.enqueue))};
    });
  }

  queue.count("attempted", attempted);
  queue.count("acknowledged", loss.records);
  queue.count("delivered", delivered);
  queue.count("recovered", recovered);
  queue.count("never-read", loss.unknown);
  queue.count_messages(loss, loss.records - loss.lost - loss.unknown);
  queue.results.tested |= delivered > 0 || loss.lost > 0;
  return loss;
}

// Reports that `delivery` received `message` although the queue held no copy of the message.
void report_surplus(const Object& queue, const Message& message, std::uint32_t delivery,
                    bool was_enqueued) {
  if (!was_enqueued) {
    queue.found(anomaly::unexpected_message, [&] {
      return Finding{.witness = {delivery},
                     .sentence = say("{} received message {}, which no client had enqueued",
                                     op(delivery), queue.named(message.value))};
    });
    return;
  }

  queue.found(anomaly::duplicated_message, [&] {
    return Finding{
        .witness = {message.enqueue, message.first_delivery, message.last_delivery},
        .sentence =
            say("message {} was delivered more often than it was enqueued: first to {}, last to {}",
                queue.named(message.value), op(message.first_delivery), op(message.last_delivery))};
  });
}

}  // namespace

void check_total_queue(const Object& queue) {
  // A drain whose outcome is unknown may have received any number of messages.
  const bool drain_crashed = std::ranges::any_of(queue.operations, [&](std::uint32_t index) {
    return queue.at(index).function == Function::drain &&
           queue.at(index).outcome == Outcome::indefinite;
  });
  const std::uint32_t last_read = drain_crashed ? no_row : last_read_to_end(queue);
  const ValueTable<Message> messages =
      messages_of(queue, last_read == no_row ? 0 : queue.at(last_read).begin);

  for (const Message& message : messages.rows()) {
    for (std::uint32_t i = message.attempts; i < message.delivered; ++i)
      report_surplus(queue, message, message.first_delivery, message.attempts > 0);
    for (std::uint32_t i = message.delivered; i < message.due; ++i) {
      queue.found(anomaly::lost_message, [&] {
        return Finding{
            .witness = {message.enqueue, last_read},
            .sentence =
                say("message {} was acknowledged to {} and never delivered, although {} later {}",
                    queue.named(message.value), op(message.enqueue), op(last_read),
                    how_it_ended(queue.at(last_read)))};
      });
    }
  }

  const checkers::Loss loss = count_deliveries(queue, messages.rows());
  queue.count("lost", loss.lost);
  if (loss.unknown == 0) return;
  queue.doubt(fmt::format(
      "no client received {} of {} acknowledged messages, but {}", loss.unknown, loss.records,
      drain_crashed ? "a drain with an unknown outcome may have taken them"
                    : "the queue was not drained after them, so they may still be in it"));
}

void check_unordered_queue(const Object& queue) {
  ValueTable<Message> messages = messages_of(queue, 0);
  count_deliveries(queue, messages.rows());

  // An enqueue takes effect as early as it can, at its invocation, and a dequeue as late as it can,
  // at its completion.
  std::vector<std::pair<std::uint32_t, std::uint32_t>> effects;
  for (const std::uint32_t index : queue.operations) {
    const Operation& operation = queue.at(index);
    effects.emplace_back(operation.function == Function::write ? operation.begin : operation.end,
                         index);
  }
  sort_range(effects);

  struct Copies {
    std::int64_t value = 0;
    std::uint32_t waiting = 0;
    bool enqueued = false;
  };

  ValueTable<Copies> contents;
  for (const auto& [event, index] : effects) {
    for (const std::int64_t value : queue.values(index)) {
      Copies& copies = contents[value];
      if (queue.at(index).function == Function::write) {
        ++copies.waiting;
        copies.enqueued = true;
      } else if (copies.waiting > 0) {
        --copies.waiting;
      } else {
        report_surplus(queue, messages[value], index, copies.enqueued);
      }
    }
  }
}

}  // namespace faultline::messaging
