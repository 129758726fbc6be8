// The operator of the share groups. It watches leaders and lags, rewinds groups, ends their drains,
// and reads their dead letters.
#include <algorithm>
#include <charconv>

#include "broker/client/admin/admin.h"
#include "broker/client/admin/admin_groups.h"
#include "broker/client/consumer/consumer.h"
#include "harness/systems/kafka/shares/share_ledger.h"
#include "harness/systems/kafka/shares/share_load.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/workloads/payload.h"

namespace faultline::harness {
namespace {

constexpr Duration share_view_interval = 200ms;
constexpr Duration share_progress_interval = 500ms;
constexpr int rewind_attempts = 12;

client::ClusterConfig share_observer_config(const RunState& state) {
  return state.cluster_config(std::string(share_observer_name), state.own_timeout());
}

void watch_leaders_at(Env& env, RunState& state, const std::string& broker) {
  client::Cluster cluster(env, share_observer_config(state), broker);
  const std::int32_t id = state.id_of(broker);
  cluster.add_broker(id, {broker, broker_port});
  protocol::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  request.topics.emplace();
  for (const Topic& topic : state.spec.topics) request.topics->push_back({{}, topic.name});

  do {
    const Time sent = state.now();
    const auto response = cluster.call(id, request, {});
    if (!response) continue;
    for (const auto& topic : response->topics) {
      for (const auto& said : topic.partitions) {
        const auto partition = state.history_partition(
            {topic.name.value_or(""), said.partition_index}, topic.topic_id);
        state.recorder.shares().add_view(
            {partition, id, said.leader_id, said.leader_epoch, sent, state.now()});
      }
    }
  } while (sleep_until(after(env.clock.now(), share_view_interval)));
}

std::string_view dead_letter_header(const client::ConsumerRecord& record, const std::string& name) {
  for (const client::Header& header : record.headers) {
    if (header.key == "__dlq.errors." + name) return client::text_of(header.value);
  }
  return "";
}

// Returns -1 if the header is missing or is no number.
template <class Integer = std::int32_t>
Integer dead_letter_number(const client::ConsumerRecord& record, const std::string& name) {
  const std::string_view text = dead_letter_header(record, name);
  Integer number = -1;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

class ShareGroupOperator {
 public:
  ShareGroupOperator(Env& env, RunState& state, ShareLedger& ledger)
      : env_(env),
        state_(state),
        spec_(ledger.spec()),
        partitions_(state.partitions_of(spec_.topics)),
        ledger_(ledger),
        random_(state.client_source(spec_.name).stream("rewind")),
        admin_(env, without_retries(share_observer_config(state)), spec_.name) {}

  Result<> run() {
    for (Time rewind_at = next_rewind(); ledger_.phase() == ShareLedger::Phase::working;) {
      record_progress();
      TRY(sleep_until(within(share_progress_interval)));
      if (env_.clock.now() < rewind_at) continue;
      TRY(rewind());
      rewind_at = next_rewind();
    }

    ledger_.note_partitions();
    const Time began = state_.now();
    const Duration timeout = drain_timeout(state_, spec_);
    while (!record_progress() &&
           state_.now() < after(std::max(began, ledger_.delivered_at()), timeout))
      TRY(sleep_until(within(share_view_interval)));
    // The response to the last acknowledgement may wait in a fetch.
    TRY(sleep_until(within(2 * share_fetch_wait)));
    ledger_.history().drained_at = state_.now();
    record_progress();

    while (spec_.dead_letters && !succeeded(read_dead_letters()))
      TRY(sleep_until(within(share_view_interval)));
    ledger_.enter(ShareLedger::Phase::drained);
    return {};
  }

 private:
  // The history needs each attempt. A call gives up if its next attempt would be too late.
  static client::ClusterConfig without_retries(client::ClusterConfig config) {
    config.retry = {1h, 1h};
    return config;
  }

  Time within(Duration time) const { return after(env_.clock.now(), time); }

  Time next_rewind() {
    const std::optional<Range<Duration>>& every = spec_.rewind_every;
    return every ? within(random_.between(every->low, every->high)) : no_deadline;
  }

  bool succeeded(const client::ClientResult<>& result) {
    if (result) return true;
    state_.check_error(std::string(share_observer_name), result.error());
    ledger_.note_error(to_string(result.error()));
    return false;
  }

  // Returns whether no partition has a lag.
  bool record_progress() {
    const Time sent = state_.now();
    const auto offsets =
        client::GroupAdmin(admin_).share_offsets(spec_.name, within(state_.own_timeout()));
    if (!offsets) return succeeded(offsets.error());

    checkers::ShareGroupHistory& history = ledger_.history();
    std::size_t finished = 0;
    for (const auto& [partition, said] : *offsets) {
      if (said.error != protocol::ErrorCode::none) continue;
      const checkers::PartitionIndex id = state_.history_partition(partition);
      history.progress.push_back({id, said.start_offset, said.lag, sent, state_.now()});
      if (said.start_offset < 0) continue;
      ledger_.note_start(id, said.start_offset);
      starts_[partition] = said.start_offset;
      ledger_.note_progress(partition, said.start_offset);
      if (said.lag == 0) ++finished;
    }
    return finished == partitions_.size();
  }

  // The first attempts meet members, and the coordinator has to refuse them.
  Result<> rewind() {
    for (int i = 0; i < rewind_attempts && !state_.stopping && !try_to_rewind(); ++i) {
      ledger_.demand_emptiness(true);
      TRY(sleep_until(within(share_view_interval)));
    }
    ledger_.demand_emptiness(false);
    return {};
  }

  // Moves the start of one partition back, or deletes the offsets of one topic or the whole group.
  bool try_to_rewind() {
    client::GroupAdmin groups(admin_);
    const TopicPartition& chosen = random_.pick(std::span<const TopicPartition>(partitions_));
    const Time sent = state_.now();
    const Time deadline = within(state_.own_timeout());
    std::vector<TopicPartition> affected{chosen};
    std::int64_t offset = 0;
    client::ClientResult<> result;
    if (random_.chance({1, 2})) {
      offset = random_.between(std::int64_t{0}, starts_[chosen]);
      result = groups.set_share_offsets(spec_.name, {{chosen, offset}}, deadline);
    } else if (random_.chance({1, 2})) {
      affected = state_.partitions_of({chosen.topic});
      result = groups.remove_share_offsets(spec_.name, {chosen.topic}, deadline);
    } else {
      affected = partitions_;
      result = groups.remove(spec_.name, deadline);
    }

    for (const TopicPartition& partition : affected) {
      ledger_.history().resets.push_back({state_.history_partition(partition), offset,
                                          history_outcome(result), sent, state_.now()});
    }
    return succeeded(result);
  }

  client::ClientResult<> read_dead_letters() {
    client::ConsumerConfig config;
    config.cluster = share_observer_config(state_);
    client::Consumer consumer(env_, config, "dead letters of " + spec_.name);
    const TopicPartition partition{dead_letter_topic(spec_), 0};
    const auto ends = TRY(consumer.end_offsets({partition}, within(state_.own_timeout())));
    consumer.assign({partition});
    consumer.seek(partition, client::Position::earliest());

    std::vector<checkers::ShareDeadLetter> letters;
    while (consumer.position(partition).value_or(0) < ends.at(partition)) {
      const client::Polled polled = TRY(consumer.poll(share_fetch_wait));
      if (!polled.errors.empty()) return polled.errors.front().error;
      for (const client::ConsumerRecord& record : polled.records)
        letters.push_back(letter_of(record));
    }
    ledger_.history().dead_letters = std::move(letters);
    ledger_.history().has_all_dead_letters = true;
    return {};
  }

  checkers::ShareDeadLetter letter_of(const client::ConsumerRecord& record) {
    const TopicPartition source{std::string(dead_letter_header(record, "topic")),
                                dead_letter_number(record, "partition")};
    checkers::ShareDeadLetter letter{.partition = state_.history_partition(source),
                                     .offset = dead_letter_number<std::int64_t>(record, "offset"),
                                     .count = dead_letter_number(record, "delivery.count"),
                                     .read_at = state_.now()};
    if (record.value) {
      const Bytes copy = record.value->bytes();
      letter.value = read_payload(copy).value_or(number_of_garbage(copy));
    }
    return letter;
  }

  // These members never change.
  Env& env_;
  RunState& state_;
  const ShareGroup& spec_;
  const std::vector<TopicPartition> partitions_;
  ShareLedger& ledger_;
  // These members change, and exist only in memory.
  RandomStream random_;
  client::Admin admin_;
  client::Offsets starts_;  // The start offsets that were reported last.
};

}  // namespace

void run_share_observer(Env& env, RunState& state, std::deque<ShareLedger>& ledgers) {
  TaskGroup watchers(env.tasks);
  for (const std::string& broker : broker_names(state.scenario))
    watchers.spawn("share.leaders", [&, broker] { watch_leaders_at(env, state, broker); });

  TaskGroup operators(env.tasks);
  for (ShareLedger& ledger : ledgers) {
    operators.spawn("share.operator",
                    [&] { std::ignore = ShareGroupOperator(env, state, ledger).run(); });
  }
  operators.join();
}

}  // namespace faultline::harness
