#include "broker/metadata/image.h"

#include <algorithm>

#include "base/crc32c.h"
#include "catch2.h"
#include "codec/reader.h"

namespace faultline::metadata {
namespace {

const Uuid topic_id = Uuid::of(1, 2);

BrokerRecord broker(BrokerId id, BrokerEpoch epoch) {
  BrokerRecord record;
  record.broker_id = id;
  record.broker_epoch = epoch;
  record.incarnation = Uuid::of(9, static_cast<std::uint64_t>(epoch));
  record.endpoints = {{"PLAINTEXT", "host-1", 9092}};
  record.rack = "rack-a";
  record.directories = {Uuid::of(7, static_cast<std::uint64_t>(id))};
  record.fenced = false;
  return record;
}

PartitionRecord partition(std::int32_t index) {
  PartitionRecord record;
  record.topic_id = topic_id;
  record.partition = index;
  record.replicas = {1, 2};
  record.isr = {1, 2};
  record.leader = 1;
  return record;
}

std::vector<Record> a_cluster() {
  return {broker(1, 0),
          broker(2, 1),
          TopicRecord{topic_id, "orders"},
          partition(0),
          partition(1),
          ConfigRecord{ConfigScope::topic, "orders", "retention.ms", "1000"},
          ConfigRecord{ConfigScope::broker, "", "min.insync.replicas", "2"},
          ProducerIdsRecord{1000}};
}

ClusterImage image_of(const std::vector<Record>& records) {
  ClusterImage image;
  for (const Record& record : records) REQUIRE(image.apply(record).has_value());
  return image;
}

TEST_CASE("metadata: records that are encoded in pieces give the same bytes") {
  for (const std::size_t bytes : {1U, 100U, 100'000U}) {
    PieceEncoder encoder(a_cluster());
    std::string joined;
    std::size_t pieces = 0;
    for (Slice piece = encoder.next(bytes); !piece.empty(); piece = encoder.next(bytes), ++pieces)
      joined += as_text(piece);
    CHECK(joined == as_text(encode(a_cluster())));
    CHECK((pieces > 1) == (bytes < joined.size()));
  }
}

TEST_CASE("metadata: records survive a round trip, and every truncated encoding is rejected") {
  const std::vector<Record> records = a_cluster();
  const Slice bytes = encode(records);
  REQUIRE(decode(bytes).has_value());
  CHECK(*decode(bytes) == records);
  for (std::size_t length = 0; length < bytes.size(); ++length) {
    INFO("cut at " << length);
    CHECK_FALSE(decode(bytes.part(0, length)).has_value());
  }
}

TEST_CASE("metadata: the encoding of each field stays compatible with earlier builds") {
  BrokerRecord all_of_a_broker = broker(3, 4);
  all_of_a_broker.shutting_down = true;
  all_of_a_broker.features = {{"metadata.version", 1, 2}};
  PartitionRecord all_of_a_partition = partition(2);
  all_of_a_partition.replicas = {1, 2, 3, 4, 5};
  all_of_a_partition.adding = {5};
  all_of_a_partition.removing = {4};
  all_of_a_partition.elr = {3};
  all_of_a_partition.last_known_elr = {4};
  all_of_a_partition.leader_epoch = 6;
  all_of_a_partition.partition_epoch = 7;
  all_of_a_partition.recovering = true;
  std::vector<Record> records = a_cluster();
  for (Record record : std::initializer_list<Record>{
           SnapshotRecord{9}, all_of_a_broker, RemoveBrokerRecord{3}, all_of_a_partition,
           RemoveTopicRecord{topic_id}, FeatureRecord{"metadata.version", 1}}) {
    records.push_back(std::move(record));
  }
  CHECK(decode(encode(records)).value() == records);
  // This checksum must never change. Add new fields as tagged fields or in a new record type.
  CHECK(crc32c(encode(records).bytes()) == 0x1cffda03);
}

TEST_CASE("metadata: a quota is encoded as documented, and the image rejects invalid quotas") {
  const ClientQuotaRecord quota{
      QuotaKind::consumer_byte_rate, {{QuotaScope::named, "u"}, {QuotaScope::by_default}}, 1024};
  const std::vector<std::uint8_t> bytes{0, 1, 11, 1,    2,    2, 'u', 0, 1, 1, 0, 0,
                                        1, 0, 0,  0x40, 0x90, 0, 0,   0, 0, 0, 0, 0};
  CHECK(std::ranges::equal(encode(std::vector<Record>{quota}).bytes(), bytes));
  ClusterImage image;
  CHECK_FALSE(image.apply(ClientQuotaRecord{quota.kind, quota.entity, 0}).has_value());
  CHECK_FALSE(image.apply(ClientQuotaRecord{quota.kind, quota.entity, -1}).has_value());
  CHECK_FALSE(image.apply(ClientQuotaRecord{QuotaKind{5}, quota.entity, 1}).has_value());
  CHECK(image.apply(quota).has_value());
}

TEST_CASE(
    "metadata: committed records can be read even if they exceed the limits for client messages") {
  PartitionRecord large = partition(0);
  large.replicas.assign(codec::max_array_elements + 1, 1);
  const Result<std::vector<Record>> read = decode(encode(std::vector<Record>{large}));
  REQUIRE(read.has_value());
  CHECK((read->front() == Record(large)));
}

TEST_CASE(
    "metadata: records of a later version, of an unknown type, or with bytes after them are "
    "refused") {
  std::vector<Record> records{ProducerIdsRecord{7}};
  const Slice good = encode(records);
  const auto changed = [&](std::size_t at, std::uint8_t value) {
    std::vector<std::uint8_t> bytes(good.data(), good.data() + good.size());
    bytes[at] = value;
    return decode(Slice::copy_of(Bytes(bytes)));
  };
  CHECK(changed(0, 1).error() == Errc::unsupported);
  CHECK(changed(2, 200).error() == Errc::unsupported);
  std::vector<std::uint8_t> longer(good.data(), good.data() + good.size());
  longer.push_back(0);
  CHECK(decode(Slice::copy_of(Bytes(longer))).error() == Errc::malformed);
}

TEST_CASE("metadata: the worked example of the format page") {
  const std::vector<Record> records{ProducerIdsRecord{1000}};
  const std::vector<std::uint8_t> bytes{0x00, 0x01, 0x07, 0x00, 0x00, 0x00,
                                        0x00, 0x00, 0x00, 0x03, 0xe8, 0x00};
  CHECK(std::ranges::equal(encode(records).bytes(), bytes));
}

TEST_CASE("metadata: a snapshot gives back the same image, and the same count of records") {
  ClusterImage image = image_of(a_cluster());
  REQUIRE(image.apply(RemoveBrokerRecord{2}).has_value());
  const Result<std::vector<Record>> stored = decode(encode(image.snapshot()));
  REQUIRE(stored.has_value());
  const Result<ClusterImage> restored = ClusterImage::from_snapshot(*stored);
  REQUIRE(restored.has_value());
  CHECK(*restored == image);
  CHECK(restored->applied() == 9);
  CHECK(restored->broker(2) == nullptr);
  CHECK(restored->topic("orders")->partitions.size() == 2);
  CHECK(restored->config(ConfigScope::broker, "").at("min.insync.replicas") == "2");
}

TEST_CASE("metadata: an inconsistent record is rejected and changes nothing") {
  ClusterImage image = image_of(a_cluster());
  PartitionRecord stale = partition(0);  // This repeats the partition epoch.
  PartitionRecord gap = partition(3);
  PartitionRecord back = partition(0);
  back.partition_epoch = 1;
  back.leader_epoch = -1;
  PartitionRecord stray = partition(0);
  stray.topic_id = Uuid::of(5, 5);
  const std::vector<Record> misfits{
      stale,
      gap,
      back,
      stray,
      broker(2, 0),
      RemoveBrokerRecord{9},
      TopicRecord{topic_id, "other"},
      TopicRecord{Uuid::of(3, 3), "orders"},
      RemoveTopicRecord{Uuid::of(4, 4)},
      ConfigRecord{ConfigScope::topic, "orders", "segment.ms", std::nullopt},
      ProducerIdsRecord{999},
      SnapshotRecord{4}};
  const ClusterImage before = image;
  for (const Record& record : misfits) {
    INFO(to_string(record));
    CHECK(image.apply(record).error() == Errc::corrupt);
    CHECK(image == before);
  }
}

TEST_CASE("metadata: an image records when its brokers last changed") {
  ClusterImage image = image_of(a_cluster());
  const auto moved_by = [&](const Record& record) {
    const std::int64_t before = image.brokers_as_of();
    REQUIRE(image.apply(record).has_value());
    return image.brokers_as_of() != before;
  };
  CHECK_FALSE(moved_by(ProducerIdsRecord{5000}));
  BrokerRecord fenced = *image.broker(1);
  fenced.fenced = !fenced.fenced;
  CHECK(moved_by(fenced));
  CHECK(image.brokers_as_of() == image.applied());
  CHECK_FALSE(moved_by(RemoveTopicRecord{topic_id}));
  CHECK(moved_by(RemoveBrokerRecord{2}));
  // Any earlier image that a client has seen had either fewer records or the same brokers.
  CHECK(ClusterImage::from_snapshot(image.snapshot())->brokers_as_of() == image.applied());
}

TEST_CASE("metadata: removing a topic removes its partitions and configuration") {
  ClusterImage image = image_of(a_cluster());
  REQUIRE(image.apply(RemoveTopicRecord{topic_id}).has_value());
  CHECK(image.topic("orders") == nullptr);
  CHECK(image.partition(topic_id, 0) == nullptr);
  CHECK(image.config(ConfigScope::topic, "orders").empty());
  REQUIRE(image.apply(TopicRecord{Uuid::of(8, 8), "orders"}).has_value());
  CHECK(image.topic("orders")->partitions.empty());
}

TEST_CASE("metadata: violated partition invariants are reported") {
  const auto broken_by = [](auto&& spoil) {
    ClusterImage image = image_of(a_cluster());
    PartitionRecord record = partition(0);
    record.partition_epoch = 1;
    spoil(record);
    REQUIRE(image.apply(record).has_value());
    return image.broken_invariants().size();
  };
  CHECK(broken_by([](PartitionRecord&) {}) == 0);
  CHECK(broken_by([](PartitionRecord& p) { p.isr = {2}; }) == 1);     // The ISR lacks the leader.
  CHECK(broken_by([](PartitionRecord& p) { p.elr = {2}; }) == 1);     // 2 is in the ISR too.
  CHECK(broken_by([](PartitionRecord& p) { p.adding = {3}; }) == 1);  // 3 is not a replica.
  CHECK(broken_by([](PartitionRecord& p) { p.recovering = true; }) == 1);  // ISR size > 1.
  CHECK(broken_by([](PartitionRecord& p) { p.replicas = {1, 2, 2}; }) == 1);
  CHECK(broken_by([](PartitionRecord& p) {
          p.isr = {1, 2, 5};
          p.replicas = {1, 2, 5};
        }) == 1);  // Broker 5 is not registered.
}

}  // namespace
}  // namespace faultline::metadata
