#include "app/servers/kafka/kafka_broker.h"

#include <algorithm>

#include "app/protocols/traffic_counter.h"
#include "app/servers/kafka/exchanges.h"
#include "app/servers/kafka/input_offsets.h"
#include "app/servers/kafka/request_probes.h"
#include "app/servers/kafka/request_proxy.h"
#include "app/servers/kafka/topic_clients.h"
#include "app/servers/kafka/unclean_election.h"
#include "app/trace/trace_view.h"
#include "broker/replica/partition.h"

namespace faultline::harness {
namespace {

constexpr Duration fetch_poll_time = 50ms;
constexpr Duration first_fetch_timeout = 60s;
// This wait is shorter because the program may fail to read some of the partitions.
constexpr Duration other_fetches_timeout = 10s;

/// What the clients of all applications share.
struct SharedCluster {
  const Run& run;
  ClusterHealth health;
  ShareListener& share_listener;
  std::deque<SentRequest>* sent = nullptr;
  std::vector<LastingFault> lasting_faults{};
};

class KafkaClient final : public BrokerClient {
 public:
  KafkaClient(SharedCluster& cluster, const Program& program, InputView trace)
      : cluster_(cluster),
        program_(program),
        trace_(trace),
        wire_(std::make_shared<WireLog>(trace.outputs().identity)),
        offsets_(trace.all(), *wire_) {
    trace.wire().logs.push_back(wire_);
    listen_to_share_leaders();
    if (may_lose_input_) trace.problems().idle_faults.emplace(unclean_election_id);
  }

  bool carries(const IoChannel& channel) const override { return channel.is_topic(); }

  Result<> await_reader(Env& env) const override {
    const std::vector<TopicPartition> partitions =
        partitions_in(cluster_.run.scenario, program_.reads);
    const auto is_fetched = [&](const TopicPartition& partition) {
      return wire_->has_fetched_from(to_string(partition));
    };
    Time deadline = env.clock.now() + first_fetch_timeout;
    while (env.clock.now() < deadline && !std::ranges::all_of(partitions, is_fetched)) {
      if (std::ranges::any_of(partitions, is_fetched))
        deadline = std::min(deadline, env.clock.now() + other_fetches_timeout);
      TRY(sleep_until(env.clock.now() + fetch_poll_time));
    }
    return {};
  }

  std::unique_ptr<InputWriter> open(Env& env) override {
    return topic_writer(env, cluster_.run.scenario, program_);
  }

  InputProgress progress() override {
    if (may_lose_input_) note_truncations();
    return offsets_.progress();
  }

  bool is_acknowledged(const Receipt& receipt) const override {
    if (wire_->shares.reads(receipt.queue)) return wire_->shares.is_finished(receipt);
    return receipt.is_offset && receipt.position < offsets_.acknowledged_offset(receipt.queue);
  }

  std::unique_ptr<OutputStream> output(const Channels& channels) override {
    return topic_reader(cluster_.run, cluster_.health, channels);
  }

  std::unique_ptr<BrokerProxy> proxy(Interceptor& interceptor) override {
    return std::make_unique<RequestProxy>(interceptor, *wire_, cluster_.lasting_faults,
                                          cluster_.sent,
                                          [this](const Exchange& commit) { note_commit(commit); });
  }

  Duration room_for_skip(Time now) const override {
    // After its timeout the coordinator has aborted a transaction, with or without a skip.
    for (const auto& [start, begun] : wire_->transactions_begun) {
      if (!trace_.processes().starts[start].ended && now - begun < wire_->timeouts.transaction)
        return {};
    }

    // The brokers' clocks do not jump, so a lock runs out only in the world's own time.
    for (const FedRecord& record : shared_input()) {
      if (wire_->shares.is_locked(record.receipt, now)) return {};
    }

    // A client leaves its group when it sees that its last heartbeat is too old.
    constexpr Duration heartbeat_time = 500ms;
    Duration room = Duration::max();
    for (const auto& [member, session] : wire_->sessions) {
      if (now - session.last_heartbeat > session.timeout) continue;  // The broker has dropped it.

      // A heartbeat at the time of a skip has followed it, because a request would prevent it.
      const Duration age = trace_.run().skipped.between(session.last_heartbeat + 1ns, now);
      room = std::min(room, session.timeout - age - heartbeat_time);
    }
    return room;
  }

  void sum_up(bool is_over) override {
    ClientFacts& facts = trace_.wire().client;
    facts.timeouts = wire_->timeouts;
    facts.first_delivery = wire_->first_delivery;
    facts.last_transfer = wire_->last_transfer;
    facts.may_send_again = std::ranges::any_of(wire_->unacknowledged, [this](const auto& sent) {
      return !sent.second.empty() && !trace_.processes().starts[sent.first].ended;
    });
    facts.skips_bad_record = !wire_->shares.group_of.empty();
    for (const FedRecord& record : shared_input()) {
      if (wire_->shares.reads(record.receipt.queue) && !wire_->shares.is_finished(record.receipt))
        facts.awaits_redelivery = true;
    }
    if (!is_over) return;

    if (trace_.wire().traffic.is_counted) {
      TrafficCounter counter(trace_.wire().traffic, "", trace_.inputs(),
                             trace_.outputs().identity.input_ids());
      wire_->count_traffic(counter);
    }
    wire_->note_libraries(trace_.wire().libraries);
    facts.unread_queues = offsets_.unread_partitions();
    for (const FailedSend& send : abandoned_sends(trace_))
      facts.abandoned_sends.push_back(send.exchange->sent);
    for (const Rewind& rewind : wire_->rewinds) facts.rewinds.push_back(rewind.at);
    facts.reads_aborted = wire_->reads_uncommitted;
    facts.begins_at_end = offsets_.begins_at_end();
    sum_up_shares(facts);
    // This is librdkafka's issue 5586. As a failure it would end the test of each of its consumers
    // before the program's own mistakes are found.
    facts.is_stopped_by_library =
        wire_->uses_librdkafka() && forgotten_offset_fetch(trace_) != nullptr;
    facts.library_bug =
        "librdkafka stopped the consumer, because it does not retry a failed OffsetFetch (its "
        "issue 5586)";
  }

