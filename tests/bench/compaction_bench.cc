#include "tests/bench/compaction_bench.h"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <string>

#include "base/random.h"
#include "broker/protocol/batch_builder.h"
#include "tests/bench/kafka_load.h"
#include "tests/bench/process_cluster.h"
#include "tests/bench/samples.h"

namespace faultline::bench {
namespace {

constexpr std::int64_t table_records = 200'000;
// Keys are sampled at random, so half of the records survive and every batch is rebuilt.
constexpr std::uint64_t table_keys = 125'000;
constexpr std::size_t table_value_bytes = 1000;

struct CompactionSamples {
  Samples megabytes_per_second;
  Samples busy_p99_ms;
  Samples fault_free_p99_ms;
  Samples more_megabytes;
};

Result<> fill_table(KafkaLoad& client) {
  constexpr std::int64_t batch_records = 16;  // the Java client's batch.size
  TRY(client.create_topic("table", Durability::page_cache));
  TRY(client.configure_topic("table", {{"segment.bytes", std::to_string(32 << 20)}}));
  RandomStream keys = RandomSource(1).stream("keys");
  const std::vector<std::uint8_t> value(table_value_bytes, 'x');
  for (std::int64_t sent = 0; sent < table_records; sent += batch_records) {
    protocol::BatchBuilder builder;
    while (builder.count() < batch_records)
      builder.append(0, as_bytes("key-" + std::to_string(keys.below(table_keys))), Bytes(value));
    const Batch batch{TRY(std::move(builder).build()), batch_records};
    TRY(client.produce("table", batch, 1, 1));
  }
  return {};
}

double megabytes_resident(pid_t pid) {
  double mapped_pages = 0;
  double resident_pages = 0;
  std::ifstream("/proc/" + std::to_string(pid) + "/statm") >> mapped_pages >> resident_pages;
  return resident_pages * getpagesize() / 1e6;
}

Result<> compact_once(CompactionSamples& samples) {
  constexpr double timeout_seconds = 60;
  ProcessCluster broker = TRY(ProcessCluster::start(1, {"log.cleaner.backoff.ms=10"}, "/dev/shm"));
  KafkaLoad client = TRY(KafkaLoad::connect(broker.bootstrap().front().port));
  TRY(fill_table(client));
  TRY(client.create_topic("other", Durability::synced));
  const Batch one = make_batch(0, table_value_bytes);
  const Samples fault_free = TRY(client.produce_timed("other", one, 10'000));
  const double megabytes_before = megabytes_resident(broker.pid_of(1));

  TRY(client.configure_topic("table",
                             {{"cleanup.policy", "compact"}, {"max.compaction.lag.ms", "1"}}));
  const double began = now_seconds();
  Samples busy;
  double megabytes = megabytes_before;
  for (std::int64_t clean_end = 0; clean_end < table_records;) {
    if (now_seconds() - began > timeout_seconds)
      return Error(Errc::timed_out, "the log was not compacted");
    const Samples more = TRY(client.produce_timed("other", one, 200));
    busy.insert(busy.end(), more.begin(), more.end());
    megabytes = std::max(megabytes, megabytes_resident(broker.pid_of(1)));
    clean_end = TRY(client.clean_end("table"));
  }
  samples.megabytes_per_second.push_back(static_cast<double>(table_records) * table_value_bytes /
                                         1e6 / (now_seconds() - began));
  samples.fault_free_p99_ms.push_back(percentile(fault_free, 0.99) * 1e3);
  samples.busy_p99_ms.push_back(percentile(busy, 0.99) * 1e3);
  samples.more_megabytes.push_back(megabytes - megabytes_before);
  return broker.stop();
}

}  // namespace

Result<> measure_compaction(BenchResult& result) {
  CompactionSamples samples;
  for (int round = 0; round < 5; ++round) TRY(compact_once(samples));
  result.metrics.push_back({"compaction of 1 KB records",
                            percentile(samples.megabytes_per_second, 0.5), "MB/s",
                            /*at_least=*/150});
  result.metrics.push_back({"produce p99 during compaction", percentile(samples.busy_p99_ms, 0.5),
                            "ms", /*at_least=*/0, /*at_most=*/0,
                            percentile(samples.fault_free_p99_ms, 0.5), /*at_most_raws=*/1.5});
  result.metrics.push_back({"more memory during compaction",
                            percentile(samples.more_megabytes, 0.5), "MB", /*at_least=*/0,
                            /*at_most=*/16});
  result.notes.emplace_back(
      "Compaction: 200 MB with 100,000 keys, median of five. Raw is the same producer just before "
      "the pass.");
  return {};
}

}  // namespace faultline::bench
