#include "harness/systems/broker/explain/replica_observer.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "broker/metadata/topic_name.h"
#include "harness/systems/broker/explain/record_text.h"
#include "harness/systems/kafka/deployment.h"

namespace faultline::harness {

void ReplicaObserver::attach(sim::World& world, Deployment& deployment, Time zero) {
  world.tap().after_turn = [this, &world, zero, earlier = world.tap().after_turn,
                            broker_on = BrokerInsides::of(deployment).broker_on,
                            &names = KafkaDeployment::of(deployment).names()](sim::NodeId node) {
    if (earlier) earlier(node);
    if (names.senders.size() > names_.senders.size()) names_.senders = names.senders;
    Broker* broker = broker_on(node);
    if (broker == nullptr || !broker->config().has_broker_role()) return;

    const reports::LogChange blank{.at = Time(world.now() - zero), .node = world.name_of(node)};
    auto& [changed, replicas] = nodes_[blank.node];
    for (const Partition* const partition : changed.take(broker->replicas()).replicas) {
      if (!metadata::is_internal_topic(partition->topic_partition().topic))
        check(blank, *partition, replicas[partition->topic_partition()]);
    }
  };
}

void ReplicaObserver::check(const reports::LogChange& blank, const Partition& partition,
                            Replica& known) {
  const std::int64_t start = partition.log_start_offset();
  const std::int64_t end = partition.log_end_offset();
  const std::int64_t committed = partition.leads() ? partition.high_watermark() : start;
  const bool is_reopened = known.object.lock().get() != &partition;
  if (!is_reopened && start == known.start && end == known.end && committed == known.committed)
    return;

  reports::LogChange change = blank;
  change.partition = partition.name();
  note(change, is_reopened ? Kind::forgotten : Kind::truncated, end, known.end);
  note(change, Kind::deleted, known.start, std::min(start, known.end));
  note(change, Kind::unseen, start, std::min({known.start, known.end, end}));
  note_growth(change, partition, std::max(start, known.end));
  note(change, Kind::committed, std::max(start, known.committed), committed);
  known = {partition.weak_from_this(), start, end, committed};
}

void ReplicaObserver::note(reports::LogChange change, Kind kind, std::int64_t from,
                           std::int64_t until) {
  if (from >= until) return;
  change.kind = kind;
  change.from = from;
  change.until = until;
  changes_.push_back(std::move(change));
}

// New batches are in the tail cache, unless it is too small or they were found on the disk.
void ReplicaObserver::note_growth(const reports::LogChange& blank, const Partition& partition,
                                  std::int64_t from) {
  const TailCache& tail = partition.log().tail();
  const std::int64_t end = partition.log_end_offset();
  if (from >= end) return;
  // The cache has a suffix of the log, so a binary search finds where it begins.
  const auto offsets = std::views::iota(from, end);
  const auto first = std::ranges::partition_point(
      offsets, [&](std::int64_t offset) { return !tail.holds(offset); });
  const std::int64_t cached = first == offsets.end() ? end : *first;
  note(blank, Kind::unseen, from, cached);
  if (cached == end) return;

  for (const Slice& bytes :
       tail.read(cached, {.upper_bound = end, .max_bytes = SIZE_MAX}).batches) {
    const protocol::BatchView batch = protocol::BatchView::parse(bytes).value();
    if (batch.is_control()) continue;
    reports::LogChange change = blank;
    Kind kind = Kind::unseen;
    if (const auto records = protocol::read_records(batch)) {
      kind = partition.leads() ? Kind::appended : Kind::copied;
      for (const protocol::Record& record : *records) {
        if (record.offset >= cached)
          change.records.push_back({record.offset, value_text(record, names_)});
      }
    }
    note(std::move(change), kind, std::max(cached, batch.base_offset()), batch.next_offset());
  }
}

}  // namespace faultline::harness
