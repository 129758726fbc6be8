// Tampers with the histories of share groups. checkers/corpus has a minimal history for each rule.
#include <algorithm>

#include "harness/systems/broker/system.h"
#include "tampering.h"
#include "tier.h"

namespace faultline::tampering {
namespace {

using checkers::ShareAckType;
using checkers::ShareRequest;

// Lost responses excuse much, so a change is certain to be harmful only in a run without faults.
constexpr std::string_view queue_scenario = R"(
duration = "3s"
cluster.brokers = 3
topic = [{ name = "t", partitions = 1, config = { "min.insync.replicas" = 2 } }]
producer = [{ name = "writer", every = ["20ms", "100ms"] }]
share_group = [{ name = "workers", count = 3, dead_letters = true, reject = "1/5" }]
)";
constexpr std::string_view queue_faults = R"(
fault = [
  { at = ["300ms", "1s"], kind = "kill", node = "leader of t-0", restart_after = "300ms" },
  { at = ["1s", "2s"], kind = "pause", node = "workers-0", for = "1s" },
]
)";

struct Queue {
  checkers::HistoryFile saved;

  std::size_t places() const { return saved.log.shares.groups[0].requests.size(); }
  const checkers::HistoryFile& file() const { return saved; }
  checkers::ShareGroupHistory& group() { return saved.log.shares.groups[0]; }
};

/// A record that was delivered once, and accepted in time by its first acknowledgement.
struct PlainRecord {
  ShareRequest* fetch = nullptr;
  ShareRequest* accept = nullptr;
  checkers::ShareDelivery* delivery = nullptr;
  checkers::ShareAck* ack = nullptr;
};

std::optional<PlainRecord> plain_record(Queue& queue, std::size_t place) {
  ShareRequest& fetch = queue.group().requests[place];
  if (fetch.parts.empty() || fetch.parts[0].delivered.empty()) return std::nullopt;
  checkers::ShareDelivery& delivery = fetch.parts[0].delivered[0];
  for (ShareRequest& later : queue.group().requests) {
    if (later.parts.empty()) continue;
    for (checkers::ShareAck& ack : later.parts[0].acks) {
      if (ack.offset != delivery.offset) continue;
      const bool is_plain = delivery.count == 1 && ack.type == ShareAckType::accept &&
                            later.parts[0].ack_outcome == checkers::Outcome::ok &&
                            later.member == fetch.member &&
                            later.ended < fetch.sent + queue.group().lock_duration / 2;
      if (!is_plain) return std::nullopt;
      return PlainRecord{&fetch, &later, &delivery, &ack};
    }
  }
  return std::nullopt;
}

void deliver_to_newcomer(Queue& queue, const PlainRecord& record, Time at) {
  ShareRequest fetch = *record.fetch;
  fetch.member = "newcomer";
  fetch.session_epoch = 0;
  fetch.ended = fetch.sent = at;
  fetch.parts = {{.delivered = {{record.delivery->offset, 2, record.delivery->value}}}};
  fetch.parts[0].partition = record.fetch->parts[0].partition;
  queue.group().requests.push_back(fetch);
}

