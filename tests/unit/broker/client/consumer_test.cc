// Tests the consumer against brokers that drop requests, refuse requests and send damaged batches.
// No record may be lost, repeated or invented.
#include "broker/client/consumer/consumer.h"

#include <string>
#include <vector>

#include "broker/client/producer/batch.h"
#include "broker/protocol/record_batch.h"
#include "catch2.h"
#include "simulated.h"

using namespace faultline;
using namespace faultline::client;
using protocol::ApiKey;
using protocol::ErrorCode;
using Kind = Reaction::Kind;

namespace {

/// Appends a batch of one-character records.
void append(FakeCluster& cluster, const TopicPartition& name, std::string_view values,
            std::int64_t timestamp_ms = 1000) {
  std::vector<ProducerRecord> records;
  for (const char value : values) {
    records.push_back(record(name.topic, std::string(1, value)));
    records.back().timestamp_ms = timestamp_ms;
  }
  const Slice batch = *encode_batch(records, protocol::Codec::none);
  FakePartition& partition = cluster.at(name);
  protocol::BatchView::parse(batch)->stamp(partition.end(), partition.epoch);
  partition.batches.push_back(batch);
  cluster.appended.notify_all();
}

/// Polls until `count` records have come, or a minute has passed. Errors of partitions fail the
/// test.
std::string read(Env& env, Consumer& consumer, std::size_t count, std::size_t records_max = 500) {
  std::string values;
  const Time give_up = env.clock.now() + 60s;
  while (values.size() < count && env.clock.now() < give_up) {
    const Polled polled = need(consumer.poll(1s, records_max));
    for (const PartitionError& error : polled.errors) FAIL(to_string(error.error));
    for (const ConsumerRecord& one : polled.records) values += text_of(one.value);
  }
  return values;
}

}  // namespace

TEST_CASE("consumer: reads a partition from the beginning, then what is appended while it waits") {
  Simulated simulated;
  simulated.cluster.add_topic("orders", 1);
  append(simulated.cluster, orders, "abc");
  append(simulated.cluster, orders, "de");
  simulated.run([&](Env& env) {
    Consumer consumer(env, simulated.consumer_config());
    consumer.assign({orders});
    CHECK_FALSE(consumer.position(orders).has_value());
    CHECK(read(env, consumer, 5, 2) == "abcde");
    CHECK(consumer.position(orders) == 5);
    CHECK(consumer.known_end(orders) == 5);
    TaskGroup group(env.tasks);
    group.spawn("appender", [&] {
      REQUIRE(sleep_until(env.clock.now() + 300ms).has_value());
      append(simulated.cluster, orders, "f");
    });
    const Time start = env.clock.now();
    CHECK(read(env, consumer, 1) == "f");
    CHECK(env.clock.now() - start < 310ms);  // The long poll responds at once.
  });
}

TEST_CASE("consumer: starts at the requested position: offset, time, earliest or latest") {
  Simulated simulated;
  simulated.cluster.add_topic("orders", 1);
  append(simulated.cluster, orders, "ab", 1000);
  append(simulated.cluster, orders, "cd", 2000);
  simulated.run([&](Env& env) {
    Consumer consumer(env, simulated.consumer_config());
    consumer.assign({orders});
    consumer.seek(orders, Position::offset(1));
    CHECK(read(env, consumer, 3) == "bcd");
    consumer.seek(orders, Position::time(1500));
    CHECK(read(env, consumer, 2) == "cd");
    consumer.seek(orders, Position::earliest());
    CHECK(read(env, consumer, 4) == "abcd");
    for (const Position end : {Position::latest(), Position::time(5000)}) {
      consumer.seek(orders, end);
      need(consumer.resolve_positions(no_deadline));
      CHECK(consumer.position(orders) == 4);
    }
    CHECK(need(consumer.poll(1s)).records.empty());
    CHECK(need(consumer.end_offsets({orders}, no_deadline)).at(orders) == 4);
    CHECK(need(consumer.beginning_offsets({orders}, no_deadline)).at(orders) == 0);
    CHECK(need(consumer.offsets_for_times({{orders, 1500}}, no_deadline)).at(orders).offset == 2);
    CHECK(need(consumer.offsets_for_times({{orders, 5000}}, no_deadline)).at(orders).offset == -1);
  });
}