 private:
  // The brokers may outlive this object, so the listener keeps the log alive. It also calls the
  // listeners of the other applications.
  void listen_to_share_leaders() {
    const sim::World& world = cluster_.run.world;
    auto& [decided, ended] = cluster_.share_listener;
    decided = [others = decided, wire = wire_, &world](std::int32_t broker,
                                                       const share::Observation& seen) {
      others(broker, seen);
      wire->shares.observe(
          {std::string(seen.group), to_string(seen.partition.topic_partition()), broker}, seen,
          seen.window, seen.rules, world.now());
    };
    ended = [others = ended, wire = wire_, &world](std::int32_t broker) {
      others(broker);
      wire->shares.end_broker(broker, world.now());
    };
  }

  /// Returns all input if the program has a share group, and otherwise none.
  std::span<FedRecord> shared_input() const {
    if (wire_->shares.group_of.empty()) return {};
    return trace_.inputs().input;
  }

  void sum_up_shares(ClientFacts& facts) const {
    for (const auto& [group, settings] : wire_->shares.settings) {
      facts.reads_aborted = facts.reads_aborted || settings.reads_aborted;
      facts.begins_at_end = facts.begins_at_end || settings.starts_at_end;
    }
    for (FedRecord& record : shared_input()) {
      const ShareLog::Fate fate = wire_->shares.fate_of(record, trace_);
      record.is_exhausted = fate == ShareLog::Fate::exhausted;
      if (fate == ShareLog::Fate::given_up)
        facts.deliveries_max =
            std::min(facts.deliveries_max, wire_->shares.settings_for(record.receipt).attempts_max);
    }
  }

  void note_truncations() {
    for (const std::size_t index :
         truncated_among(trace_.inputs().input, cluster_.health.log_ends())) {
      FedRecord& record = trace_.inputs().input[index];
      if (std::exchange(record.is_truncated, true)) continue;
      offsets_.read_anew();
      wire_->truncations.try_emplace({record.receipt.queue, record.receipt.position},
                                     cluster_.run.world.now());

      const auto has_it = [&](const OffsetSpan& span) {
        return span.partition == record.receipt.queue && span.end > record.receipt.position;
      };
      const auto delivers_it = [&](const Exchange& one) {
        return one.api == protocol::ApiKey::fetch && one.responded &&
               std::ranges::any_of(one.offsets, has_it);
      };
      if (std::ranges::any_of(wire_->exchanges, delivers_it))
        trace_.problems().idle_faults.erase(std::string(unclean_election_id));
    }
  }

  void note_commit(const Exchange& commit) {
    for (const OffsetSpan& span : commit.offsets) {
      if (commit.api == protocol::ApiKey::offset_commit) sent_offsets_[span.partition] = span.end;
    }
    std::size_t records = offsets_.records_before(sent_offsets_);
    for (const FedRecord& record : shared_input()) {
      if (wire_->shares.has_final_ack(record.receipt)) ++records;
    }
    trace_.wire().commits.push_back({commit.sent, commit.start, records, probes_of(commit.role())});
  }

  SharedCluster& cluster_;
  const Program& program_;
  InputView trace_;
  const std::shared_ptr<WireLog> wire_;
  const bool may_lose_input_ = std::ranges::any_of(program_.reads, [this](const IoChannel& input) {
    return allows_unclean_election(cluster_.run.scenario, input);
  });
  InputOffsets offsets_;
  std::map<std::string, std::int64_t> sent_offsets_;  // Of the last OffsetCommit, by partition.
};

class KafkaBroker final : public MessageBroker {
 public:
  KafkaBroker(const Run& run, BrokerInsides& cluster, std::deque<SentRequest>* sent)
      : cluster_{run, {run, cluster}, cluster.share_listener, sent} {}

  std::unique_ptr<BrokerClient> client(const Program& program, InputView trace) override {
    return std::make_unique<KafkaClient>(cluster_, program, trace);
  }

  bool can_serve() override { return cluster_.health.can_serve(); }
  bool has_recovered() override { return cluster_.health.has_all_replicas(); }

 private:
  SharedCluster cluster_;
};

}  // namespace

std::unique_ptr<MessageBroker> kafka_broker(const Run& run, BrokerInsides& cluster,
                                            std::deque<SentRequest>* sent) {
  return std::make_unique<KafkaBroker>(run, cluster, sent);
}

}  // namespace faultline::harness
