#include "harness/app/explain/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "harness/app/records/channel.h"
#include "harness/app/records/text.h"

namespace faultline::harness {
namespace {

using checkers::OutputRecord;

// The causal chain has room for this many requests of a history, half of them from each end.
constexpr std::size_t witness_steps_max = 8;
constexpr std::size_t inputs_tried_max = 200;

/// Returns how often the record's write has taken effect, at least and at most.
std::pair<std::size_t, std::size_t> effects_in(const History& history) {
  std::size_t certain = 0;
  std::size_t in_doubt = 0;
  bool has_changed = false;  // By a write that is not committed yet.
  for (const Step& step : history.steps()) {
    const bool changes = step.call == nullptr || step.call->has_changed_data;
    if (step.kind == Step::Kind::staged) has_changed = changes;
    if (step.kind == Step::Kind::written && (std::exchange(has_changed, false) || changes))
      ++certain;
    if (step.is_in_doubt()) ++in_doubt;
  }
  return {certain, certain + in_doubt};
}

/// Returns whether a write was sent twice with the same values. If the values differ, the program
/// has computed them wrongly, and the repetition is not the cause.
bool repeats_a_call(const History& history) {
  std::set<std::pair<std::string_view, std::string_view>> sent;
  return std::ranges::any_of(history.steps(), [&](const Step& step) {
    const bool is_write =
        step.kind == Step::Kind::written || step.kind == Step::Kind::staged || step.is_in_doubt();
    return is_write && step.call != nullptr && !is_commit(step.call->kind) &&
           !sent.emplace(step.call->text, step.call->data).second;
  });
}

void add_witness(Explanation& explanation, const History& history) {
  const std::vector<Step>& steps = history.steps();
  for (std::size_t index = 0; index < steps.size(); ++index) {
    if (std::min(index, steps.size() - 1 - index) >= witness_steps_max / 2) continue;
    if (steps[index].exchange != nullptr) explanation.witness.push_back(steps[index].exchange);
    if (steps[index].call != nullptr) explanation.calls.push_back(steps[index].call);
  }
}

}  // namespace

struct RecordFollower::Histories {
  FollowedRecord followed;
  History run;
  History baseline;

  bool is_traceable() const { return baseline.first(Step::Kind::written) != nullptr; }

  /// Returns "record 7 of orders-0", the id of a request, or the record itself.
  std::string name() const {
    const FedRecord* source = run.source();
    if (source != nullptr && source->has_offset())
      return fmt::format("record {} of {}", source->receipt.position, source->receipt.queue);
    const InputIds& ids = run.trace().identity.input_ids();
    return followed.input && ids.has_id(*followed.input) ? ids.id_of(*followed.input)
                                                         : quoted_bytes(followed.record.id);
  }

  /// The cause of a loss names the partition together with the commit.
  std::string short_name() const {
    const FedRecord* source = run.source();
    if (source == nullptr || !source->has_offset()) return name();
    return fmt::format("record {}", source->receipt.position);
  }

  Explanation without_cause() const {
    return {
        fmt::format("the cause is not known, because even in the baseline no request shows the "
                    "write of {} to {}",
                    name(), channels_text({followed.record.topic}))};
  }

  Explanation with_history(Explanation explanation) const {
    add_witness(explanation, run);
    if (!run.steps().empty() || !baseline.steps().empty())
      explanation.history = side_by_side(name(), baseline, run);
    return explanation;
  }

