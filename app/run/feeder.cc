#include "app/run/feeder.h"

#include <algorithm>
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

// The input uses eight distinct timestamps, which are `timestamp_gap` apart.
constexpr std::size_t timestamp_groups = 8;
constexpr Duration timestamp_gap = 250ms;
constexpr Duration cue_poll_time = 50ms;
// A shorter input may have no burst after its backlog, so a fault takes any record.
constexpr std::size_t records_for_bursts = 12;

class Feeder {
 public:
  Feeder(Env& env, const Run& run, const Program& program, std::vector<InputRecord> records,
         std::span<Input* const> inputs, TraceView<InputTrace, const WireTrace> trace,
         const FeederHooks& hooks)
      : env_(env),
        run_(run),
        program_(program),
        records_(std::move(records)),
        hooks_(hooks),
        trace_(trace.inputs()),
        commits_(trace.wire().commits) {
    // A program that groups records by their time should find the same groups in each run.
    const std::size_t group_size = (records_.size() + timestamp_groups - 1) / timestamp_groups;
    for (std::size_t i = 0; i < records_.size(); ++i) {
      std::optional<std::int64_t>& timestamp = records_[i].record.timestamp_ms;
      if (!timestamp)
        timestamp = to_unix_ms(run.world.options().wall_start + timestamp_gap * (i / group_size));
    }

    for (const IoChannel& channel : program.reads) {
      const auto input =
          std::ranges::find_if(inputs, [&](const Input* one) { return one->carries(channel); });
      std::unique_ptr<InputWriter>& writer =
          writers_[static_cast<std::size_t>(input - inputs.begin())];
      if (writer == nullptr) writer = (*input)->open(env);
      writer_of_[channel.item] = writer.get();
    }
  }

  Result<> feed() {
    if (writers_.size() == 1)
      written_ = TRY(writers_.begin()->second->prepare(records_, hooks_.on_fed));
    if (program_.input_time != Duration{}) hooks_.on_prepared();
    TRY(hooks_.await_begin());

    began_ = run_.world.now();
    while (hooks_.next_step && written_ < limit_) TRY(write(TRY(hooks_.next_step())));
    for (const InputStep& step : schedule()) {
      if (written_ == limit_ && program_.input_limit) break;
      TRY(await(step));
      const bool is_after_first_part =
          !program_.input_time && step.end > records_before_faults(records_.size());
      if (is_after_first_part && !trace_.first_part_ended)
        trace_.first_part_ended = run_.world.now();
      TRY(write(step));
    }
    for (const auto& [index, writer] : writers_) writer->finish();
    hooks_.on_prepared();
    return {};
  }

 private:
  std::vector<InputStep> schedule() const {
    if (hooks_.next_step) return {};
    if (program_.input_time) return schedule_over(records_.size(), *program_.input_time);
    const Duration duration =
        program_.input_until.value_or(run_.scenario.duration) - (began_ - run_.began());
    return program_.input_flows ? flowing_schedule(records_.size(), duration)
                                : default_schedule(records_.size(), trace_.timing, duration);
  }

  Result<> await(const InputStep& step) {
    const Time now = run_.world.now();
    const Time last_commit = commits_.empty() ? began_ : commits_.back().sent;
    switch (step.cue) {
      case InputStep::Cue::pause: {
        const Duration saved = std::min(time_lost_, step.time);
        time_lost_ -= saved;
        return pause(step.time - saved);
      }
      case InputStep::Cue::commit:
        return pause(before_next_tick(last_commit, trace_.timing.period, step.time, now) - now);
      case InputStep::Cue::end_of_faults: break;
    }
    while (trace_.timing.waits_for_faults && !run_.is_over()) TRY(pause(cue_poll_time));
    return {};
  }

  Result<> pause(Duration time) { return sleep_until(env_.clock.now() + time); }

  // Consecutive records for one writer are passed together, so that it can send them at once.
  Result<> write(const InputStep& step) {
    const auto writer_at = [this](std::size_t index) {
      return writer_of_.at(records_[index].record.topic);
    };
    const std::size_t last = std::min(step.end, limit_);
    while (written_ < last) {
      std::size_t end = written_ + 1;
      while (end < last && writer_at(end) == writer_at(written_)) ++end;
      const std::span<const InputRecord> next = std::span(records_).first(end).subspan(written_);
      std::vector<InputRecord> records(next.begin(), next.end());
      TRY(hooks_.alter(records, step.is_burst || records_.size() < records_for_bursts,
                       *writer_at(written_)));
      TRY(writer_at(written_)->feed(records, step.is_burst, hooks_.on_fed));
      time_lost_ += writer_at(written_)->take_time_lost();
      written_ = end;
    }
    return {};
  }

  Env& env_;
  const Run& run_;
  const Program& program_;
  std::vector<InputRecord> records_;
  const FeederHooks& hooks_;
  InputTrace& trace_;
  const std::vector<InputCommit>& commits_;
  std::map<std::size_t, std::unique_ptr<InputWriter>> writers_;  // The key is the input's index.
  std::map<std::string, InputWriter*> writer_of_;                // The key is the channel.
  const std::size_t limit_ = static_cast<std::size_t>(
      std::min(program_.input_limit.value_or(INT64_MAX), std::ssize(records_)));
  std::size_t written_ = 0;
  Duration time_lost_{};
  Time began_{};  // The time of the first step.
};

}  // namespace

Result<> feed_input(Env& env, const Run& run, const Program& program,
                    std::vector<InputRecord> records, std::span<Input* const> inputs,
                    TraceView<InputTrace, const WireTrace> trace, const FeederHooks& hooks) {
  return Feeder(env, run, program, std::move(records), inputs, trace, hooks).feed();
}

}  // namespace faultline::harness
