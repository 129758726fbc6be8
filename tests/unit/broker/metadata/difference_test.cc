// Tests that a Difference names every partition that has changed, and few others.
#include "broker/metadata/difference.h"

#include <map>

#include "base/random.h"
#include "catch2.h"

namespace faultline::metadata {
namespace {

/// All that a replica derives from the image.
struct Derived {
  PartitionRecord record;
  ConfigValues of_topic;
  ConfigValues of_brokers;
  std::map<BrokerId, BrokerRecord> brokers;

  bool operator==(const Derived&) const = default;
};
using Table = std::map<TopicIdPartition, Derived>;

void derive_again(Table& table, const ClusterImage& image, const PartitionRange& range) {
  table.erase(table.lower_bound(range.first), table.upper_bound(range.last));
  for (auto id = first_partition_from(image, range.first); id && *id <= range.last;
       id = first_partition_from(image, {id->topic_id, id->partition + 1})) {
    table[*id] = {*image.partition(id->topic_id, id->partition),
                  image.config(ConfigScope::topic, image.topic(id->topic_id)->name),
                  image.config(ConfigScope::broker, ""), image.brokers()};
  }
}

Table derive_from_whole(const ClusterImage& image) {
  Table table;
  for (const auto& [id, topic] : image.topics()) {
    for (const PartitionRecord& record : topic.partitions)
      table[{id, record.partition}] = {record, image.config(ConfigScope::topic, topic.name),
                                       image.config(ConfigScope::broker, ""), image.brokers()};
  }
  return table;
}

PartitionRecord state_of(const Uuid& topic, std::uint64_t index, std::int64_t epoch) {
  PartitionRecord record;
  record.topic_id = topic;
  record.partition = static_cast<std::int32_t>(index);
  record.partition_epoch = static_cast<std::int32_t>(epoch);
  return record;
}

Record some_record(const ClusterImage& image, RandomStream& random) {
  const std::string name = "topic-" + std::to_string(random.below(5));
  const std::string value = std::to_string(image.applied());
  const TopicImage* topic = image.topic(name);
  if (topic == nullptr) return TopicRecord{Uuid::of(random.next(), 1), name};

  BrokerRecord broker;
  broker.broker_id = 1;
  broker.broker_epoch = image.applied();
  switch (random.below(20)) {
    case 0: return broker;
    case 1: return image.broker(1) == nullptr ? Record(broker) : RemoveBrokerRecord{1};
    case 2: return ConfigRecord{ConfigScope::broker, "", "key", value};
    case 3: return ConfigRecord{ConfigScope::group, name, "key", value};
    case 4:
    case 5: return RemoveTopicRecord{topic->id};
    case 6:
    case 7:
    case 8: return ConfigRecord{ConfigScope::topic, name, "key", value};
    default:
      return state_of(topic->id, random.below(topic->partitions.size() + 1), image.applied());
  }
}

void apply_noted(ClusterImage& image, Difference& difference, const std::vector<Record>& records) {
  difference.note(image, records);
  for (const Record& record : records) REQUIRE(image.apply(record).has_value());
}

TEST_CASE("difference: deriving what it names again equals deriving from the whole image") {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    CAPTURE(seed);
    RandomStream random(seed);
    ClusterImage image;
    Difference difference;
    Table table;
    for (int entry = 0; entry < 100; ++entry) {
      ClusterImage decided = image;
      std::vector<Record> records;
      for (std::uint64_t count = 1 + random.below(4); count > 0; --count) {
        records.push_back(some_record(decided, random));
        REQUIRE(decided.apply(records.back()).has_value());
      }
      if (random.chance({1, 15})) {
        image = ClusterImage::from_snapshot(decided.snapshot()).value();
      } else {
        apply_noted(image, difference, records);
      }

      if (random.chance({1, 3})) continue;
      for (const PartitionRange& range : difference.take(image)) derive_again(table, image, range);
      REQUIRE((table == derive_from_whole(image)));
    }
  }
}

TEST_CASE("difference: a change of one partition or one topic names nothing else") {
  const Uuid one = Uuid::of(1, 1);
  const Uuid other = Uuid::of(2, 2);
  ClusterImage image;
  Difference difference;
  const auto ranges_after = [&](const std::vector<Record>& records) {
    apply_noted(image, difference, records);
    return difference.take(image);
  };
  using Ranges = std::vector<PartitionRange>;

  CHECK((ranges_after({TopicRecord{other, "other"}}) == Ranges{PartitionRange::all()}));
  CHECK((ranges_after({TopicRecord{one, "one"}, state_of(one, 0, 0)}) ==
         Ranges{{{one, 0}, {one, 0}}}));
  CHECK((ranges_after({state_of(one, 0, 1), ConfigRecord{ConfigScope::topic, "one", "k", "v"}}) ==
         Ranges{PartitionRange::of(one)}));
  CHECK((ranges_after({RemoveTopicRecord{one}}) == Ranges{PartitionRange::of(one)}));
  CHECK(ranges_after({ProducerIdsRecord{1000}}).empty());
}

}  // namespace
}  // namespace faultline::metadata
