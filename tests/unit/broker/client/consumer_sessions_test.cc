// Tests a consumer of many partitions, which uses fetch sessions. Idle partitions must cost no
// bytes, and no record may be missed because its partition rests.
#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include "broker/client/consumer/consumer.h"
#include "broker/client/producer/batch.h"
#include "broker/protocol/record_batch.h"
#include "catch2.h"
#include "simulated.h"

using namespace faultline;
using namespace faultline::client;

namespace {

constexpr std::int32_t many_partitions = 60;

/// A consumer of all partitions of "orders", and the records that it should return next.
class WideConsumer {
 public:
  WideConsumer(Env& env, Simulated& simulated)
      : env_(env), cluster_(simulated.cluster), consumer_(env, simulated.consumer_config()) {
    consumer_.assign(need(consumer_.partitions_of("orders", no_deadline)));
  }

  void write(std::int32_t index) {
    std::vector<ProducerRecord> records{record("orders", "x")};
    records.back().timestamp_ms = 1000;
    const Slice batch = *encode_batch(records, protocol::Codec::none);
    FakePartition& partition = cluster_.at({"orders", index});
    protocol::BatchView::parse(batch)->stamp(partition.end(), partition.epoch);
    partition.batches.push_back(batch);
    cluster_.appended.notify_all();
  }
  void rewind(std::int32_t index) {
    consumer_.seek({"orders", index}, Position::offset(0));
    next_[index] = 0;
  }
  /// A new leader lacks all but the first `kept` records, although they may have been read.
  void truncate(std::int32_t index, std::int64_t kept) {
    FakePartition& partition = cluster_.at({"orders", index});
    partition.batches.resize(static_cast<std::size_t>(kept));
    ++partition.epoch;
    next_[index] = kept;
    cluster_.appended.notify_all();
  }
  void poll_for(Duration time) {
    for (const Time end = env_.clock.now() + time; env_.clock.now() < end;) {
      const Polled polled = need(consumer_.poll(end - env_.clock.now()));
      REQUIRE(polled.errors.empty());
      for (const ConsumerRecord& one : polled.records)
        REQUIRE(one.offset == next_[one.partition.partition]++);
    }
  }
  void check_that_all_is_read() {
    for (std::int32_t index = 0; index < many_partitions; ++index) {
      const std::int64_t end = cluster_.at({"orders", index}).end();
      REQUIRE(next_[index] == end);
      REQUIRE(consumer_.position({"orders", index}) == end);
      REQUIRE(consumer_.known_end({"orders", index}) == end);
    }
  }

 private:
  Env& env_;
  FakeCluster& cluster_;
  Consumer consumer_;
  std::map<std::int32_t, std::int64_t> next_;
};

}  // namespace

TEST_CASE("consumer: in a session, a fetch lists only the partitions that had records") {
  Simulated simulated;
  simulated.cluster.add_topic("orders", many_partitions);
  simulated.cluster.grants_sessions = true;
  simulated.run([&](Env& env) {
    WideConsumer wide(env, simulated);
    wide.poll_for(3s);
    simulated.cluster.listed_partitions = 0;
    for (std::int32_t i = 0; i < 20; ++i) {
      wide.write(i % 2);
      wide.poll_for(100ms);
    }
    wide.poll_for(3s);
    wide.check_that_all_is_read();
    CHECK(simulated.cluster.listed_partitions == 20);
  });
}

TEST_CASE("consumer: in a session, it learns the new end of a truncated log without a write") {
  Simulated simulated;
  simulated.cluster.add_topic("orders", many_partitions);
  simulated.cluster.grants_sessions = true;
  simulated.run([&](Env& env) {
    WideConsumer wide(env, simulated);
    for (int i = 0; i < 3; ++i) wide.write(7);
    wide.poll_for(3s);
    wide.check_that_all_is_read();
    REQUIRE(simulated.cluster.sessions.size() == 1);

    wide.truncate(7, 1);
    wide.poll_for(3s);
    wide.check_that_all_is_read();

    wide.write(7);
    wide.poll_for(3s);
    wide.check_that_all_is_read();
  });
}

TEST_CASE("consumer: it reads all records in order, whatever happens to its sessions") {
  const std::uint64_t seed = GENERATE(range(1U, 13U));
  CAPTURE(seed);
  Simulated simulated(2, seed);
  FakeCluster& cluster = simulated.cluster;
  cluster.add_topic("orders", many_partitions);
  cluster.grants_sessions = true;
  if (seed % 2 == 0) cluster.version_max[protocol::ApiKey::fetch] = 12;  // It has no topic ids.
  bool breaks_connection = false;
  cluster.script = [&](std::int32_t, const protocol::RequestHeader& header, int) {
    const bool breaks =
        header.api_key == protocol::ApiKey::fetch && std::exchange(breaks_connection, false);
    return Reaction{breaks ? Reaction::Kind::serve_and_close : Reaction::Kind::serve};
  };

  simulated.run([&](Env& env) {
    RandomStream random = RandomSource(seed).stream("steps");
    WideConsumer wide(env, simulated);
    for (int step = 0; step < 60; ++step) {
      const auto index = static_cast<std::int32_t>(random.below(many_partitions));
      FakePartition& partition = cluster.at({"orders", index});
      switch (random.below(16)) {
        case 0: cluster.sessions.clear(); break;
        case 1: cluster.grants_sessions = !cluster.grants_sessions; break;
        case 2: breaks_connection = true; break;
        case 3: wide.rewind(index); break;
        case 4:
          partition.leader = 3 - partition.leader;
          ++partition.epoch;
          break;
        default: wide.write(index);
      }
      wide.poll_for(random.between(Duration(1ms), Duration(700ms)));
    }
    wide.poll_for(5s);
    wide.check_that_all_is_read();
  });
}