  /// A record may need several statements. The first one that is missing in the run is its write.
  void narrow_to_missing_write() {
    for (const Step& step : baseline.steps()) {
      const auto is_same = [&](const Step& other) {
        return other.kind == step.kind && other.statement == step.statement;
      };
      if (step.kind != Step::Kind::written || std::ranges::any_of(run.steps(), is_same)) continue;
      const std::string statement = step.statement;
      run.narrow_to(statement);
      return baseline.narrow_to(statement);
    }
  }
};

RecordFollower::Histories RecordFollower::follow(const FollowedRecord& followed) const {
  return {followed, {run_, followed, attribution_}, {baseline_, followed, attribution_}};
}

FollowedRecord RecordFollower::with_input(const OutputRecord& record) const {
  if (!record.inputs.empty()) return {record, record.inputs.back()};
  const FedRecord* source = source_of(run_, record);
  if (source == nullptr || source->inputs.empty()) return {record};
  return {record, source->inputs.back()};
}

Explanation RecordFollower::explain_loss(const OutputRecord& record) const {
  const FollowedRecord followed = with_input(record);
  const IoChannel::Kind output = IoChannel(record.topic).kind;
  const bool is_queried = output == IoChannel::Kind::server || output == IoChannel::Kind::command;
  if (!followed.input && (is_queried || run_.identity.is_last_value()))
    return explain_wrong(record);

  Histories histories = follow(followed);
  histories.narrow_to_missing_write();

  // A record that was never fetched was not written either, whether or not a write would show.
  const bool was_skipped = histories.run.first(Step::Kind::skipped) != nullptr &&
                           histories.run.first(Step::Kind::received) == nullptr;
  const bool was_dropped = histories.run.first(Step::Kind::dropped) != nullptr &&
                           histories.run.first(Step::Kind::received) == nullptr;
  return histories.with_history(
      histories.is_traceable() || was_skipped || was_dropped
          ? cause_of_loss(histories.run, histories.baseline, record, histories.short_name())
          : histories.without_cause());
}

Explanation RecordFollower::explain_duplicate(const OutputRecord& record) const {
  const FollowedRecord followed = with_input(record);
  const Histories histories = follow(followed);
  if (!histories.is_traceable() && !followed.input) return explain_wrong(record);
  return histories.with_history(
      histories.is_traceable()
          ? cause_of_duplicate(histories.run, histories.baseline, record, histories.name())
          : histories.without_cause());
}

Explanation RecordFollower::explain_disorder(const OutputRecord& record) const {
  const Histories histories = follow(with_input(record));
  const Step* failed = histories.run.first(Step::Kind::failed);
  const Step* written = histories.run.first(Step::Kind::written);
  const auto is_send = [](const Step* step) {
    return step != nullptr && step->exchange != nullptr && !step->exchange->batches.empty();
  };
  if (!is_send(failed) || !is_send(written) || failed->start != written->start ||
      failed->at > written->at)
    return histories.with_history({});
  return histories.with_history(
      {fmt::format("it sent {} again after later records had been written",
                   quoted_bytes(record.id)),
       mistake_of_retry(run_, *failed->exchange, *written->exchange, record)});
}

Explanation RecordFollower::explain_wrong(const OutputRecord& record) const {
  std::vector<std::set<std::size_t>> groups = attribution_.inputs_like(record);
  groups.emplace(groups.begin(), record.inputs.begin(), record.inputs.end());

  bool is_any_traceable = false;
  std::size_t tried = 0;
  for (const std::set<std::size_t>& inputs : groups) {
    tried += inputs.size();
    if (tried > inputs_tried_max) break;
    if (std::optional<Explanation> found = explain_by_inputs(record, inputs, is_any_traceable))
      return *found;
  }
  if (std::optional<Explanation> found = explain_aggregate(record)) return *found;
  if (is_any_traceable) return {};
  return {
      fmt::format("the cause is not known, because the writes to {} cannot be traced to their "
                  "inputs",
                  channels_text({record.topic}))};
}

std::optional<Explanation> RecordFollower::explain_by_inputs(const OutputRecord& record,
                                                             const std::set<std::size_t>& inputs,
                                                             bool& is_any_traceable) const {
  // A missing write explains more than a repeated one, which may have been harmless.
  enum Evidence : std::uint8_t { missing, repeated, maybe_missing, maybe_repeated, none };
  std::optional<Histories> best;
  Evidence strongest = none;
  for (const std::size_t input : inputs) {
    Histories histories = follow({record, input});
    const bool is_skipped = histories.run.first(Step::Kind::skipped) != nullptr &&
                            histories.run.first(Step::Kind::received) == nullptr;
    // The sends to a topic are found by the record, and so are not those of this input.
    const bool is_traceable = histories.is_traceable() && !is_topic(record.topic);
    is_any_traceable = is_any_traceable || is_traceable;
    const std::size_t usual = effects_in(histories.baseline).first;
    const auto [least, most] = effects_in(histories.run);

    Evidence evidence = none;
    if (is_traceable && most > usual && repeats_a_call(histories.run))
      evidence = least > usual ? repeated : maybe_repeated;
    if (is_traceable && least < usual) evidence = most < usual ? missing : maybe_missing;
    if (is_skipped) evidence = missing;
    if (evidence >= strongest) continue;
    strongest = evidence;
    best = std::move(histories);
  }

  if (!best) return std::nullopt;
  if (strongest == repeated || strongest == maybe_repeated)
    return best->with_history(cause_of_duplicate(best->run, best->baseline, record, best->name()));
  best->narrow_to_missing_write();
  return best->with_history(cause_of_loss(best->run, best->baseline, record, best->short_name()));
}

}  // namespace faultline::harness
