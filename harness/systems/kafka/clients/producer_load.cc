#include "harness/systems/kafka/clients/producer_load.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "harness/systems/kafka/clients/producer_client.h"
#include "harness/systems/kafka/steps/producer_steps.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

// A producer with a `rate` that falls further behind than this does not catch up with a burst.
constexpr Duration schedule_lag_max = 100ms;

class ProducerLoad {
 public:
  ProducerLoad(Env& env, WorkloadState& state, ProducerClient& client, MemberLife& life)
      : env_(env),
        state_(state),
        client_(client),
        spec_(client.spec()),
        life_(life),
        pauses_(client.stream("pause")),
        batches_(client.stream("batch")),
        slots_(static_cast<std::uint64_t>(spec_.in_flight)),
        sends_(env.tasks) {}

  void run() {
    const Duration idle =
        after(state_.began(), std::min(spec_.from, state_.scenario.duration)) - state_.now();
    if (idle > 0s && !sleep_until(after(env_.clock.now(), idle))) return;
    if (spec_.rate > 0) return send_at_rate();

    for (std::uint64_t sends = 0; may_send(sends); ++sends) {
      if (!slots_.acquire() || !pause()) return;
      if (state_.stopping) break;
      if (spec_.transactional) {
        transact();
        slots_.release();
        continue;
      }
      ProducerClient::Sent sent = send_batch();
      sends_.spawn("load.send", [this, sent = std::move(sent)] {
        complete(sent);
        slots_.release();
      });
    }
    sends_.join();
  }

 private:
  bool may_send(std::uint64_t sends) const {
    return !state_.stopping && (spec_.sends == 0 || std::cmp_less(sends, spec_.sends));
  }

  // Each partition has its own sends in flight, so that one without a leader does not stop the
  // others. The producer settles a partition's records in order, so one fiber waits for all of
  // them.
  void send_at_rate() {
    const std::vector<TopicPartition>& partitions = client_.partitions();
    const Duration interval = Duration(1s) / spec_.rate;
    under_way_.resize(partitions.size());
    Time due = env_.clock.now();
    for (std::uint64_t turn = 0, sends = 0; may_send(sends); ++turn) {
      std::deque<ProducerClient::Sent>& queue = under_way_[turn_ = turn % partitions.size()];
      if (std::ssize(queue) < spec_.in_flight) {
        ++sends;
        queue.push_back(send_batch());
        if (queue.size() == 1) {
          sends_.spawn("load.send", [this, &queue] {
            for (; !queue.empty(); queue.pop_front()) complete(queue.front());
          });
        }
      }
      if (turn + 1 < partitions.size()) continue;  // Each partition gets its first send at once.
      due = std::max(due + interval, env_.clock.now() - schedule_lag_max);
      if (!(due > env_.clock.now() ? sleep_until(due) : yield())) return;
    }
    sends_.join();
  }

  bool pause() {
    Duration wait = pauses_.between(spec_.every.low, spec_.every.high);
    if (std::exchange(was_refused_at_once_, false)) wait = std::max<Duration>(wait, 1ms);
    return sleep_until(after(env_.clock.now(), state_.within_workload(wait))).has_value();
  }

  ProducerClient::Target sample_target() {
    return spec_.rate > 0 ? client_.sample_target(client_.partitions()[turn_])
                          : client_.sample_target();
  }

  ProducerClient::Sent send_batch() {
    const auto count =
        static_cast<std::size_t>(batches_.between(spec_.batch.low, spec_.batch.high));
    std::vector<ProducerClient::Target> targets{sample_target()};
    while (targets.size() < count)
      targets.push_back(spec_.transactional ? sample_target() : targets[0]);
    std::vector<std::int64_t> values;
    while (values.size() < count) values.push_back(next_value(life_));
    return client_.send(targets, values);
  }

  void complete(const ProducerClient::Sent& sent) {
    const checkers::Outcome outcome = client_.complete(sent).outcome;
    const auto& send = state_.recorder.history().operations[sent.operation.value()];
    was_refused_at_once_ = outcome != checkers::Outcome::ok && send.completed == send.invoked;
  }

  void transact() {
    if (!client_.begin()) return;
    client_.complete(send_batch());
    const bool aborts = pauses_.chance(spec_.abort);
    const Duration work = state_.within_workload(pauses_.between(spec_.work.low, spec_.work.high));
    if (!sleep_until(after(env_.clock.now(), work))) return;
    if (aborts) {
      std::ignore = client_.abort();
    } else {
      client_.commit();
    }
  }

  // These members never change.
  Env& env_;
  WorkloadState& state_;
  ProducerClient& client_;
  const Producer& spec_;
  MemberLife& life_;
  // These members change, and exist only in memory.
  RandomStream pauses_;
  RandomStream batches_;
  // The last send has failed in no time. Without a pause the next ones would stop the clock.
  bool was_refused_at_once_ = false;
  std::size_t turn_ = 0;  // With a `rate`: the partition of the current send.
  // With a `rate`: each partition's sends in flight.
  std::vector<std::deque<ProducerClient::Sent>> under_way_;
  Semaphore slots_;
  TaskGroup sends_;
};

}  // namespace

void run_producer(Env& env, WorkloadState& state, const Producer& spec, MemberLife& life) {
  state.processes.close_transaction(life.node);
  ProducerClient client(env, state, spec, life);
  if (life.steps != nullptr) return perform_producer_steps(env, state, client, *life.steps);
  ProducerLoad(env, state, client, life).run();
}

}  // namespace faultline::harness
