#include "harness/programs/application/records/feeder.h"

#include <fmt/format.h>
#include <algorithm>
#include "broker/client/producer/producer.h"
#include "harness/programs/application/kafka/irregular_input.h"
#include "harness/programs/application/kafka/topic_clients.h"
#include "harness/programs/application/records/channel.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

// The input uses eight distinct timestamps, which are `timestamp_gap` apart.
constexpr std::size_t timestamp_groups = 8;
constexpr Duration timestamp_gap = 250ms;
constexpr Duration cue_poll_time = 50ms;
constexpr Duration first_fetch_timeout = 60s;
// This wait is shorter because the program may read only some of the partitions.
constexpr Duration other_fetches_timeout = 10s;
// The time that a program needs after its first request to snapshot the database that it follows.
constexpr Duration follower_start_time = 10s;

Result<> await_fetches(Env& env, const std::vector<TopicPartition>& partitions,
                       const Observation& seen) {
  const auto is_fetched = [&](const TopicPartition& partition) {
    return seen.wire.has_fetched_from(to_string(partition));
  };
  Time deadline = env.clock.now() + first_fetch_timeout;
  while (env.clock.now() < deadline && !std::ranges::all_of(partitions, is_fetched)) {
    if (std::ranges::any_of(partitions, is_fetched))
      deadline = std::min(deadline, env.clock.now() + other_fetches_timeout);
    TRY(sleep_until(env.clock.now() + cue_poll_time));
  }
  return {};
}

client::ProducerConfig patient_producer(const Scenario& scenario) {
  client::ProducerConfig config;
  config.cluster = harness_client(scenario, "input");
  config.delivery_timeout = config.block_max = 24h;
  return config;
}

class Feeder {
 public:
  Feeder(Env& env, const Run& run, const Program& program, std::span<const InputRecord> input,
         Observation& seen, const FeederHooks& hooks)
      : env_(env),
        run_(run),
        program_(program),
        input_(input),
        hooks_(hooks),
        seen_(seen),
        producer_(env, patient_producer(run.scenario)),
        aborted_(env, run.scenario) {
    for (const InputRecord& one : input) records_.push_back(one.record);

    // A program that groups records by their time should find the same groups in each run.
    const std::size_t group_size = (records_.size() + timestamp_groups - 1) / timestamp_groups;
    for (std::size_t i = 0; i < records_.size(); ++i) {
      if (!records_[i].timestamp_ms)
        records_[i].timestamp_ms =
            to_unix_ms(run.world.options().wall_start + timestamp_gap * (i / group_size));
    }
  }

  Result<> feed() {
    if (program_.input_gaps)
      TRY(write_with_gaps(env_, run_.scenario, records_,
                          [this](std::size_t end) { return write(end); }));
    if (program_.input_time != Duration{}) {
      seen_.is_input_prepared = true;
      if (!input_.empty()) TRY(await_readers());
    }

    began_ = run_.world.now();
    for (const InputStep& step : schedule()) {
      TRY(await(step));
      const bool is_after_first_part =
          !program_.input_time && step.end > records_before_faults(records_.size());
      if (is_after_first_part && !seen_.first_part_ended) seen_.first_part_ended = run_.world.now();

      aborted_.abort();
      if (program_.input_transactions && step.is_burst) aborted_.open(unwritten_until(step.end));
      TRY(write(step.end));
    }
    aborted_.abort();
    seen_.is_input_prepared = true;
    return {};
  }

 private:
  // Waits until the programs are ready to read, so that they miss none of the input.
  Result<> await_readers() {
    for (const auto& [reader, seen] : hooks_.readers)
      TRY(await_fetches(env_, partitions_in(run_.scenario, reader->reads), *seen));

    const IoChannel::Kind kind = IoChannel(records_.front().topic).kind;
    if (kind == IoChannel::Kind::topic || kind == IoChannel::Kind::http) return {};
    const Time deadline = env_.clock.now() + first_fetch_timeout;
    while (seen_.moments.empty() && seen_.calls.empty() && env_.clock.now() < deadline)
      TRY(pause(cue_poll_time));
    return pause(follower_start_time);
  }

  std::vector<InputStep> schedule() const {
    if (program_.input_time) return schedule_over(records_.size(), *program_.input_time);
    return default_schedule(records_.size(), seen_.timing,
                            run_.scenario.duration - (began_ - run_.began()));
  }

  std::span<const client::ProducerRecord> unwritten_until(std::size_t end) const {
    return std::span(records_).first(end).subspan(std::min(written_, end));
  }

  Time last_commit() const {
    const auto& exchanges = seen_.wire.exchanges;
    const auto last =
        std::find_if(exchanges.rbegin(), exchanges.rend(), std::mem_fn(&Exchange::is_commit));
    return last == exchanges.rend() ? began_ : last->sent;
  }

  Result<> await(const InputStep& step) {
    const Time now = run_.world.now();
    switch (step.cue) {
      case InputStep::Cue::pause: return pause(step.time);
      case InputStep::Cue::commit:
        return pause(before_next_tick(last_commit(), seen_.timing.period, step.time, now) - now);
      case InputStep::Cue::end_of_faults: break;
    }
    while (seen_.timing.waits_for_faults && !run_.is_over()) TRY(pause(cue_poll_time));
    return {};
  }

  Result<> pause(Duration time) { return sleep_until(env_.clock.now() + time); }

  Result<> write(std::size_t end) {
    std::deque<client::ClientResult<client::Delivery>> deliveries;
    for (const client::ProducerRecord& record : unwritten_until(end)) {
      if (is_topic(record.topic)) deliveries.push_back(producer_.send(record));
    }

    for (; written_ < end; ++written_) {
      const InputRecord& input = input_[written_];
      FedRecord fed{/*partition=*/"",
                    /*offset=*/0,
                    std::string(client::text_of(input.record.value)),
                    {},
                    {input.number}};
      if (is_topic(input.record.topic)) {
        const client::ClientResult<client::Acknowledgement> sent =
            deliveries.front() ? deliveries.front()->wait() : deliveries.front().error();
        if (!sent)
          return Error(Errc::invalid_argument,
                       "the input cannot be written: " + to_string(sent.error()));
        deliveries.pop_front();
        fed.partition = to_string(sent->partition);
        fed.offset = sent->offset;
      } else {
        TRY(hooks_.send_request(input));
        fed.value += input.text;
      }

      fed.written = run_.world.now();
      hooks_.on_written(input.record.topic, fed);
    }
    return {};
  }

  // These members never change.
  Env& env_;
  const Run& run_;
  const Program& program_;
  const std::span<const InputRecord> input_;
  const FeederHooks& hooks_;
  std::vector<client::ProducerRecord> records_;  // The input records, with timestamps filled in.
  // These members change, and exist only in memory.
  Observation& seen_;
  client::Producer producer_;
  AbortedTransactions aborted_;
  std::size_t written_ = 0;
  Time began_{};  // The time of the first step.
};

}  // namespace

Result<> feed_input(Env& env, const Run& run, const Program& program,
                    std::span<const InputRecord> input, Observation& seen,
                    const FeederHooks& hooks) {
  return Feeder(env, run, program, input, seen, hooks).feed();
}

}  // namespace faultline::harness
