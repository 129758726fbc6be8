#include "harness/systems/kafka/clients/consumer_load.h"

#include "harness/systems/kafka/clients/consumer_client.h"
#include "harness/systems/kafka/steps/consumer_steps.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

class ConsumerLoad {
 public:
  ConsumerLoad(Env& env, WorkloadState& state, const Consumer& spec, ConsumerClient& consumer,
               const RandomSource& random)
      : env_(env),
        state_(state),
        spec_(spec),
        consumer_(consumer),
        pauses_(random.stream("pause")),
        seeks_(random.stream("seek")) {}

  void run() {
    Time next_seek = sample_next_seek();
    while (!state_.stopping) {
      if (!consumer_.poll(state_.within_workload(spec_.max_wait))) return;
      if (env_.clock.now() >= next_seek) {
        seek_somewhere();
        next_seek = sample_next_seek();
      }
      const Duration wait = pauses_.between(spec_.every.low, spec_.every.high);
      if (!sleep_until(after(env_.clock.now(), state_.within_workload(wait)))) return;
    }
  }

 private:
  Time sample_next_seek() {
    return spec_.seek_every == Duration{}
               ? no_deadline
               : after(env_.clock.now(), seeks_.exponential(spec_.seek_every));
  }

  void seek_somewhere() {
    const auto& partition = seeks_.pick(std::span<const TopicPartition>(consumer_.partitions()));
    const std::optional<std::int64_t> position = consumer_.client().position(partition);
    const std::uint64_t sample = seeks_.next();
    if (!position) return;
    consumer_.seek(partition,
                   static_cast<std::int64_t>(sample % (static_cast<std::uint64_t>(*position) + 1)));
  }

  // These members never change.
  Env& env_;
  WorkloadState& state_;
  const Consumer& spec_;
  ConsumerClient& consumer_;
  // These members change, and exist only in memory.
  RandomStream pauses_;
  RandomStream seeks_;
};

}  // namespace

void run_consumer(Env& env, WorkloadState& state, const Consumer& spec, const std::string& node,
                  std::uint64_t& starts, StepInbox* steps) {
  const RandomSource random = state.client_source(node).child(std::to_string(starts++));
  ConsumerClient consumer(env, state, spec, node, state.partitions_of(spec.topics));
  if (steps != nullptr) return perform_consumer_steps(state, consumer, *steps);
  ConsumerLoad(env, state, spec, consumer, random).run();
}

}  // namespace faultline::harness
