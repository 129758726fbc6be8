#include "harness/systems/kafka/clients/pipeline_load.h"

#include <algorithm>
#include <memory>

#include "broker/client/producer/transactional_producer.h"
#include "broker/protocol/partitioner.h"
#include "harness/systems/kafka/clients/member.h"
#include "harness/systems/kafka/workloads/payload.h"
#include "harness/systems/kafka/workloads/record_number.h"

namespace faultline::harness {
namespace {

using checkers::Outcome;
using client::ClientResult;

constexpr std::size_t result_bytes = 24;

/// A transaction whose invocation is recorded in the history.
struct BegunTransaction {
  checkers::OperationId operation{};
  PolledRecords polled;
  std::vector<client::ProducerRecord> results;
  std::vector<std::int64_t> offsets;  // The offsets of the results, if they are known.
  std::optional<BegunCommit> commit;
  bool may_commit = false;  // Whether the client has requested a commit.

  void complete(WorkloadState& state, MemberLife& life, Outcome outcome,
                std::string_view error) const {
    if (commit.has_value()) commit->complete(state, life, outcome, error);
    state.recorder.complete_txn(operation, state.now(), outcome, offsets, polled.records, error,
                                polled.attributes);
    if (outcome == Outcome::ok && !state.stopping) ++life.transactions;
  }
};

class PipelineLoad {
 public:
  PipelineLoad(Env& env, WorkloadState& state, const Pipeline& spec, MemberLife& life)
      : clock_(env.clock),
        state_(state),
        spec_(spec),
        life_(life),
        partitions_(state.partitions_of({spec.to})),
        member_(env, state, spec, times_of(state.scenario, spec), life),
        targets_(member_.stream("target")),
        aborts_(member_.stream("abort")),
        producer_(env, producer_config(), transaction_config()) {
    state.name_sender(life.sender, life.node);
    state.processes.note_idempotent(*life.process);
  }

  void run() {
    // Initialise the producer first, because the group's offsets are not stable while the previous
    // process's transaction is open.
    member_.note(producer_.init(member_.deadline()));
    member_.run(
        {.process = [this](const auto& records) { process(records); }, .before_revoking = [] {}});
  }

 private:
  client::ProducerConfig producer_config() const {
    client::ProducerConfig config;
    config.cluster = state_.application_config(life_.node, member_.times().request);
    // A batch must fit into a segment, and scenarios use small segments. A member that polls
    // thousands of records would not keep up with such batches.
    const std::int64_t wanted = std::clamp<std::int64_t>(spec_.batch, 1024, 16384);
    config.batch_bytes =
        static_cast<std::size_t>(std::min(wanted, state_.topics[spec_.to].batch_limit));
    config.delivery_timeout = config.block_max =
        std::max(member_.times().delivery, member_.times().request);
    return config;
  }

  client::TransactionConfig transaction_config() const {
    return {transactional_id_of(spec_, life_.index), member_.times().transaction,
            state_.transaction_version(spec_, member_.stream("version"))};
  }

  void process(const std::vector<client::ConsumerRecord>& records) {
    if (records.empty() && !member_.can_pay()) return;
    if (transact(records)) return;
    member_.consumer().rewind();
    if (producer_.is_ready()) return;
    // Act like an application that gives up and is restarted. This fences any other instance with
    // the same transactional id, which then does the same.
    member_.rest(spec_.away);
    member_.note(producer_.init(member_.deadline()));
  }

  /// Returns whether the transaction is known to have committed.
  bool transact(const std::vector<client::ConsumerRecord>& records) {
    if (!producer_.is_ready() || !member_.note(producer_.begin(member_.deadline())).empty())
      return false;

    // The transaction is shared with the ledger, which outlives this process.
    const auto begun = std::make_shared<BegunTransaction>(begin_in_history(records));
    state_.processes.note_open_transaction(life_.node, [begun, &state = state_, &life = life_] {
      begun->complete(state, life, begun->may_commit ? Outcome::indefinite : Outcome::fail,
                      "its process has ended");
    });

    const bool aborts = aborts_.chance(spec_.abort) && !state_.stopping;
    ClientResult<> result = fill(*begun);
    begun->may_commit = result && !aborts;
    state_.recorder.set_decided(begun->operation);
    if (begun->may_commit) {
      result = producer_.commit(member_.deadline());
    } else {
      member_.note(producer_.abort(after(member_.deadline(), member_.times().delivery)));
    }

    state_.processes.note_transaction_end(life_.node);
    const Outcome outcome = begun->may_commit ? history_outcome(result) : Outcome::fail;
    begun->complete(state_, life_, outcome,
                    result && aborts ? "aborted on purpose" : member_.note(result));
    return outcome == Outcome::ok;
  }