TEST_CASE("consumer: partitions of several brokers are read at the same time, each in order") {
  Simulated simulated(3);
  simulated.cluster.add_topic("orders", 6);
  for (std::int32_t i = 0; i < 6; ++i) {
    simulated.cluster.at({"orders", i}).leader = 1 + i % 3;
    append(simulated.cluster, {"orders", i}, "abcdefghij");
  }
  simulated.run([&](Env& env) {
    Consumer consumer(env, simulated.consumer_config());
    consumer.assign(need(consumer.partitions_of("orders", no_deadline)));
    std::map<TopicPartition, std::string> read_values;
    for (std::size_t count = 0; count < 60;) {
      for (const ConsumerRecord& one : need(consumer.poll(1s, 7)).records) {
        CHECK(one.offset == static_cast<std::int64_t>(read_values[one.partition].size()));
        read_values[one.partition] += text_of(one.value);
        ++count;
      }
    }
    for (std::int32_t i = 0; i < 6; ++i) CHECK(read_values[{"orders", i}] == "abcdefghij");
  });
}

TEST_CASE("consumer: partitions with a backlog take turns when the response size is limited") {
  Simulated simulated;
  simulated.cluster.add_topic("orders", 3);
  for (std::int32_t i = 0; i < 3; ++i) {
    for (int batch = 0; batch < 4; ++batch)
      append(simulated.cluster, {"orders", i}, std::string(1, static_cast<char>('a' + i)));
  }
  simulated.run([&](Env& env) {
    ConsumerConfig config = simulated.consumer_config();
    config.fetch_bytes_max = 1;  // Each response holds one batch.
    Consumer consumer(env, config);
    consumer.assign(need(consumer.partitions_of("orders", no_deadline)));
    CHECK(read(env, consumer, 12) == "abcabcabcabc");
  });
}

TEST_CASE(
    "consumer: nothing is lost or repeated when fetches are dropped, delayed or refused and the "
    "leader moves") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Simulated simulated(2, seed);
    simulated.cluster.add_topic("orders", 1);
    RandomStream dice = RandomSource(seed).stream("dice");
    simulated.cluster.script = [&](std::int32_t, const protocol::RequestHeader& request, int) {
      if (request.api_key == ApiKey::api_versions) return Reaction{};
      const std::uint64_t sampled = dice.below(10);
      if (sampled == 0) return Reaction{.kind = Kind::close};
      if (sampled == 1) return Reaction{.kind = Kind::cut_response};
      if (sampled == 2) return Reaction{.kind = Kind::garbage};
      if (sampled == 3)
        return Reaction{.kind = Kind::refuse, .code = ErrorCode::kafka_storage_error};
      return Reaction{};
    };
    simulated.run([&](Env& env) {
      TaskGroup group(env.tasks);
      std::string written;
      group.spawn("writer", [&] {
        for (int i = 0; i < 50; ++i) {
          const std::string value(1, static_cast<char>('A' + i));
          append(simulated.cluster, orders, value);
          written += value;
          if (i % 10 == 9) {
            FakePartition& partition = simulated.cluster.at(orders);
            partition.leader = 3 - partition.leader;
            ++partition.epoch;
          }
          if (!sleep_until(env.clock.now() + 50ms)) return;
        }
      });
      Consumer consumer(env, simulated.consumer_config());
      consumer.assign({orders});
      CHECK(read(env, consumer, 50, 3) == written);
    });
  }
}

