#include "app/servers/kafka/irregular_input.h"

#include <algorithm>
#include <deque>
#include <set>

#include "app/model/applications.h"
#include "app/servers/kafka/topic_clients.h"
#include "broker/client/admin/admin.h"
#include "broker/client/consumer/consumer.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

constexpr std::size_t aborted_records_max = 4;  // This limit applies to each transaction.
constexpr Duration aborted_transaction_timeout = 15s;
constexpr Duration irregular_request_time = 2s;

constexpr std::size_t gaps_max = 8;
constexpr std::size_t wide_gap =
    21;  // Half of the gaps have this many offsets, and the others one.
constexpr std::size_t older_producers = 3;
// This time covers two rounds of log.cleaner.backoff.ms, so that each replica has compacted. The
// first round closes the segment, and the second round cleans it.
constexpr Duration compaction_time = 35s;

/// Returns how many leading records would survive compaction, because they have a value and a
/// distinct key.
std::size_t records_with_own_key(std::span<const client::ProducerRecord> records) {
  std::set<std::pair<std::string, std::string_view>> keys;
  for (const client::ProducerRecord& record :
       records.first(std::min(records.size() / 2, gaps_max))) {
    if (!record.key || !record.value ||
        !keys.emplace(record.topic, client::text_of(record.key)).second)
      break;
  }
  return keys.size();
}

bool has_own_cleanup(const Scenario& scenario) {
  const KafkaSpec& spec = spec_of(scenario);
  const auto has_policy = [](const Topic& topic) {
    return topic.config.contains("cleanup.policy");
  };
  return spec.cluster.config.contains("log.cleanup.policy") ||
         std::ranges::any_of(spec.topics, has_policy);
}

Result<> set_compaction(Env& env, const Scenario& scenario, bool compacts) {
  using Operation = client::ConfigChange::Operation;
  std::vector<client::ConfigChange> changes{{Operation::set, "cleanup.policy", "compact"},
                                            {Operation::set, "max.compaction.lag.ms", "1000"}};
  for (client::ConfigChange& change : changes) {
    if (!compacts) change = {Operation::remove, change.name, std::nullopt};
  }

  client::Admin admin(env, harness_client(scenario, "compaction"));
  for (const IoChannel& topic : sole_application(scenario)->reads) {
    const auto changed = admin.change_configs({client::ResourceType::topic, topic.item}, changes,
                                              env.clock.now() + irregular_request_time);
    if (!changed)
      return Error(Errc::invalid_argument,
                   "the input cannot be compacted: " + to_string(changed.error()));
  }
  return {};
}

std::size_t count_input(Env& env, const Scenario& scenario) {
  client::ConsumerConfig config;
  config.cluster = harness_client(scenario, "compaction");
  config.offset_reset = client::OffsetReset::earliest;
  client::Consumer consumer(env, config, "compacted");
  consumer.assign(partitions_in(scenario, sole_application(scenario)->reads));

  std::size_t count = 0;
  for (const Time end = env.clock.now() + irregular_request_time; env.clock.now() < end;) {
    const client::ClientResult<client::Polled> polled = consumer.poll(irregular_request_time);
    if (!polled) break;
    count += polled->records.size();
  }
  return count;
}

}  // namespace

Time AbortedTransactions::deadline() const { return env_.clock.now() + irregular_request_time; }

void AbortedTransactions::open(std::span<const client::ProducerRecord> records) {
  if (!producer_) {
    client::ProducerConfig config;
    config.cluster = harness_client(scenario_, "aborted-input");
    config.block_max = irregular_request_time;
    producer_.emplace(
        env_, config,
        client::TransactionConfig{"faultline-aborted-input", aborted_transaction_timeout, {}},
        "aborted");
  }
  const bool is_ready = producer_->is_ready() || producer_->init(deadline());
  is_open_ = is_ready && producer_->begin(deadline());
  if (!is_open_) return producer_.reset();

  for (const client::ProducerRecord& record :
       records.first(std::min(records.size(), aborted_records_max)))
    static_cast<void>(producer_->send(record));
  static_cast<void>(producer_->flush(deadline()));
}

void AbortedTransactions::abort() {
  if (std::exchange(is_open_, false) && !producer_->abort(deadline())) producer_.reset();
}

Result<> write_with_gaps(Env& env, const Scenario& scenario,
                         std::span<const client::ProducerRecord> records,
                         const std::function<Result<>(std::size_t end)>& write) {
  const std::size_t count = records_with_own_key(records);
  if (count == 0 || has_own_cleanup(scenario)) return {};

  // Each producer's last batch in a partition remains as an empty batch, because Kafka keeps its
  // sequence number. So a gap with several producers has several empty batches in a row.
  client::ProducerConfig config;
  config.cluster = harness_client(scenario, "older-input");
  std::deque<client::Producer> producers;
  while (producers.size() < older_producers)
    producers.emplace_back(env, config, "older-" + std::to_string(producers.size()));
  for (std::size_t i = 0; i < count; ++i) {
    const bool is_wide = i >= count / 2;
    for (std::size_t copy = 0; copy < (is_wide ? wide_gap : 1); ++copy) {
      const auto sent = producers[copy * older_producers / wide_gap].send_and_wait(records[i]);
      if (!sent)
        return Error(Errc::invalid_argument,
                     "the input cannot be written: " + to_string(sent.error()));
    }
    TRY(write(i + 1));
  }

  TRY(set_compaction(env, scenario, true));
  TRY(sleep_until(env.clock.now() + compaction_time));
  TRY(set_compaction(env, scenario, false));
  if (count_input(env, scenario) != count)
    return Error(Errc::timed_out, "the brokers have not compacted the input");
  return {};
}

}  // namespace faultline::harness