  BegunTransaction begin_in_history(const std::vector<client::ConsumerRecord>& records) {
    BegunTransaction begun;
    begun.polled = state_.polled(records);
    std::vector<checkers::LogRecord> sent;
    std::vector<checkers::RecordAttributes> attributes(records.size());
    for (checkers::RecordAttributes& known : attributes) {
      const std::int64_t number = record_number(life_.sender, life_.sent++);
      if (spec_.keys > 0)
        known.key =
            static_cast<std::int64_t>(targets_.below(static_cast<std::uint64_t>(spec_.keys)));
      if (spec_.keys > 0) known.timestamp = state_.since_begin();
      const client::ProducerRecord& result =
          begun.results.emplace_back(make_result(number, known.key));
      sent.push_back({state_.history_partition({result.topic, *result.partition}),
                      checkers::no_offset, number});
    }

    begun.offsets.assign(sent.size(), checkers::no_offset);
    begun.operation = state_.recorder.invoke_txn(*life_.process, state_.now(), sent, attributes);
    state_.recorder.set_group(begun.operation, spec_.name, member_.generation());
    if (member_.reads_committed()) state_.recorder.set_read_committed(begun.operation);
    return begun;
  }

  client::ProducerRecord make_result(std::int64_t number, std::int64_t key) {
    client::ProducerRecord result;
    result.topic = spec_.to;
    result.value = make_payload(number, result_bytes);
    if (key == checkers::RecordAttributes::no_key) {
      result.partition = static_cast<std::int32_t>(targets_.below(partitions_.size()));
    } else {
      result.key = Slice::copy_of("key-" + std::to_string(key));
      result.partition = protocol::partition_of_key(result.key->bytes(),
                                                    static_cast<std::int32_t>(partitions_.size()));
    }
    label(result, clock_.wall_now());
    state_.stamps.note_timestamp(number, result.topic, clock_.wall_now(), state_.now());
    return result;
  }

  // Writes the results and the offsets into the open transaction. It pauses halfway through the
  // records and again after the offsets, so that faults can hit an unfinished transaction.
  ClientResult<> fill(BegunTransaction& begun) {
    const std::size_t half = (begun.results.size() + 1) / 2;
    TRY(write(begun, 0, half));
    member_.spend(spec_.work);
    TRY(write(begun, half, begun.results.size()));
    const BegunCommit& commit = begun.commit.emplace(member_.begin_commit());
    TRY(producer_.send_offsets(member_.consumer().identity(), commit.offsets, member_.deadline()));
    member_.spend(spec_.work);
    return {};
  }

  ClientResult<> write(BegunTransaction& begun, std::size_t first, std::size_t end) {
    std::vector<client::Delivery> deliveries;
    for (std::size_t i = first; i < end; ++i)
      deliveries.push_back(TRY(producer_.send(begun.results[i])));
    for (std::size_t i = first; i < end; ++i) {
      const client::Acknowledgement written = TRY(deliveries[i - first].wait());
      begun.offsets[i] = written.offset;
      // The log keeps a record even if its transaction is aborted.
      state_.acknowledged[written.partition][written.offset] =
          *peek_payload(begun.results[i].value->bytes());
    }
    return {};
  }

  // These members never change.
  Clock& clock_;
  WorkloadState& state_;
  const Pipeline& spec_;
  MemberLife& life_;
  const std::vector<TopicPartition> partitions_;  // The partitions that the pipeline writes to.
  // These members change, and exist only in memory.
  Member member_;
  RandomStream targets_;
  RandomStream aborts_;
  client::TransactionalProducer producer_;
};

}  // namespace

void run_pipeline_member(Env& env, WorkloadState& state, const Pipeline& spec, MemberLife& life) {
  state.processes.close_transaction(life.node);
  PipelineLoad(env, state, spec, life).run();
}

}  // namespace faultline::harness