TEST_CASE("consumer: a damaged batch is an error at its offset until it is repaired") {
  Simulated simulated;
  simulated.cluster.add_topic("orders", 1);
  append(simulated.cluster, orders, "abc");
  append(simulated.cluster, orders, "d");
  simulated.run([&](Env& env) {
    const Slice damaged = simulated.cluster.at(orders).batches[1];
    damaged.writable()[damaged.size() - 2] ^= 1;
    Consumer consumer(env, simulated.consumer_config());
    consumer.assign({orders});
    for (int i = 0; i < 3; ++i) {
      const Polled polled = need(consumer.poll(10s));
      CHECK(polled.records.size() == (i == 0 ? 3 : 0));  // Intact records come only once.
      REQUIRE(polled.errors.size() == 1);
      CHECK(polled.errors[0].error.code == ErrorCode::corrupt_message);
      CHECK(polled.errors[0].position == 3);
    }
    damaged.writable()[damaged.size() - 2] ^= 1;
    CHECK(read(env, consumer, 1) == "d");
  });
}

TEST_CASE(
    "consumer: an out-of-range position is reset or reported, according to auto.offset.reset") {
  Simulated simulated;
  simulated.cluster.add_topic("orders", 1);
  simulated.cluster.at(orders).start = 10;
  append(simulated.cluster, orders, "ab");
  simulated.run([&](Env& env) {
    ConsumerConfig config = simulated.consumer_config();
    {
      Consumer consumer(env, config, "earliest");
      consumer.assign({orders});
      consumer.seek(orders, Position::offset(3));
      CHECK(read(env, consumer, 2) == "ab");
    }
    {
      config.offset_reset = OffsetReset::latest;
      Consumer consumer(env, config, "latest");
      consumer.assign({orders});
      consumer.seek(orders, Position::offset(3));
      CHECK(need(consumer.poll(1s)).records.empty());
      CHECK(consumer.position(orders) == 12);
    }
    config.offset_reset = OffsetReset::none;
    Consumer consumer(env, config, "none");
    consumer.assign({orders});
    const Polled unplaced = need(consumer.poll(1s));
    REQUIRE(unplaced.errors.size() == 1);
    CHECK(unplaced.errors[0].position == -1);
    consumer.seek(orders, Position::offset(3));
    const Polled polled = need(consumer.poll(1s));
    REQUIRE(polled.errors.size() == 1);
    CHECK(polled.errors[0].error.code == ErrorCode::offset_out_of_range);
    CHECK(polled.errors[0].position == 3);
  });
}

TEST_CASE("consumer: fetches by topic name if the broker has no topic ids") {
  Simulated simulated;
  simulated.cluster.add_topic("orders", 1);
  simulated.cluster.version_max[ApiKey::metadata] = 9;
  append(simulated.cluster, orders, "abc");
  simulated.run([&](Env& env) {
    Consumer consumer(env, simulated.consumer_config());
    consumer.assign({orders});
    CHECK(read(env, consumer, 3) == "abc");
    CHECK(simulated.cluster.last_version[ApiKey::fetch] == 12);
  });
}

TEST_CASE("consumer: a record carries the id of its topic") {
  Simulated simulated;
  simulated.cluster.add_topic("orders", 1);
  append(simulated.cluster, orders, "a");
  const Uuid first = simulated.cluster.topics.at("orders").id;
  const Uuid second = Uuid::of(5, 6);
  simulated.run([&](Env& env) {
    Consumer consumer(env, simulated.consumer_config());
    consumer.assign({orders});
    CHECK(need(consumer.poll(1s)).records.at(0).topic_id == first);
    simulated.cluster.topics.at("orders").id = second;
    append(simulated.cluster, orders, "b");
    std::vector<ConsumerRecord> records;
    while (records.empty()) records = need(consumer.poll(1s)).records;
    CHECK(records[0].topic_id == second);
  });
}

