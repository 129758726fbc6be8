// A test fixture for the transaction coordinator's state machine, with an in-memory log and a
// manual clock.
#pragma once

#include <map>
#include <memory>

#include "broker/coordinator/transaction/transaction_machine.h"
#include "catch2.h"

namespace faultline::transaction {

template <class T>
ErrorCode code_of(const Outcome<T>& outcome) {
  return outcome ? ErrorCode::none : outcome.error().code;
}

struct Desk {
  Commons commons{.timeout_max = 1h, .id_expiration = 24h};
  metadata::ClusterImage image;
  RandomStream random{1};
  /// `step.records` serves as the whole log.
  Step step{.now = Time(1h), .wall_ms = 1'000'000, .image = image, .random = random};
  std::unique_ptr<TransactionMachine> machine = std::make_unique<TransactionMachine>(commons);
  std::string id = "payments";
  std::int64_t next_producer_id = 7;

  FreshId fresh() {
    return machine->needs_producer_id(id) ? FreshId(next_producer_id++) : std::nullopt;
  }
  const Transaction& known() const { return machine->find(id)->transaction; }

  Outcome<Producer> init(Producer expected = {}, std::int32_t timeout_ms = 10'000) {
    return machine->init(step, id, timeout_ms, expected, fresh());
  }
  ErrorCode add(Producer producer, std::int32_t partition = 0) {
    return code_of(machine->add(step, id, producer, {{"t", partition}}));
  }
  Outcome<Producer> end(Producer producer, bool commit, int version) {
    return machine->end(step, id, {producer, commit, version == 2}, fresh());
  }
  /// Returns a producer with an ongoing transaction.
  Producer begin() {
    const Producer producer = init().value();
    REQUIRE(add(producer) == ErrorCode::none);
    return producer;
  }

  std::vector<Decision> write_markers() {
    std::vector<Decision> decisions = machine->take_decisions();
    for (const Decision& decision : decisions) machine->complete(step, decision.transactional_id);
    return decisions;
  }

  void pass(Duration time) {
    step.now += time;
    step.wall_ms += time / 1ms;
    while (machine->next_deadline() <= step.now) machine->tick(step);
  }

  /// Loads a new machine from the log, after compaction has removed some records.
  void load() {
    std::map<Blob, std::size_t> last;
    for (std::size_t i = 0; i < step.records.size(); ++i) last[step.records[i].key] = i;
    machine = std::make_unique<TransactionMachine>(commons);
    for (std::size_t i = 0; i < step.records.size(); ++i) {
      const coordinator::StateRecord& record = step.records[i];
      if (last[record.key] != i && random.chance({3, 4})) continue;
      REQUIRE(
          machine->replay({record.key, record.value, static_cast<std::int64_t>(i)}).has_value());
    }
    machine->loaded(step);
  }
  void fail_over() {
    const std::vector<std::string> before = machine->durable_state();
    const std::int64_t bytes = commons.bytes;
    load();
    REQUIRE(machine->durable_state() == before);
    REQUIRE(commons.bytes == bytes);
  }

  /// Returns a producer whose id has already been used up to `epoch`.
  Producer start_at(std::int16_t epoch) {
    step.write({encode_key(id), encode_value({.producer = {1, epoch},
                                              .previous = {},
                                              .timeout_ms = 10'000,
                                              .partitions = {},
                                              .updated_ms = step.wall_ms})});
    load();
    return known().producer;
  }
};

}  // namespace faultline::transaction
