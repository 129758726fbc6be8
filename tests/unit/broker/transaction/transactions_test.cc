// Tests each rule of the transaction coordinator.
#include "desk.h"

namespace faultline::transaction {

TEST_CASE_METHOD(
    Desk, "txn: an id that was never used gets epoch 0, and each init fences the holder before") {
  CHECK(code_of(init({}, 0)) == ErrorCode::invalid_transaction_timeout);
  CHECK(code_of(init({}, 3'600'001)) == ErrorCode::invalid_transaction_timeout);
  CHECK(add({7, 0}) == ErrorCode::invalid_producer_id_mapping);
  const Producer first = init({}, 3'600'000).value();
  CHECK(first.epoch == 0);
  CHECK(init().value() == Producer{first.id, 1});
  CHECK(add(first) == ErrorCode::producer_fenced);
  CHECK(code_of(init(first)) == ErrorCode::producer_fenced);
  CHECK(add({first.id + 1, 1}) == ErrorCode::invalid_producer_id_mapping);
}

TEST_CASE_METHOD(Desk,
                 "txn: a repeated request for a new epoch gets the same one, also from the next "
                 "coordinator (KIP-360)") {
  const Producer first = init().value();
  const Producer second = init(first).value();
  fail_over();
  CHECK(init(first).value() == second);
  REQUIRE(add(second) == ErrorCode::none);
  CHECK(code_of(init(first)) == ErrorCode::producer_fenced);
  CHECK(known().state == State::ongoing);
}

TEST_CASE_METHOD(Desk,
                 "txn: init aborts an ongoing transaction in a higher epoch, and the zombie cannot "
                 "get that epoch") {
  const Producer zombie = begin();
  CHECK(code_of(init()) == ErrorCode::concurrent_transactions);
  CHECK(code_of(init()) == ErrorCode::concurrent_transactions);
  const Transaction aborted = write_markers().at(0).transaction;
  CHECK(aborted.state == State::prepare_abort);
  CHECK(aborted.producer.epoch == 1);
  CHECK(code_of(end(zombie, false, 2)) == ErrorCode::producer_fenced);
  CHECK(code_of(init(zombie)) == ErrorCode::producer_fenced);
  CHECK(init().value().epoch == 2);
}

TEST_CASE_METHOD(
    Desk, "txn: a partition is added once, and verified only while its transaction is ongoing") {
  const Producer producer = begin();
  const std::size_t records = step.records.size();
  CHECK(add(producer) == ErrorCode::none);
  CHECK(step.records.size() == records);
  CHECK(code_of(machine->verify(id, producer, {"t", 0})) == ErrorCode::none);
  CHECK(code_of(machine->verify(id, producer, {"t", 1})) == ErrorCode::transaction_abortable);
  REQUIRE(end(producer, true, 1).has_value());
  CHECK(code_of(machine->verify(id, producer, {"t", 0})) == ErrorCode::concurrent_transactions);
  CHECK(add(producer) == ErrorCode::concurrent_transactions);
  write_markers();
  CHECK(code_of(machine->verify(id, producer, {"t", 0})) == ErrorCode::transaction_abortable);
}

TEST_CASE_METHOD(
    Desk,
    "txn: version 1 keeps the epoch, and a commit can be repeated hours later, as Flink does") {
  CHECK(code_of(end(init().value(), false, 1)) == ErrorCode::invalid_txn_state);
  const Producer producer = begin();
  CHECK(end(producer, true, 1).value() == producer);
  CHECK(!write_markers().at(0).transaction.bumped);
  pass(5h);
  fail_over();
  CHECK(end(producer, true, 1).has_value());
  CHECK(code_of(end(producer, false, 1)) == ErrorCode::invalid_txn_state);
}

TEST_CASE("txn: in version 2, EndTxn without an ongoing transaction follows the table in KIP-890") {
  using enum protocol::ErrorCode;
  // The columns are commit and abort in the current epoch, then commit and abort in the previous
  // epoch.
  const std::map<State, std::vector<ErrorCode>> table{
      {State::empty, {invalid_txn_state, none, producer_fenced, producer_fenced}},
      {State::complete_commit, {invalid_txn_state, none, none, invalid_txn_state}},
      {State::complete_abort, {invalid_txn_state, none, producer_fenced, none}}};
  for (const auto& row : table) {
    for (std::size_t column = 0; column < 4; ++column) {
      CAPTURE(name_of(row.first), column);
      Desk desk;
      const bool empty = row.first == State::empty;
      const Producer before = empty ? desk.init().value() : desk.begin();
      const Producer present =
          (empty ? desk.init(before) : desk.end(before, row.first == State::complete_commit, 2))
              .value();
      desk.write_markers();
      const Producer asking = column < 2 ? present : before;
      const Outcome<Producer> next = desk.end(asking, column % 2 == 0, 2);
      CHECK(code_of(next) == row.second[column]);
      if (next) CHECK(next->epoch == asking.epoch + 1);
    }
  }
}

TEST_CASE_METHOD(
    Desk,
    "txn: the last epoch ends under the old producer id, and the new id survives a failover") {
  const Producer last = start_at(exhausted_epoch - 1);
  REQUIRE(add(last) == ErrorCode::none);
  const Producer next = end(last, true, 2).value();
  CHECK(next == Producer{7, 0});
  fail_over();
  CHECK(write_markers().at(0).transaction.producer == Producer{last.id, exhausted_epoch});
  fail_over();
  CHECK(end(last, true, 2).value() == next);
  CHECK(add(next) == ErrorCode::none);
}

TEST_CASE_METHOD(
    Desk,
    "txn: the timeout runs from the first partition on, over a failover, and raises the epoch") {
  const Producer producer = begin();
  pass(4s);
  fail_over();
  pass(4s);
  REQUIRE(add(producer, 1) == ErrorCode::none);
  pass(1999ms);
  CHECK(known().state == State::ongoing);
  pass(1ms);
  CHECK(write_markers().at(0).transaction.partitions.size() == 2);
  CHECK(add(producer) == ErrorCode::producer_fenced);
  CHECK(code_of(end(producer, true, 1)) == ErrorCode::producer_fenced);
  CHECK(init(producer).value().epoch == 1);
}

TEST_CASE_METHOD(Desk,
                 "txn: a new coordinator whose clock is behind waits no longer than the timeout") {
  begin();
  step.wall_ms -= 900'000;
  fail_over();
  pass(10s);
  CHECK(known().state == State::prepare_abort);
}

TEST_CASE_METHOD(Desk, "txn: an expiry is reported once, with its idle time and its reason") {
  REQUIRE(init().has_value());
  pass(24h - 1ms);
  CHECK(machine->take_expiries().empty());

  const bool is_memory_short = GENERATE(false, true);
  if (is_memory_short) {
    commons.bytes_max = commons.bytes;
    id = "newcomer";
    REQUIRE(init().has_value());
  }
  pass(1ms);
  const std::vector<Expiry> expiries = machine->take_expiries();
  REQUIRE(expiries.size() == 1);
  CHECK(expiries[0].transactional_id == "payments");
  CHECK(expiries[0].idle == (is_memory_short ? 24h - 1ms : 24h));
  CHECK(expiries[0].is_for_memory == is_memory_short);
  CHECK(machine->take_expiries().empty());
}

TEST_CASE_METHOD(Desk, "txn: an idle id expires, a prepared one does not") {
  REQUIRE(end(begin(), true, 2).has_value());
  pass(48h);
  REQUIRE(write_markers().size() == 1);
  pass(24h);
  fail_over();
  CHECK(machine->entries().empty());
  CHECK(commons.bytes == 0);
}

TEST_CASE_METHOD(
    Desk,
    "txn: a flood of ids is refused at the bound, known ids work on, and old ids free space") {
  commons.bytes_max = 64 << 10;
  const Producer honest = init().value();
  ErrorCode last = ErrorCode::none;
  for (int i = 0; i < 1000; ++i) {
    id = std::to_string(i);
    last = code_of(init());
  }
  CHECK(last == ErrorCode::throttling_quota_exceeded);
  id = "payments";
  CHECK(add(honest) == ErrorCode::none);
  for (std::int32_t i = 1; i < 1000; ++i) add(honest, i);
  CHECK(commons.bytes <= commons.bytes_max);
  pass(2h);
  write_markers();
  step.records.clear();
  id = "late";
  CHECK(init().has_value());
}

TEST_CASE_METHOD(Desk,
                 "txn: long ids and wide transactions leave space for ordinary ones, also under "
                 "the next coordinator") {
  commons.bytes_max = 16 << 20;
  const bool wide = GENERATE(false, true);
  int refused = 0;
  for (int i = 0; i < 300; ++i) {
    id = std::to_string(i) + std::string(wide ? 0 : 32'000, 'x');
    const Outcome<Producer> producer = init();
    std::vector<TopicPartition> partitions;
    for (std::int32_t index = 0; wide && index < 100; ++index)
      partitions.push_back({std::string(249, 't'), index});
    if (!producer || !machine->add(step, id, *producer, partitions)) ++refused;
  }
  CHECK(refused > 100);
  load();
  id = "honest";
  const Producer honest = begin();
  for (std::int32_t index = 1; index < 20; ++index) CHECK(add(honest, index) == ErrorCode::none);
}

TEST_CASE_METHOD(Desk, "txn: a transaction does not grow beyond the bound of its record") {
  commons.record_bytes_max = 1000;
  const Producer producer = begin();
  ErrorCode last = ErrorCode::none;
  for (std::int32_t index = 1; index < 300; ++index) last = add(producer, index);
  CHECK(last == ErrorCode::policy_violation);
  CHECK(end(producer, true, 2).has_value());
  CHECK(step.records.back().value->size() <= 1000);
  CHECK(step.records.back().value->size() > 900);
}

TEST_CASE("txn: records have the layout of Kafka's TransactionLogKey and TransactionLogValue") {
  CHECK(encode_key("ab") == Blob{0, 0, 0, 2, 'a', 'b'});
  const Transaction transaction{.producer = {7, 3},
                                .previous = {},
                                .timeout_ms = 9,
                                .state = State::ongoing,
                                .partitions = {{"t", 4}},
                                .updated_ms = 6,
                                .started_ms = 5};
  const auto value = [](std::uint8_t version, const Blob& partitions, const Blob& tags) {
    Blob bytes{0, version, 0, 0, 0, 0, 0, 0, 0, 7, 0, 3, 0, 0, 0, 9, 1};
    for (const Blob& part :
         {partitions, Blob{0, 0, 0, 0, 0, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0, 5}, tags}) {
      for (const std::uint8_t byte : part) bytes.push_back(byte);
    }
    return bytes;
  };
  const Blob flexible = value(1, {2, 2, 't', 2, 0, 0, 0, 4, 0}, {0});
  CHECK(encode_value(transaction) == flexible);
  CHECK(decode_value(value(0, {0, 0, 0, 1, 0, 1, 't', 0, 0, 0, 1, 0, 0, 0, 4}, {})).value() ==
        transaction);
  for (std::size_t size = 0; size < flexible.size(); ++size)
    CHECK(!decode_value(Bytes(flexible).first(size)));
}

TEST_CASE_METHOD(Desk, "txn: damaged records and tombstones of unknown ids change nothing") {
  begin();
  const Transaction valid = known();
  const Blob key = encode_key(id);
  const auto replay_changed = [&](void (*change)(Transaction&)) {
    Transaction changed = valid;
    change(changed);
    return machine->replay({key, encode_value(changed)});
  };
  CHECK(replay_changed([](Transaction&) {}).has_value());
  for (const auto damage :
       {+[](Transaction& t) { t.state = static_cast<State>(-1); },
        +[](Transaction& t) { t.state = static_cast<State>(6); },
        +[](Transaction& t) { t.producer.id = -1; }, +[](Transaction& t) { t.producer.epoch = -1; },
        +[](Transaction& t) { t.producer.epoch = exhausted_epoch; },
        +[](Transaction& t) { t.timeout_ms = 0; },
        +[](Transaction& t) { t.partitions[0].topic = "../t"; }})
    CHECK(replay_changed(damage).error() == Errc::malformed);
  for (const Blob& version : {Blob{0, 2}, Blob{0xff, 0xff}})
    CHECK(machine->replay({key, version}).error() == Errc::unsupported);
  for (std::size_t size = 0; size < key.size(); ++size)
    CHECK(!machine->replay({Bytes(key).first(size), std::nullopt}));
  CHECK(machine->replay({encode_key("unknown"), std::nullopt}).has_value());
  CHECK(known() == valid);
}

}  // namespace faultline::transaction