TEST_CASE("consumer: reports the error that it is retrying") {
  Simulated simulated;
  simulated.cluster.add_topic("orders", 1);
  simulated.run([&](Env& env) {
    Consumer consumer(env, simulated.consumer_config());
    consumer.assign({orders});
    consumer.seek(orders, Position::offset(0));
    CHECK_FALSE(need(consumer.poll(1s)).retrying.has_value());
    simulated.cluster.script = [](std::int32_t, const protocol::RequestHeader& request, int) {
      return request.api_key == ApiKey::fetch ? Reaction{.kind = Kind::close} : Reaction{};
    };
    const Polled polled = need(consumer.poll(5s));
    CHECK(polled.records.empty());
    REQUIRE(polled.retrying.has_value());
    CHECK(polled.retrying->is_transport());
  });
}

TEST_CASE("consumer: detects a truncated log and resumes where the log diverged") {
  // This tests KIP-320. The new leader has different records after "ab", and its log extends past
  // the consumer's position, so no offset is out of range.
  Simulated simulated;
  simulated.cluster.add_topic("orders", 1);
  append(simulated.cluster, orders, "ab");
  append(simulated.cluster, orders, "cd");
  simulated.run([&](Env& env) {
    ConsumerConfig config = simulated.consumer_config();
    Consumer resets(env, config, "resets");
    resets.assign({orders});
    CHECK(read(env, resets, 4) == "abcd");
    config.offset_reset = OffsetReset::none;
    Consumer tells(env, config, "tells");
    tells.assign({orders});
    tells.seek(orders, Position::offset(0));
    CHECK(read(env, tells, 4) == "abcd");

    FakePartition& partition = simulated.cluster.at(orders);
    partition.batches.pop_back();
    ++partition.epoch;
    append(simulated.cluster, orders, "xyz");
    CHECK(read(env, resets, 3) == "xyz");
    const Polled polled = need(tells.poll(10s));
    CHECK(polled.records.empty());
    REQUIRE(polled.errors.size() == 1);
    CHECK(polled.errors[0].error.code == ErrorCode::offset_out_of_range);
    CHECK(polled.errors[0].position == 4);
  });
}

TEST_CASE("consumer: reads from the preferred replica for its rack, and falls back to the leader") {
  Simulated simulated(2);
  simulated.cluster.add_topic("orders", 1);
  simulated.cluster.at(orders).near = 2;
  append(simulated.cluster, orders, "abc");
  std::map<std::int32_t, int> fetches;
  bool broken = false;
  simulated.cluster.script = [&](std::int32_t broker, const protocol::RequestHeader& request, int) {
    if (request.api_key != ApiKey::fetch) return Reaction{};
    ++fetches[broker];
    return broken && broker == 2
               ? Reaction{.kind = Kind::refuse, .code = ErrorCode::offset_out_of_range}
               : Reaction{};
  };
  simulated.run([&](Env& env) {
    ConsumerConfig config = simulated.consumer_config();
    config.rack = "here";
    Consumer consumer(env, config);
    consumer.assign({orders});
    CHECK(read(env, consumer, 3) == "abc");
    for (const char value : {'d', 'e', 'f'}) {
      append(simulated.cluster, orders, std::string(1, value));
      CHECK(read(env, consumer, 1) == std::string(1, value));
    }
    CHECK(fetches[1] == 1);  // The leader only redirected the consumer.
    CHECK(fetches[2] >= 4);

    broken = true;
    simulated.cluster.at(orders).near = -1;
    append(simulated.cluster, orders, "g");
    // Expect "g", not "abcdefg": an offset that the follower lacks must not reset the position.
    CHECK(read(env, consumer, 1) == "g");
  });
}