std::vector<Tamper<Queue>> harmful_for_queues() {
  std::vector<Tamper<Queue>> tampers;
  const auto add = [&](const char* name, void (*change)(Queue&, const PlainRecord&)) {
    tampers.push_back({name, Effect::harmful, [change](Queue& queue, std::size_t place) {
                         const auto record = plain_record(queue, place);
                         if (record) change(queue, *record);
                         return record.has_value();
                       }});
  };
  add("deliver an accepted record", [](Queue& queue, const PlainRecord& it) {
    deliver_to_newcomer(queue, it, *it.accept->ended + 1ns);
  });
  add("deliver a held record", [](Queue& queue, const PlainRecord& it) {
    deliver_to_newcomer(queue, it, *it.fetch->ended);
  });
  add("skip a record", [](Queue&, const PlainRecord& it) {
    const auto is_it = [at = it.ack->offset](const auto& one) { return one.offset == at; };
    std::erase_if(it.fetch->parts[0].delivered, is_it);
    std::erase_if(it.accept->parts[0].acks, is_it);
  });
  add("drop a released record",
      [](Queue&, const PlainRecord& it) { it.ack->type = ShareAckType::release; });
  add("omit a dead letter",
      [](Queue&, const PlainRecord& it) { it.ack->type = ShareAckType::reject; });
  add("invent a dead letter", [](Queue& queue, const PlainRecord& it) {
    queue.group().dead_letters.push_back(
        {it.fetch->parts[0].partition, it.ack->offset, 1, it.delivery->value, *it.accept->ended});
  });
  add("finish a record in spite of an error", [](Queue&, const PlainRecord& it) {
    it.accept->parts[0].ack_outcome = checkers::Outcome::fail;
  });
  add("raise a count", [](Queue&, const PlainRecord& it) { it.delivery->count = 4; });
  add("change a value", [](Queue&, const PlainRecord& it) { ++*it.delivery->value; });
  add("move the start offset early", [](Queue& queue, const PlainRecord& it) {
    queue.group().progress.push_back(
        {it.fetch->parts[0].partition, it.ack->offset + 1, 0, it.fetch->sent, it.fetch->sent});
  });
  return tampers;
}

// Each of these changes only takes knowledge away.
std::vector<Tamper<Queue>> harmless_for_queues() {
  std::vector<Tamper<Queue>> tampers;
  const auto add = [&](const char* name, void (*change)(Queue&, ShareRequest&)) {
    tampers.push_back({name, Effect::harmless, [change](Queue& queue, std::size_t place) {
                         ShareRequest& request = queue.group().requests[place];
                         if (request.parts.empty() || request.parts[0].acks.empty()) return false;
                         change(queue, request);
                         return true;
                       }});
  };
  add("lose a response", [](Queue&, ShareRequest& it) {
    it.outcome = it.parts[0].ack_outcome = checkers::Outcome::indefinite;
    it.parts[0].delivered.clear();
  });
  add("time out an acknowledgement",
      [](Queue&, ShareRequest& it) { it.parts[0].ack_outcome = checkers::Outcome::indefinite; });
  add("notice a response late", [](Queue&, ShareRequest& it) {
    if (it.ended) *it.ended += 2s;
  });
  add("repeat the dead letters", [](Queue& queue, ShareRequest&) {
    for (const auto& letter : std::vector(queue.group().dead_letters))
      queue.group().dead_letters.push_back(letter);
  });
  return tampers;
}

TEST_CASE("tampering: a share group's history is invalid after each harmful change, and no other") {
  const harness::System& system = harness::kafka_system();
  std::vector<Queue> valid;
  for (const std::uint64_t seed : {1u, 2u})
    valid.push_back({valid_history(system, queue_scenario, seed)});
  check_tampers(valid, harmful_for_queues(), fewer_if_quick(15));

  for (const std::uint64_t seed : {3u, 4u})
    valid.push_back(
        {valid_history(system, std::string(queue_scenario).append(queue_faults), seed)});
  check_tampers(valid, harmless_for_queues(), fewer_if_quick(25));
}

TEST_CASE(
    "tampering: a share group has tested too little only if its history leaves nothing open") {
  Queue queue{valid_history(harness::kafka_system(), queue_scenario, 1)};
  for (ShareRequest& request : queue.group().requests) {
    for (checkers::SharePart& part : request.parts)
      part.ack_outcome = checkers::Outcome::indefinite;
  }
  CHECK(check_history(queue.saved.history()).value().has_tested_too_little);

  queue.group().drained_at.reset();
  const checkers::Verdict undrained = check_history(queue.saved.history()).value();
  CHECK(undrained.outcome == checkers::Verdict::Outcome::unknown);
  CHECK(!undrained.has_tested_too_little);
}

}  // namespace
}  // namespace faultline::tampering