TEST_CASE(
    "consumer: avoids a failed preferred replica for a while, even if the leader suggests it") {
  for (const Reaction& failure :
       {Reaction{.kind = Kind::refuse, .code = ErrorCode::corrupt_message},
        Reaction{.kind = Kind::close}}) {
    Simulated simulated(2);
    simulated.cluster.add_topic("orders", 1);
    simulated.cluster.at(orders).near = 2;
    append(simulated.cluster, orders, "abc");
    std::map<std::int32_t, int> fetches;
    bool broken = true;
    simulated.cluster.script = [&](std::int32_t broker, const protocol::RequestHeader& request,
                                   int) {
      if (request.api_key != ApiKey::fetch) return Reaction{};
      ++fetches[broker];
      return broken && broker == 2 ? failure : Reaction{};
    };
    simulated.run([&](Env& env) {
      ConsumerConfig config = simulated.consumer_config();
      config.rack = "here";
      Consumer consumer(env, config);
      consumer.assign({orders});
      CHECK(read(env, consumer, 3) == "abc");
      append(simulated.cluster, orders, "d");
      CHECK(read(env, consumer, 1) == "d");
      CHECK(fetches[2] == 1);

      broken = false;
      REQUIRE(sleep_until(env.clock.now() + 1min).has_value());
      append(simulated.cluster, orders, "e");
      CHECK(read(env, consumer, 1) == "e");
      CHECK(fetches[2] > 1);
    });
  }
}

TEST_CASE("consumer: reads from the leader until the preferred replica appears in the metadata") {
  Simulated simulated(2);
  simulated.cluster.add_topic("orders", 1);
  simulated.cluster.at(orders).near = 2;
  append(simulated.cluster, orders, "abc");
  std::map<std::int32_t, int> fetches;
  std::map<std::int32_t, Endpoint> unlisted;
  simulated.cluster.script = [&](std::int32_t broker, const protocol::RequestHeader& request, int) {
    if (request.api_key == ApiKey::fetch) {
      ++fetches[broker];
      simulated.cluster.brokers.merge(unlisted);  // after the consumer has asked for metadata
    }
    return Reaction{};
  };
  simulated.run([&](Env& env) {
    ConsumerConfig config = simulated.consumer_config();
    config.rack = "here";
    REQUIRE(sleep_until(env.clock.now() + 1s).has_value());  // Let the broker start.
    unlisted.insert(simulated.cluster.brokers.extract(2));
    Consumer consumer(env, config);
    consumer.assign({orders});
    CHECK(read(env, consumer, 3) == "abc");
    CHECK(fetches[2] == 0);
    REQUIRE(sleep_until(env.clock.now() + 1min).has_value());
    append(simulated.cluster, orders, "d");
    CHECK(read(env, consumer, 1) == "d");
    CHECK(fetches[2] > 0);
  });
}

TEST_CASE("consumer: checks with each new leader before it returns to a preferred replica") {
  // Only the leader can tell whether records that were already read have been truncated (KIP-320).
  Simulated simulated(2);
  simulated.cluster.add_topic("orders", 1);
  simulated.cluster.add_topic("events", 1);
  simulated.cluster.at(orders).near = 2;
  append(simulated.cluster, orders, "abc");
  std::map<std::int32_t, int> fetches;
  simulated.cluster.script = [&](std::int32_t broker, const protocol::RequestHeader& request, int) {
    if (request.api_key == ApiKey::fetch) ++fetches[broker];
    return Reaction{};
  };
  simulated.run([&](Env& env) {
    ConsumerConfig config = simulated.consumer_config();
    config.rack = "here";
    Consumer consumer(env, config);
    consumer.assign({orders});
    CHECK(read(env, consumer, 3) == "abc");
    CHECK(fetches[1] == 1);
    ++simulated.cluster.at(orders).epoch;
    need(consumer.partitions_of("events", no_deadline));  // Refreshes all metadata.
    for (const char value : {'d', 'e'}) {  // A fetch already in flight may return 'd'.
      append(simulated.cluster, orders, std::string(1, value));
      CHECK(read(env, consumer, 1) == std::string(1, value));
    }
    CHECK(fetches[1] > 1);
  });
}
